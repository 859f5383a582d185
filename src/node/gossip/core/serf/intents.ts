import { broadcastSerf } from '../memberlist/broadcast.ts';
import type { JoinIntent, LeaveIntent } from '../messages.ts';
import type { GossipState, MemberState, RecentIntent } from '../state.ts';
import { eraseMember, failedMemberLeft } from './members.ts';

const limits = {
  /** Intents about unknown nodes that are kept. Anybody can invent names. */
  recentIntentsMax: 4096,
} as const;

/** Returns whether the intent is new and is to be passed on (serf-wire §6.3). */
export function onJoinIntent(state: GossipState, { node, ltime }: JoinIntent): boolean {
  state.clocks.member.witness(ltime);
  const member = state.members.get(node);
  if (member === undefined) return upsertIntent(state, node, { type: 'join', ltime });
  if (ltime <= member.statusLTime) return false;
  member.statusLTime = ltime;
  // The leave intent was from before the member was restarted.
  if (member.status === 'leaving') member.status = 'alive';
  return true;
}

/** Returns whether the intent is new and is to be passed on (serf-wire §6.3). */
export function onLeaveIntent(state: GossipState, { node, ltime, prune }: LeaveIntent): boolean {
  state.clocks.member.witness(ltime);
  const member = state.members.get(node);
  if (member === undefined) return upsertIntent(state, node, { type: 'leave', ltime });
  if (ltime <= member.statusLTime) return false;
  if (node === state.name && state.lifeCycle.type === 'running') {
    announceJoin(state);
    return false;
  }
  // This comes first, or the members would pass the intent on without end (serf-wire §7.11).
  member.statusLTime = ltime;
  if (member.status === 'alive') member.status = 'leaving';
  else if (member.status === 'failed') failedMemberLeft(state, member);
  if (prune) pruneMember(state, member);
  return true;
}

/** Sends a join intent of this node that is newer than every other intent about it (serf-wire §5). */
export function announceJoin(state: GossipState): void {
  const { member: clock } = state.clocks;
  const intent = { type: 'joinIntent', node: state.name, ltime: clock.time } as const;
  onJoinIntent(state, intent);
  broadcastSerf(state, 'intents', intent);
}

/** Forgets intents about nodes that have not come. */
export function reapIntents({ recentIntents, settings, now }: GossipState): void {
  for (const [node, { receivedAt }] of recentIntents) {
    if (receivedAt < now - settings.recentIntentTimeoutMs) recentIntents.delete(node);
  }
}

/** A member that is still leaving gets the time for that, as in Serf's agent. memberGone then erases it. */
function pruneMember(state: GossipState, member: MemberState): void {
  if (member.name === state.name) return;
  const { broadcastTimeoutMs, leavePropagateMs } = state.settings;
  if (member.status === 'leaving') {
    member.pruneAt = state.now + broadcastTimeoutMs + leavePropagateMs;
  } else {
    eraseMember(state, member);
  }
}

/** Keeps the newest intent about each unknown node. Returns whether this one is new. */
function upsertIntent(
  { recentIntents, now }: GossipState,
  node: string,
  intent: Omit<RecentIntent, 'receivedAt'>,
): boolean {
  const known = recentIntents.get(node);
  if (known !== undefined && intent.ltime <= known.ltime) return false;
  if (known === undefined && recentIntents.size >= limits.recentIntentsMax) return false;
  recentIntents.set(node, { ...intent, receivedAt: now });
  return true;
}
