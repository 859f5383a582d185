import { expect } from 'vitest';
import { mokv } from '../../../src/api/gen/messages.js';
import type { LoadedConfig } from '../../../src/node/config/load-config.ts';
import { readKeyFile } from '../../../src/node/gossip/key-file.ts';
import { type StoredKeyring, storeKeys } from '../../../src/node/gossip/key-queries.ts';
import { Keyring } from '../../../src/node/gossip/transport/keyring.ts';
import { noSubjects, type Subjects } from '../../../src/node/kv/subjects.ts';
import { noTrust } from '../../../src/node/kv/trust.ts';
import { Alarms } from '../../../src/node/observability/alarms.ts';
import type { Journal } from '../../../src/node/observability/journal.ts';
import {
  readInstalledVersions,
  writeInstalledVersions,
} from '../../../src/node/security/managed/installed-versions.ts';
import { ManagedNode } from '../../../src/node/security/managed/managed-node.ts';
import { MemberRotation } from '../../../src/node/security/managed/member-rotation.ts';
import { readLocalAuthorities } from '../../../src/node/security/managed/rotation-files.ts';
import { sharedKeys } from '../../../src/node/security/managed/shared-keys.ts';
import { sharedPolicy } from '../../../src/node/security/managed/shared-policy.ts';
import { SharedState } from '../../../src/node/security/managed/shared-state.ts';
import { openAuthorization } from '../../../src/node/server/access/authorization.ts';
import type { AccessWriter } from '../../../src/node/server/administration/access-writer.ts';
import type { LocalNode } from '../../../src/node/server/local-node.ts';
import { prepareStart } from '../../../src/node/start/prepare-start.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { fingerprintOf } from '../../../src/shared/cluster/gossip-keys.ts';
import { notLeaderError } from '../../../src/shared/cluster/leader-errors.ts';
import { ignoreMokvError } from '../../../src/shared/errors.ts';
import { CapturedLog } from '../../support/captured-log.ts';

/** Raft and the network, as one node sees them. */
export interface NodeEnvironment {
  /** The committed states, oldest first. */
  readonly history: readonly Subjects[];
  readonly writer: Pick<AccessWriter, 'commit'>;
  memberNames(): string[];
  /** Undefined while the node has no contact with a leader. */
  leader(): string | undefined;
  tagOf(member: string, name: string): string | undefined;
  /** The gossip keys of the members that the node can connect to. */
  keysOfPeers(): Uint8Array[];
}

export type ModelNode = Awaited<ReturnType<typeof startModelNode>>;

const ignore = (): undefined => undefined;

/**
 * Runs the real startup checks, and the real components that change cert-dir. `position` is how much of the history the
 * node has replayed. After each entry, it checks that the node enforces the newest policy that it has ever had.
 */
export async function startModelNode(
  loaded: LoadedConfig,
  around: NodeEnvironment,
  position: number,
) {
  const { config } = loaded;
  const { nodeName: id, security, gossipKeyFile: path = '' } = config;
  if (security === undefined) throw new Error('a managed node uses TLS');
  const log = new CapturedLog();
  const alarms = new Alarms(log, { record: ignore } as unknown as Journal);
  const base = { config, log, alarms };
  await prepareStart(loaded, log);
  const managed = new ManagedNode({ ...base, certificates: undefined });
  managed.follow(() => ({ members: ['127.0.0.1:9'], isComplete: true, hasCluster: true }));
  await managed.check();
  const stored: StoredKeyring = { path, keyring: await readKeyFile(path) };
  const installed = await readInstalledVersions(managed.directory);
  const authorization = await openAuthorization({
    ...base,
    files: security.acl,
    onReloadFailed: ignore,
    onFilesChanged: ignore,
  });
  const node = createNode(id, around, position, () => onApplied());
  const tags = new Map<string, string>();
  const gossip = {
    get ownKeys() {
      return stored.keyring.keys;
    },
    replaceKeys: (keys: readonly [Uint8Array, ...Uint8Array[]]) =>
      storeKeys(stored, new Keyring(keys)),
    setTag: (name: string, value: string) => void tags.set(name, value),
    liveTagOf: around.tagOf,
  };
  const audit = { recordNodeAction: ignore };
  const shared = new SharedState({
    ...{ ...base, node, managed, gossip, installed, writer: around.writer },
    readiness: node,
    loggedTrust: { ...noTrust, policyBase: 0 },
    items: {
      policy: sharedPolicy(node, authorization, audit),
      gossipKeys: sharedKeys(gossip, async () => around.keysOfPeers(), audit),
    },
    saveInstalled: (versions) => writeInstalledVersions(managed.directory, versions),
  });
  let newest = installed.policy?.version ?? 0;
  const onApplied = (): void => {
    shared.enforcePolicy();
    newest = Math.max(newest, node.summary.subjects.trust.policy?.version ?? 0);
    expect(shared.status()?.policy?.version, `the policy in effect on ${id}`).toBe(newest);
  };
  onApplied();
  const unwatched = { certificates: undefined, revocations: undefined };
  const rotation = new MemberRotation({ ...base, ...unwatched, node, managed });
  return {
    ...{ loaded, node, managed, authorization, stored, gossip, tags, shared, rotation },

    /** Does what the node's timers would. */
    async tick(): Promise<void> {
      await managed.check();
      shared.publish();
      await node.readBarrier().catch(ignoreMokvError);
      await shared.catchUp('policy').catch(ignoreMokvError);
      await shared.catchUp('gossipKeys').catch(ignoreMokvError);
      await rotation.attempt();
    },

    async status(): Promise<mokv.v1.StatusResponse> {
      const { trusted } = await readLocalAuthorities(managed.directory);
      return mokv.v1.StatusResponse.create({
        nodeId: id,
        role: around.leader() === id ? 'leader' : 'follower',
        leaderId: around.leader() ?? '',
        ready: around.leader() !== undefined,
        notReadyReason: around.leader() === undefined ? 'no-leader' : null,
        managed: true,
        alarms: alarms.raised.map((alarm) => ({ ...alarm, subject: alarm.subject ?? '' })),
        servers: around.memberNames().map((name) => ({ id: name, addr: name, voter: true })),
        accessRules: { ...authorization.activeRules, refusal: '' },
        gossipKeys: { fingerprints: gossip.ownKeys.map(fingerprintOf) },
        tlsFiles: [{ use: 'peer', authorities: [...trusted] }],
        sharedState: shared.status(),
        rotation: rotation.progress,
        backupCoverage: node.summary.subjects.trust.backups ?? null,
      });
    },
  };
}

function createNode(id: string, around: NodeEnvironment, start: number, onApplied: () => void) {
  let position = start;
  const node = {
    id,
    // Long enough that no wait ends early on a busy machine.
    electionTimeoutMs: 60_000,
    isDiverged: false,
    hasCaughtUp: false,
    get leader() {
      const leader = around.leader();
      return leader === undefined ? undefined : { id: leader, address: leader };
    },
    get summary() {
      const subjects = around.history[position] ?? noSubjects;
      return { subjects, clusterVersion: clusterVersions.current };
    },
    async readBarrier() {
      if (around.leader() === undefined) throw notLeaderError(undefined);
      while (position < around.history.length - 1) {
        position += 1;
        onApplied();
      }
      node.hasCaughtUp = true;
    },
    status: () => ({
      raft: { configuration: { servers: around.memberNames().map((name) => ({ id: name })) } },
    }),
  };
  return node as unknown as LocalNode & { readonly hasCaughtUp: boolean };
}
