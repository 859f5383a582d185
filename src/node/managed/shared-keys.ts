import { setTimeout as delay } from 'node:timers/promises';
import { mokv } from '../../api/gen/messages.js';
import { method } from '../../api/services.ts';
import { within } from '../../shared/async/within.ts';
import { scaleTimeout } from '../../shared/cluster/election-timeout.ts';
import { fingerprintOf, keysDigest } from '../../shared/cluster/gossip-keys.ts';
import { notLeaderError } from '../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../shared/errors.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import type { ClusterGossipKeys } from '../kv/trust.ts';
import { gossipTags } from '../membership/reconcile-steps.ts';
import type { AccessWriter } from '../server/administration/access-writer.ts';
import type { KeyChanges } from '../server/administration/gossip-service.ts';
import { callLeader, type LeaderCalls } from '../server/grpc/leader-calls.ts';
import { type Rpc, type ServedCall, unary } from '../server/grpc/rpc.ts';
import type { LocalNode } from '../server/local-node.ts';
import type { SharedItem, SharedState } from './shared-state.ts';

const limits = {
  /** Long enough for an election. */
  leaderWaitMs: 4000,
  leaderPollMs: 100,
  /** How often a change is repeated because another one was committed meanwhile. */
  attemptsMax: 5,
} as const;

const commitMethod = method(
  '/mokv.v1.Gossip/CommitKeys',
  mokv.v1.CommitKeysRequest,
  mokv.v1.CommitKeysResponse,
);

/** This node's gossip keys, the primary first. Empty while it has none. */
export interface OwnKeys {
  readonly ownKeys: readonly Uint8Array[];
  replaceKeys(keys: readonly [Uint8Array, ...Uint8Array[]]): Promise<void>;
}

/** `fetch` resolves with those of the keys that a reachable member has. */
export function sharedKeys(
  gossip: OwnKeys,
  fetch: (fingerprints: string[]) => Promise<Uint8Array[]>,
  audit: Pick<AuditLog, 'recordNodeAction'>,
): SharedItem {
  const ownFingerprints = (): string[] => gossip.ownKeys.map(fingerprintOf);
  return {
    label: 'gossip keys',
    tag: gossipTags.keys,
    versionIn: ({ gossipKeys: keys }) =>
      keys && { version: keys.version, digest: keysDigest(keys.fingerprints) },
    digest: () => (gossip.ownKeys.length === 0 ? undefined : keysDigest(ownFingerprints())),
    install: async ({ gossipKeys }) => {
      if (gossipKeys === undefined) return;
      const { version, fingerprints } = gossipKeys;
      const lacking = fingerprints.filter((one) => !ownFingerprints().includes(one));
      const known = [...gossip.ownKeys, ...(lacking.length > 0 ? await fetch(lacking) : [])];
      const found = fingerprints.map((one) => known.find((key) => fingerprintOf(key) === one));
      const [primary, ...others] = found;
      // A key that has been removed must go, even if another one is unavailable.
      if (primary)
        await gossip.replaceKeys([primary, ...others.flatMap((key) => (key ? [key] : []))]);
      if (found.includes(undefined)) throw missingKeyError();
      audit.recordNodeAction('InstallKeys', { version, fingerprints });
    },
    toChange: ({ gossipKeys }) => ({
      gossipKeys: { version: gossipKeys?.version ?? 0, fingerprints: ownFingerprints() },
    }),
  };
}

function missingKeyError(): MokvError {
  return new MokvError('NOT_FOUND', 'no reachable member has one of them', {
    hint: "start the members that are down; if they are gone, install and use a new key with 'mokv gossip keys'",
  });
}

interface KeyChangeParts {
  readonly node: Pick<LocalNode, 'id' | 'electionTimeoutMs'>;
  readonly shared: SharedState;
  readonly gossip: OwnKeys;
  readonly leaderCalls: LeaderCalls;
}

/**
 * Commits this node's keys after each change. The change itself goes over gossip first, so it works without a quorum,
 * and the log never names a key before a member has it.
 */
export function keyChanges(parts: KeyChangeParts): KeyChanges {
  const { shared } = parts;
  return {
    areShared: () => ![undefined, 'unrecorded'].includes(shared.stateOf('gossipKeys')),
    run: async (change, call) =>
      shared.copyOf('gossipKeys')
        ? changeAndCommit(parts, change, call)
        : { answers: await change() },
  };
}

async function changeAndCommit(
  parts: KeyChangeParts,
  ...[change, call]: Parameters<KeyChanges['run']>
): Promise<mokv.v1.IKeysResponse> {
  const { node, gossip, leaderCalls } = parts;
  for (let attempt = 1; ; attempt += 1) {
    const baseVersion = await findBaseVersion(parts, call);
    const answers = await change();
    if (!answers.some(({ name, ok }) => ok && name === node.id)) return { answers };
    if (baseVersion instanceof MokvError) return { answers, commitFailure: baseVersion.message };
    const request = { baseVersion, fingerprints: gossip.ownKeys.map(fingerprintOf) };
    const options = { identity: call.identity, deadline: call.deadline };
    const result = await callLeader(leaderCalls, commitMethod, request, options).catch(asResult);
    if (!(result instanceof MokvError)) return { answers, shared: true };
    if (result.code !== 'CONDITION_FAILED' || attempt === limits.attemptsMax)
      return { answers, commitFailure: result.message };
  }
}

/** Catches up first, because a commit based on outdated keys would bring back a removed one. */
async function findBaseVersion(
  { node, shared }: KeyChangeParts,
  { deadline }: Pick<ServedCall, 'deadline'>,
): Promise<number | MokvError> {
  const waitMs = Math.min(scaleTimeout(limits.leaderWaitMs, node), (deadline - Date.now()) / 3);
  const untilMs = performance.now() + waitMs;
  for (;;) {
    const catchingUp = shared.catchUp('gossipKeys').catch(asResult);
    const result =
      (await within(untilMs - performance.now(), catchingUp)) ?? notLeaderError(undefined);
    if (!(result instanceof MokvError)) return result.gossipKeys?.version ?? 0;
    // The next version drops a key that was lost with the only member that had it.
    if (result.code === 'NOT_FOUND') return shared.trust.gossipKeys?.version ?? 0;
    if (performance.now() + limits.leaderPollMs >= untilMs) return result;
    await delay(limits.leaderPollMs);
  }
}

function asResult(error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  throw error;
}

/** The leader's side of `keyChanges`, for forwarded calls only. The node that serves the change audits it. */
export function commitKeysRpc(writer: AccessWriter): Rpc {
  return unary({
    method: commitMethod,
    requires: { type: 'cluster', actions: ['admin'] },
    audit: { type: 'unaudited' },
    handle: async (request) => {
      await writer.commit(({ subjects }) => ({
        trust: { gossipKeys: nextKeys(subjects.trust.gossipKeys, request) },
      }));
      return {};
    },
  });
}

export function nextKeys(
  last: ClusterGossipKeys | undefined,
  { baseVersion, fingerprints }: Pick<mokv.v1.CommitKeysRequest, 'baseVersion' | 'fingerprints'>,
): ClusterGossipKeys {
  const version = last?.version ?? 0;
  // Scripts often run the same command on every machine at once.
  if (version === baseVersion || keysDigest(last?.fingerprints ?? []) === keysDigest(fingerprints))
    return { version: version + 1, fingerprints };
  throw new MokvError('CONDITION_FAILED', 'another command changed the gossip keys concurrently');
}
