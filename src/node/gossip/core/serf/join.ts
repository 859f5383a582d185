import { copyEndpoint, isSameEndpoint } from '../endpoint.ts';
import { isGone } from '../memberlist/node-table.ts';
import { mergeRemoteState, startPushPull } from '../memberlist/push-pull.ts';
import type { Endpoint, PushPull } from '../messages.ts';
import type { GossipState, PushPullPurpose } from '../state.ts';
import { announceJoin } from './intents.ts';

const limits = {
  seedsMax: 64,
  /** While this node is alone it tries again so often. Nodes that start together find each other this soon. */
  aloneIntervalMs: 1000,
  /**
   * The time between two tries of seeds that are no members doubles up to this. Pools that were split for longer than
   * the reconnect timeout meet again this way (serf-wire §7.13).
   */
  seedRetryMsMax: 10 * 60_000,
  /** After this time the intents of the pool have arrived (serf-wire §7.10). */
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

/** One try of a node that the owner knows to be running. Unlike a seed, it is not remembered. */
export function reconnectTo(state: GossipState, to: Endpoint): void {
  const { nodes, lifeCycle } = state;
  if (lifeCycle.type !== 'running' || isSameEndpoint(to, nodes.self.endpoint)) return;
  if (!isUnderWay(state, to)) startPushPull(state, to, nodes.isAlone ? 'rejoin' : 'reconnect');
}

/** Tries the next member of the snapshot file. They are in random order (serf-wire §6.9). */
export function rejoinNext(state: GossipState): void {
  const to = state.joining.rejoin.pop();
  if (to !== undefined) startPushPull(state, to, 'rejoin');
}

/** The other node has sent its state. */
export function onPushPullAnswer(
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

/** Repeats the join intent when the pool's clock has turned out to be ahead of the first one. */
export function repeatJoinIntent(state: GossipState): void {
  const { joining, members, clocks } = state;
  if (joining.repeatIntentAt === undefined || state.now < joining.repeatIntentAt) return;
  joining.repeatIntentAt = undefined;
  const announced = members.get(state.name)?.statusLTime ?? 0;
  if (clocks.member.time > announced + 1) announceJoin(state);
}

/**
 * Tries all seeds and the members of the snapshot file again while this node is alone, and otherwise, less and less
 * often, one seed that is no member.
 */
export function retrySeeds(state: GossipState): void {
  const { joining, timers, nodes, now, random, lifeCycle } = state;
  if (now < timers.seedsAt || lifeCycle.type !== 'running') return;
  if (nodes.isAlone) {
    timers.seedsAt = now + limits.aloneIntervalMs;
    for (const seed of joining.seeds) joinAgain(state, seed);
    rejoinAgain(state);
    return;
  }
  if (joining.seeds.length === 0) return;
  timers.seedsAt = now + joining.seedRetryMs;
  joining.seedRetryMs = Math.min(2 * joining.seedRetryMs, limits.seedRetryMsMax);
  const missing = joining.seeds.filter((seed) => !isAliveAt(state, seed));
  const chosen = missing[Math.floor(random() * missing.length)];
  if (chosen !== undefined) joinAgain(state, chosen);
}

/**
 * Tries one failed member, with a probability such that the whole pool makes about one try for each of them. This is
 * what heals a partition, because memberlist forgets dead nodes (serf-wire §6.4).
 */
export function reconnect(state: GossipState): void {
  const members = [...state.members.values()];
  const failed = members.filter(({ status }) => status === 'failed');
  const present = members.filter(({ status }) => status === 'alive' || status === 'leaving');
  if (state.random() > failed.length / Math.max(1, present.length)) return;
  const chosen = failed[Math.floor(state.random() * failed.length)];
  if (chosen !== undefined) startPushPull(state, chosen.endpoint, 'reconnect');
}

/** Tries the next of the members without waiting for one that does not answer, and starts again after the last one. */
function rejoinAgain(state: GossipState): void {
  const { joining, nodes } = state;
  if (joining.rejoin.length === 0) {
    joining.rejoin = joining.previousMembers.filter(
      (to) => !isUnderWay(state, to) && !isSameEndpoint(to, nodes.self.endpoint),
    );
  }
  rejoinNext(state);
}

function joinAgain(state: GossipState, seed: Endpoint): void {
  if (!isUnderWay(state, seed)) startPushPull(state, seed, 'join');
}

function isUnderWay({ exchanges }: GossipState, to: Endpoint): boolean {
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
