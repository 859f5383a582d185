import { setTimeout as delay } from 'node:timers/promises';
import { mokv } from '../../../api/gen/messages.js';
import { clusterService, method } from '../../../api/services.ts';
import { within } from '../../../shared/async/within.ts';
import { scaleTimeout } from '../../../shared/cluster/election-timeout.ts';
import { fingerprintOf } from '../../../shared/cluster/gossip-keys.ts';
import { notLeaderError } from '../../../shared/cluster/leader-errors.ts';
import { ignoreMokvError, MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import type { ClusterGossipKeys, Trust } from '../../kv/trust.ts';
import type { AccessWriter } from '../../server/administration/access-writer.ts';
import type { KeyChange, KeyChanges } from '../../server/administration/gossip-service.ts';
import { callLeader, type LeaderCalls } from '../../server/grpc/leader-calls.ts';
import { type Rpc, unary } from '../../server/grpc/rpc.ts';
import type { LocalNode } from '../../server/local-node.ts';
import type { OwnKeys } from './shared-keys.ts';
import type { SharedState } from './shared-state.ts';

const limits = {
  /** Long enough for an election. */
  leaderWaitMs: 4000,
  leaderPollMs: 100,
  statusMs: 1000,
  /** How often a change is repeated because another one was committed meanwhile. */
  attemptsMax: 8,
} as const;

const commitMethod = method(
  '/mokv.v1.Gossip/CommitKeys',
  mokv.v1.CommitKeysRequest,
  mokv.v1.CommitKeysResponse,
);

interface KeyChangeParts {
  readonly node: Pick<LocalNode, 'id' | 'electionTimeoutMs' | 'status'>;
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
    run: async (change) =>
      shared.copyOf('gossipKeys')
        ? changeAndCommit(parts, change)
        : { answers: await change.send() },
  };
}

async function changeAndCommit(
  parts: KeyChangeParts,
  change: KeyChange,
): Promise<mokv.v1.IKeysResponse> {
  const { node, shared } = parts;
  for (let attempt = 1; ; attempt += 1) {
    const base = await catchUp(parts, change.call.deadline);
    const wasEdited = shared.stateOf('gossipKeys') === 'edited';
    const answers = await change.send();
    if (!answers.some(({ name, ok }) => ok && name === node.id)) return { answers };
    if (base instanceof MokvError) return { answers, commitFailure: base.message };
    // Scripts often run the same command on every machine at once.
    if (attempt > 1 && isApplied(change, base)) return { answers, shared: true };
    const failure = await orFailure(commit(parts, change, { base, answers, wasEdited }));
    if (failure === undefined) return { answers, shared: true };
    if (failure.code !== 'CONDITION_FAILED' || attempt === limits.attemptsMax)
      return { answers, commitFailure: failure.message };
  }
}

/** Comes first, because a commit based on outdated keys would bring back a removed one. */
async function catchUp(
  { node, shared }: KeyChangeParts,
  deadline: number,
): Promise<Trust | MokvError> {
  const waitMs = Math.min(
    scaleTimeout(limits.leaderWaitMs, node),
    (deadline - performance.now()) / 3,
  );
  const untilMs = performance.now() + waitMs;
  for (;;) {
    const catchingUp = orFailure(shared.catchUp('gossipKeys'));
    const result =
      (await within(untilMs - performance.now(), catchingUp)) ?? notLeaderError(undefined);
    if (!(result instanceof MokvError)) return result;
    // The next version drops a key that was lost with the only member that had it.
    if (result.code === 'NOT_FOUND') return shared.trust;
    if (performance.now() + limits.leaderPollMs >= untilMs) return result;
    await delay(limits.leaderPollMs);
  }
}

function isApplied({ operation, key }: KeyChange, { gossipKeys }: Trust): boolean {
  const position = gossipKeys?.fingerprints.indexOf(fingerprintOf(key));
  return { install: (position ?? -1) >= 0, use: position === 0, remove: position === -1 }[
    operation
  ];
}

interface Attempt {
  readonly base: Trust;
  readonly answers: readonly mokv.v1.IKeyAnswer[];
  readonly wasEdited: boolean;
}

async function commit(
  parts: KeyChangeParts,
  change: KeyChange,
  attempt: Attempt,
): Promise<undefined> {
  const { gossip, leaderCalls } = parts;
  const { caller, deadline } = change.call;
  // Only `use` says which side of a split pool has the right primary key.
  const rivals = change.operation === 'use' ? [] : await findRivals(parts, change, attempt);
  if (rivals.length > 0)
    throw new MokvError(
      'UNHEALTHY',
      `it would replace the other keys in use on ${rivals.join(', ')}`,
    );
  const baseVersion = attempt.base.gossipKeys?.version ?? 0;
  const request = { baseVersion, fingerprints: gossip.ownKeys.map(fingerprintOf) };
  await callLeader(leaderCalls, commitMethod, request, { caller, deadline });
}

/** Finds the running members outside this node's pool whose keys may be newer than its own. */
async function findRivals(
  { node, leaderCalls }: KeyChangeParts,
  { call: { caller } }: KeyChange,
  { answers, wasEdited }: Attempt,
): Promise<string[]> {
  const { servers } = node.status().raft.configuration;
  const outside = servers.filter(({ id }) => !answers.some(({ name, ok }) => ok && name === id));
  const rivals = outside.map(async (member) => {
    const call = callLeader(leaderCalls, clusterService.status, {}, { caller, member });
    const status = await within(scaleTimeout(limits.statusMs, node), call.catch(ignoreMokvError));
    const state = status?.sharedState?.gossipKeys?.state;
    const mayBeNewer = state === 'edited' || state === 'unrecorded' || (state && wasEdited);
    return mayBeNewer ? [member.id] : [];
  });
  return (await Promise.all(rivals)).flat();
}

/** The leader's side of `keyChanges`, for forwarded calls only. The node that serves the change audits it. */
export function commitKeysRpc(writer: AccessWriter): Rpc {
  return unary({
    method: commitMethod,
    requires: { type: 'cluster', actions: ['admin'] },
    audit: { type: 'unaudited' },
    handle: async (request, call) => {
      await writer.commit(call.caller, ({ subjects }) => ({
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
  if (version === baseVersion) return { version: version + 1, fingerprints };
  throw new MokvError('CONDITION_FAILED', 'another command changed the gossip keys concurrently');
}
