import { sign, verify, type X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import type { mokv } from '../../../api/gen/messages.js';
import { within } from '../../../shared/async/within.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { fingerprintOf } from '../../../shared/cluster/gossip-keys.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { readPemFile } from '../../../shared/files/small-file.ts';
import { parsePrivateKey } from '../../../shared/formats/pem.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';
import { fetchKeysMethod } from '../../server/grpc/forwarded-calls.ts';
import { callLeader, type LeaderCalls } from '../../server/grpc/leader-calls.ts';
import { type Rpc, unary } from '../../server/grpc/rpc.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { CatchUpTask } from './catch-up.ts';
import type { OwnKeys } from './shared-keys.ts';
import type { SharedState } from './shared-state.ts';

const limits = {
  fetchMs: 2000,
  cutOffRetry: { initialMs: 4000, maxMs: 60_000 },
} as const;

export interface KeyExchangeParts {
  readonly node: Pick<LocalNode, 'id' | 'leader' | 'status' | 'electionTimeoutMs'>;
  readonly managed: { readonly directory: string };
  readonly gossip: OwnKeys;
  readonly leaderCalls: LeaderCalls;
}

/** Resolves with those of the keys that a reachable member has. */
export async function fetchKeys(
  parts: KeyExchangeParts,
  fingerprints: string[],
): Promise<Uint8Array[]> {
  const found = new Map<string, Uint8Array>();
  for await (const keys of askMembers(parts, { fingerprints })) {
    for (const key of keys) found.set(fingerprintOf(key), key);
    if (fingerprints.every((one) => found.has(one))) break;
  }
  return [...found.values()];
}

/**
 * Fetches newer keys while the node hears from no member. The leader learns a new address through gossip, so a member
 * that has missed a key change and moved would otherwise never get the log.
 */
export function keyRecovery(parts: KeyExchangeParts, shared: SharedState): CatchUpTask {
  const isCutOff = (): boolean =>
    parts.node.leader === undefined &&
    shared.compareWithMembers('gossipKeys').every((one) => one === undefined);
  return {
    retry: limits.cutOffRetry,
    target: () => (shared.copyOf('gossipKeys') && isCutOff()) || undefined,
    attempt: async (retries) => {
      // The first delay lets a member that has just started hear from the others.
      if (retries === 0) return;
      const installedVersion = shared.copyOf('gossipKeys')?.installed?.version ?? 0;
      for await (const [primary, ...others] of askMembers(parts, { installedVersion })) {
        // Once there is a leader, the log decides.
        if (parts.node.leader !== undefined) return;
        if (primary) return parts.gossip.replaceKeys([primary, ...others]);
      }
    },
  };
}

/** Asks the leader, then the other members, over their Raft ports. Skips those that do not respond. */
async function* askMembers(
  { node, managed, leaderCalls }: KeyExchangeParts,
  wanted: Pick<mokv.v1.IFetchKeysRequest, 'fingerprints' | 'installedVersion'>,
): AsyncGenerator<Uint8Array[]> {
  const path = join(managed.directory, 'ca-key.pem');
  const caKey = parsePrivateKey(await withConfigurationFile(path, () => readPemFile(path)));
  const isLeader = ({ id }: { readonly id: string }): number => Number(id === node.leader?.id);
  const members = node
    .status()
    .raft.configuration.servers.filter(({ id }) => id !== node.id)
    .sort((a, b) => isLeader(b) - isLeader(a));
  const caller = { user: `node ${node.id}`, peer: node.id, auth: {} };
  for (const member of members) {
    const signature = sign(null, statement(node.id, member.id), caKey);
    const request = { ...wanted, member: node.id, signature };
    const call = callLeader(leaderCalls, fetchKeysMethod, request, { caller, member });
    const response = await within(scaleTimeout(limits.fetchMs, node), call.catch(ignoreMokvError));
    if (response !== undefined) yield response.keys;
  }
}

/**
 * The other side of `askMembers`, for forwarded calls only: the connection has shown that the caller is a member, and
 * the signature shows that it is managed.
 */
export function fetchKeysRpc(
  { node, gossip }: Pick<KeyExchangeParts, 'node' | 'gossip'>,
  shared: Pick<SharedState, 'copyOf'>,
  authorities: () => readonly X509Certificate[],
): Rpc {
  const keysFor = ({ fingerprints, installedVersion }: mokv.v1.FetchKeysRequest): Uint8Array[] => {
    const isNewer = (shared.copyOf('gossipKeys')?.installed?.version ?? 0) > installedVersion;
    return gossip.ownKeys.filter((key) =>
      fingerprints.length === 0 ? isNewer : fingerprints.includes(fingerprintOf(key)),
    );
  };
  return unary({
    method: fetchKeysMethod,
    requires: { type: 'authenticated' },
    audit: {
      type: 'admin',
      // A member repeats the request while nobody has the keys.
      objectOf: (request) => {
        const fingerprints = keysFor(request).map(fingerprintOf);
        return fingerprints.length > 0 ? { fingerprints } : undefined;
      },
    },
    handle: (request) => {
      const { member, signature } = request;
      const signed = statement(member, node.id);
      const isMember = node.status().raft.configuration.servers.some(({ id }) => id === member);
      if (!isMember || !authorities().some((ca) => verify(null, signed, ca.publicKey, signature)))
        throw new MokvError('PERMISSION_DENIED', 'only a managed member may fetch the gossip keys');
      return { keys: keysFor(request) };
    },
  });
}

/** Names the recipient, so that it cannot reuse the signature. */
function statement(from: string, to: string): Buffer {
  return Buffer.from(JSON.stringify(['fetch gossip keys', from, to]));
}
