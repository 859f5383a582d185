import { copyEndpoint, isSameEndpoint } from '../endpoint.ts';
import { isGone } from '../memberlist/node-table.ts';
import { mergeRemoteState, startPushPull } from '../memberlist/push-pull.ts';
import type { Endpoint, PushPull } from '../messages.ts';
import type { GossipState, PushPullPurpose } from '../state.ts';
import { announceJoin } from './intents.ts';

const limits = {
  seedsMax: 64,
  /**
   * Join retry interval while this node has no peers. Determines how soon nodes that start together find each other.
   */
  aloneIntervalMs: 1000,
  /**
   * Maximum exponential backoff for retrying seeds that are not members. These retries merge pools that were
   * partitioned for longer than the reconnect timeout (serf-wire §7.13).
   */
  seedRetryMsMax: 10 * 60_000,
  /**
   * Delay before rebroadcasting this node's join intent, long enough to receive other members' intents first (serf-wire
   * §7.10).
   */
  repeatIntentMs: 2000,
} as const;

/** Joins through each of the endpoints; one success is enough (serf-wire §5). */
export function join(state: GossipState, endpoints: readonly Endpoint[]): void {
  const others = endpoints.filter((to) => !isSameEndpoint(to, state.nodes.self.endpoint));
  const known = state.joining.seeds;
  const added = others.filter((to) => !known.some((seed) => isSameEndpoint(seed, to)));
  state.joining.seeds = [...known, ...added.map(copyEndpoint)].slice(-limits.seedsMax);
  state.joining.seedRetryMs = limits.aloneIntervalMs;
  state.timers.seedsAt = state.now + limits.aloneIntervalMs;
  for (const to of others.slice(0, limits.seedsMax)) startPushPull(state, to, 'join');
}

/** Makes one attempt to contact a node known to be running. Unlike a seed, the endpoint is not remembered. */
export function reconnectTo(state: GossipState, to: Endpoint): void {
  const { nodes, lifeCycle } = state;
  if (lifeCycle.type !== 'running' || isSameEndpoint(to, nodes.self.endpoint)) return;
  if (!hasPendingPushPull(state, to))
    startPushPull(state, to, nodes.isAlone ? 'rejoin' : 'reconnect');
}

/** Tries the next member from the snapshot file, in random order (serf-wire §6.9). */
export function rejoinNext(state: GossipState): void {
  const to = state.joining.rejoin.pop();
  if (to !== undefined) startPushPull(state, to, 'rejoin');
}

/** Handles the peer's response to a push/pull. */
export function onPushPullResponse(
  state: GossipState,
  { to, purpose }: { readonly to: Endpoint; readonly purpose: PushPullPurpose },
  reply: PushPull,
): void {
  const isJoin = purpose === 'join' || purpose === 'rejoin';
  if (!mergeRemoteState(state, reply, { hasJoined: isJoin })) {
    if (purpose === 'rejoin') rejoinNext(state);
    return;
  }
  if (!isJoin) return;
  state.joining.rejoin = [];
  state.outbox.report({ type: 'joined', endpoint: to, nodes: reply.nodes.length });
  if (state.joining.repeatIntentAt === undefined && state.lifeCycle.type === 'running') {
    announceJoin(state);
    state.joining.repeatIntentAt = state.now + limits.repeatIntentMs;
  }
}

export function onPushPullFailure(
  state: GossipState,
  { to, purpose }: { readonly to: Endpoint; readonly purpose: PushPullPurpose },
  reason: string,
): void {
  if (purpose === 'join') state.outbox.report({ type: 'joinFailed', endpoint: to, reason });
  else state.outbox.report({ type: 'pushPullFailed', to, reason });
  if (purpose === 'rejoin') rejoinNext(state);
}

/** Rebroadcasts this node's join intent if the pool's Lamport clock turns out to be ahead of the original intent. */
export function repeatJoinIntent(state: GossipState): void {
  const { joining, members, clocks } = state;
  if (joining.repeatIntentAt === undefined || state.now < joining.repeatIntentAt) return;
  joining.repeatIntentAt = undefined;
  const announced = members.get(state.name)?.statusLTime ?? 0;
  if (clocks.member.time > announced + 1) announceJoin(state);
}

/**
 * While this node has no peers, retries all seeds and the members from the snapshot file. Otherwise retries one seed
 * that is not a member, with exponential backoff.
 */
export function retrySeeds(state: GossipState): void {
  const { joining, timers, nodes, now, random, lifeCycle } = state;
  if (now < timers.seedsAt || lifeCycle.type !== 'running') return;
  if (nodes.isAlone) {
    timers.seedsAt = now + limits.aloneIntervalMs;
    for (const seed of joining.seeds) retryJoin(state, seed);
    retryRejoin(state);
    return;
  }
  if (joining.seeds.length === 0) return;
  timers.seedsAt = now + joining.seedRetryMs;
  joining.seedRetryMs = Math.min(2 * joining.seedRetryMs, limits.seedRetryMsMax);
  const missing = joining.seeds.filter((seed) => !isAliveAt(state, seed));
  const chosen = missing[Math.floor(random() * missing.length)];
  if (chosen !== undefined) retryJoin(state, chosen);
}

/**
 * Tries to reach one failed member, with a probability chosen so that the whole pool makes about one attempt per failed
 * member. This heals partitions, since memberlist itself forgets dead nodes (serf-wire §6.4).
 */
export function reconnect(state: GossipState): void {
  const members = [...state.members.values()];
  const failed = members.filter(({ status }) => status === 'failed');
  const present = members.filter(({ status }) => status === 'alive' || status === 'leaving');
  if (state.random() > failed.length / Math.max(1, present.length)) return;
  const chosen = failed[Math.floor(state.random() * failed.length)];
  if (chosen !== undefined) startPushPull(state, chosen.endpoint, 'reconnect');
}

/** Tries the next member from the snapshot file without waiting for pending attempts, wrapping around at the end. */
function retryRejoin(state: GossipState): void {
  const { joining, nodes } = state;
  if (joining.rejoin.length === 0) {
    joining.rejoin = joining.previousMembers.filter(
      (to) => !hasPendingPushPull(state, to) && !isSameEndpoint(to, nodes.self.endpoint),
    );
  }
  rejoinNext(state);
}

function retryJoin(state: GossipState, seed: Endpoint): void {
  if (!hasPendingPushPull(state, seed)) startPushPull(state, seed, 'join');
}

function hasPendingPushPull({ exchanges }: GossipState, to: Endpoint): boolean {
  for (const pending of exchanges.values()) {
    if (pending.type === 'pushPull' && isSameEndpoint(pending.to, to)) return true;
  }
  return false;
}

function isAliveAt({ nodes }: GossipState, endpoint: Endpoint): boolean {
  for (const node of nodes.all()) {
    if (!isGone(node) && isSameEndpoint(node.endpoint, endpoint)) return true;
  }
  return false;
}
