import { invariant } from '../../../shared/invariant.ts';
import { copyEndpoint, isSameEndpoint } from '../endpoint.ts';
import type { Endpoint, PushPull, PushPullNode, UserState } from '../messages.ts';
import { announceJoin, onJoinIntent, onLeaveIntent } from '../serf/intents.ts';
import { contestName } from '../serf/name-conflict.ts';
import { onUserEvent, recentEvents } from '../serf/user-events.ts';
import { pushPullInterval } from '../settings.ts';
import type { GossipState, PendingExchange, PushPullPurpose } from '../state.ts';
import { onAlive, onDead, onSuspect } from './alive-suspect-dead.ts';
import { isGone, type NodeState } from './node-table.ts';
import { firstIncompatible, type NodeVersions, versionsOf } from './versions.ts';

const limits = {
  /** TCP exchanges under way at once. memberlist serves as many (serf-wire §3.2). */
  exchangesMax: 128,
} as const;

/** Exchanges everything that the two nodes know of the pool (serf-wire §3.2). */
export function startPushPull(state: GossipState, to: Endpoint, purpose: PushPullPurpose): void {
  const isJoin = purpose === 'join' || purpose === 'rejoin';
  const id = openExchange(state, { type: 'pushPull', to: copyEndpoint(to), purpose });
  if (id === undefined) return;
  const request = localState(state, isJoin);
  const { tcpTimeoutMs: timeoutMs } = state.settings;
  state.outbox.begin({ type: 'pushPull', id, to, request, timeoutMs });
}

/** Repairs what gossip has missed, with one random node that is alive (serf-wire §4.4). */
export function startPeriodicPushPull(state: GossipState): void {
  const isAlive = ({ status }: NodeState): boolean => status.type === 'alive';
  const [partner] = state.nodes.pick(1, isAlive);
  if (partner !== undefined) startPushPull(state, partner.endpoint, 'periodic');
}

export function pushPullIntervalMs({ settings, nodes }: GossipState): number {
  return pushPullInterval(settings.pushPullIntervalMs, nodes.size);
}

/** What this node sends in a push/pull. */
export function localState(state: GossipState, isJoin: boolean): PushPull {
  const nodes = Array.from(state.nodes.all(), pushPullNodeOf);
  return { type: 'pushPull', isJoin, nodes, userState: localUserState(state) };
}

/**
 * Merges what another node has sent (serf-wire §4). Returns false when all of it was refused. Nodes with versions that
 * no correct node has are left out, so that one of them cannot stop all exchanges (serf-wire §7.2). `hasJoined` says
 * that this node has just joined the pool through the other one.
 */
export function mergeRemoteState(
  state: GossipState,
  remote: PushPull,
  { hasJoined }: { readonly hasJoined: boolean },
): boolean {
  const nodes = remote.nodes.filter(({ vsn }) => versionsOf(vsn) !== undefined);
  const incompatible = incompatibleNode(state, nodes);
  if (incompatible !== undefined) {
    const reason = `${incompatible} speaks other protocol versions than this pool`;
    state.outbox.report({ type: 'mergeRefused', reason });
    return false;
  }
  for (const node of nodes) mergeNode(state, node);
  const { userState } = remote;
  if (userState === undefined) return true;
  mergeClocks(state, userState);
  mergeIntents(state, userState);
  // Events from before it joined do not concern this node (serf-wire §7.12).
  if (hasJoined) state.eventBuffer.ignoreBefore(userState.eventLTime);
  mergeEvents(state, userState);
  return true;
}

/** Returns the id of the exchange, or undefined when too many are under way. */
export function openExchange(state: GossipState, pending: PendingExchange): number | undefined {
  if (state.exchanges.size >= limits.exchangesMax) return undefined;
  const id = state.nextExchangeId;
  state.nextExchangeId += 1;
  state.exchanges.set(id, pending);
  return id;
}

export function closeExchange(state: GossipState, id: number): PendingExchange {
  const pending = state.exchanges.get(id);
  invariant(pending !== undefined, `exchange ${id} is not under way`);
  state.exchanges.delete(id);
  return pending;
}

function pushPullNodeOf(node: NodeState): PushPullNode {
  const { name, endpoint, meta, incarnation, status, vsn } = node;
  return { name, ...endpoint, meta, incarnation, state: status.type, vsn };
}

function localUserState(state: GossipState): UserState {
  const members = [...state.members.values()];
  return {
    type: 'userState',
    ltime: state.clocks.member.time,
    statusLTimes: new Map(members.map(({ name, statusLTime }) => [name, statusLTime])),
    leftMembers: members.filter(({ status }) => status === 'left').map(({ name }) => name),
    eventLTime: state.clocks.event.time,
    events: recentEvents(state),
    queryLTime: state.clocks.query.time,
  };
}

function incompatibleNode(state: GossipState, nodes: readonly PushPullNode[]): string | undefined {
  const remote = nodes.flatMap((node) => nodeVersions(node.name, node.state === 'alive', node.vsn));
  const local = Array.from(state.nodes.all(), (node) =>
    nodeVersions(node.name, !isGone(node), node.vsn),
  ).flat();
  return firstIncompatible(remote, local);
}

function nodeVersions(name: string, isAlive: boolean, vsn: Uint8Array): NodeVersions[] {
  const versions = versionsOf(vsn);
  return versions === undefined ? [] : [{ name, isAlive, versions }];
}

function mergeNode(state: GossipState, node: PushPullNode): void {
  const { name, incarnation, address, port, meta, vsn } = node;
  switch (node.state) {
    case 'alive':
      onAlive(state, { type: 'alive', node: name, incarnation, address, port, meta, vsn });
      break;
    case 'left':
      onDead(state, { type: 'dead', incarnation, node: name, from: name });
      break;
    case 'suspect':
    case 'dead':
      // A node that is dead for the other one is only suspect here, so that it can still refute that.
      onSuspect(state, { type: 'suspect', incarnation, node: name, from: state.name });
  }
  // This node has moved, and its old address is suspect. The others refuse the new one until that suspicion has
  // expired, and tell only the old address when it has.
  const isElsewhere = name === state.name && !isSameEndpoint(node, state.nodes.self.endpoint);
  if (isElsewhere && node.state === 'suspect' && state.lifeCycle.type === 'running') {
    contestName(state, node);
  }
}

/** The time of a remote clock is the next one to be used, so that the last one used is the time before it. */
function mergeClocks({ clocks }: GossipState, remote: UserState): void {
  if (remote.ltime > 0) clocks.member.witness(remote.ltime - 1);
  if (remote.eventLTime > 0) clocks.event.witness(remote.eventLTime - 1);
  if (remote.queryLTime > 0) clocks.query.witness(remote.queryLTime - 1);
}

/** Members that have left come first, because their intents must be newer than any join intent (serf-wire §6.3). */
function mergeIntents(state: GossipState, { statusLTimes, leftMembers }: UserState): void {
  const left = new Set(leftMembers);
  for (const node of left) {
    const ltime = Math.min((statusLTimes.get(node) ?? 0) + 1, Number.MAX_SAFE_INTEGER);
    onLeaveIntent(state, { type: 'leaveIntent', ltime, node, prune: false });
  }
  for (const [node, ltime] of statusLTimes) {
    if (!left.has(node) && node !== state.name) {
      onJoinIntent(state, { type: 'joinIntent', ltime, node });
    }
  }
  const remoteLTime = statusLTimes.get(state.name) ?? 0;
  const ownLTime = state.members.get(state.name)?.statusLTime ?? 0;
  // The other node knows a leave intent of this one from before it was restarted (serf-wire §7.10).
  if (remoteLTime > ownLTime && state.lifeCycle.type === 'running') announceJoin(state);
}

function mergeEvents(state: GossipState, remote: UserState): void {
  for (const { ltime, events } of remote.events) {
    for (const { name, payload } of events) {
      onUserEvent(state, { type: 'userEvent', ltime, name, payload, coalesce: false });
    }
  }
}
