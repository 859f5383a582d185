import type { UserState } from '../messages.ts';
import type { Delegate, GossipState, MemberState } from '../state.ts';
import { decodeCoordinate, encodeCoordinate } from './coordinates.ts';
import { announceJoin, onJoinIntent, onLeaveIntent } from './intents.ts';
import { memberGone, memberJoined, memberUpdated } from './members.ts';
import { contestName, nameClaimed } from './name-conflict.ts';
import { onUserEvent, recentEvents } from './user-events.ts';

/** Serf's hooks into memberlist: handles membership changes, and adds Serf data to acks and push/pulls. */
export const serfDelegate: Delegate = {
  memberJoined,
  memberUpdated,
  memberGone,
  tombstoneOf: ({ members }, name) => members.get(name)?.tombstone,
  nameClaimed,
  contestName,
  localUserState,
  mergeUserState,
  ackPayload: ({ coordinates }) => encodeCoordinate(coordinates.own),
  pingCompleted: ({ coordinates }, name, payload, rttMs) =>
    coordinates.observe(name, decodeCoordinate(payload), rttMs),
};

function localUserState(state: GossipState): UserState {
  const members = [...state.members.values()];
  return {
    type: 'userState',
    ltime: state.clocks.member.time,
    statusLTimes: new Map(members.map((member) => [member.name, sharedLTime(member)])),
    leftMembers: members.filter(({ status }) => status === 'left').map(({ name }) => name),
    eventLTime: state.clocks.event.time,
    events: recentEvents(state),
    queryLTime: state.clocks.query.time,
  };
}

/**
 * Peers treat the status time of a member that has not left as a join. For a leaving member, it must stay below the time
 * of the leave intent. Otherwise they would ignore that intent, and report the member as failed.
 */
function sharedLTime({ status, statusLTime }: MemberState): number {
  return status === 'leaving' ? Math.max(statusLTime - 1, 0) : statusLTime;
}

function mergeUserState(
  state: GossipState,
  remote: UserState,
  { hasJoined }: { readonly hasJoined: boolean },
): void {
  mergeClocks(state, remote);
  mergeIntents(state, remote);
  // Ignore events from before this node joined (serf-wire §7.12).
  if (hasJoined) state.eventBuffer.ignoreBefore(remote.eventLTime);
  mergeEvents(state, remote);
}

/**
 * Advances the local Lamport clocks to match a peer's. The peer reports each clock's next unused value, so the last
 * value that it used is one lower.
 */
function mergeClocks({ clocks }: GossipState, remote: UserState): void {
  if (remote.ltime > 0) clocks.member.witness(remote.ltime - 1);
  if (remote.eventLTime > 0) clocks.event.witness(remote.eventLTime - 1);
  if (remote.queryLTime > 0) clocks.query.witness(remote.queryLTime - 1);
}

/**
 * Merges a peer's join and leave announcements (Serf's "intents"). Members that have left are processed first, because
 * a leave must supersede any join (serf-wire §6.3).
 */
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
  // If the peer has a newer status for this node than the node itself does, the peer may remember a leave from before
  // this node restarted. Announce a new join to supersede it (serf-wire §7.10).
  if (remoteLTime > ownLTime && state.lifeCycle.type === 'running') announceJoin(state);
}

function mergeEvents(state: GossipState, remote: UserState): void {
  for (const { ltime, events } of remote.events) {
    for (const { name, payload } of events) {
      onUserEvent(state, { type: 'userEvent', ltime, name, payload, coalesce: false });
    }
  }
}
