import { broadcastSerf } from '../memberlist/broadcast.ts';
import type { JoinIntent, LeaveIntent } from '../messages.ts';
import type { GossipState, MemberState, RecentIntent } from '../state.ts';
import { eraseMember, failedMemberLeft } from './members.ts';

const limits = {
  /** Caps buffered intents for unknown nodes, since a sender can make up any number of names. */
  recentIntentsMax: 4096,
} as const;

/** Returns true if the intent is new and should be rebroadcast (serf-wire §6.3). */
export function onJoinIntent(state: GossipState, { node, ltime }: JoinIntent): boolean {
  state.clocks.member.witness(ltime);
  const member = state.members.get(node);
  if (member === undefined) return upsertIntent(state, node, { type: 'join', ltime });
  if (ltime <= member.statusLTime) return false;
  member.statusLTime = ltime;
  // The earlier leave intent predates the member's restart, so cancel it.
  if (member.status === 'leaving') member.status = 'alive';
  return true;
}

/** Returns true if the intent is new and should be rebroadcast (serf-wire §6.3). */
export function onLeaveIntent(state: GossipState, { node, ltime, prune }: LeaveIntent): boolean {
  state.clocks.member.witness(ltime);
  const member = state.members.get(node);
  if (member === undefined) return upsertIntent(state, node, { type: 'leave', ltime });
  if (ltime <= member.statusLTime) return false;
  if (node === state.name && state.lifeCycle.type === 'running') {
    announceJoin(state);
    return false;
  }
  // Always record the intent's Lamport time. Otherwise the intent would still look new the next time it arrives, and
  // members would rebroadcast it forever (serf-wire §7.11).
  member.statusLTime = ltime;
  if (member.status === 'alive') member.status = 'leaving';
  else if (member.status === 'failed') failedMemberLeft(state, member);
  if (prune) pruneMember(state, member);
  return true;
}

/** Broadcasts a join intent that supersedes all earlier intents for this node (serf-wire §5). */
export function announceJoin(state: GossipState): void {
  const { member: clock } = state.clocks;
  const intent = { type: 'joinIntent', node: state.name, ltime: clock.time } as const;
  onJoinIntent(state, intent);
  broadcastSerf(state, 'intents', intent);
}

/** Expires buffered intents for nodes that never joined. */
export function reapIntents({ recentIntents, settings, now }: GossipState): void {
  for (const [node, { receivedAt }] of recentIntents) {
    if (receivedAt < now - settings.recentIntentTimeoutMs) recentIntents.delete(node);
  }
}

/**
 * Removes a member from the list. As in the Serf agent, a member that is still leaving gets a grace period, and is
 * removed later by `memberGone`.
 */
function pruneMember(state: GossipState, member: MemberState): void {
  if (member.name === state.name) return;
  const { broadcastTimeoutMs, leavePropagateMs } = state.settings;
  if (member.status === 'leaving') {
    member.pruneAt = state.now + broadcastTimeoutMs + leavePropagateMs;
  } else {
    eraseMember(state, member);
  }
}

/** Keeps the latest intent for each unknown node. Returns whether `intent` was stored. */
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
