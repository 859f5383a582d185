import { onDead } from '../memberlist/alive-suspect-dead.ts';
import { broadcastSerf, send } from '../memberlist/broadcast.ts';
import { isGone } from '../memberlist/node-table.ts';
import type { LeaveIntent } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { onLeaveIntent } from './intents.ts';

const limits = {
  /** How many peers a node notifies directly when it shuts down. Those peers gossip the notification to the rest. */
  stopRecipientsMax: 8,
} as const;

/**
 * Starts Serf's two-step leave, without which peers would consider this node failed (serf-wire §5, §7.9):
 *
 *     running ──leave──> announcingLeave ──sent──> leavingMemberlist ──sent──> propagating ──> left
 */
export function beginLeave(state: GossipState): void {
  if (state.lifeCycle.type !== 'running') return;
  const until = state.now + state.settings.broadcastTimeoutMs;
  state.outbox.persist({ type: 'leave' });
  // Change the state first, or this node would refute its own leave intent.
  state.lifeCycle = { type: 'announcingLeave', broadcast: 0, until };
  const broadcast = sendLeaveIntent(state, { node: state.name, prune: false });
  state.lifeCycle = { type: 'announcingLeave', broadcast, until };
}

/**
 * Announces that the process is stopping without leaving, so that peers mark it failed immediately instead of seconds
 * later. This frees its name and address.
 */
export function announceStop(state: GossipState): void {
  const { nodes, name, lifeCycle, nameConflict } = state;
  // Skip during a name conflict: the dead message would also apply to the other node with this name.
  if (lifeCycle.type !== 'running' || nameConflict !== undefined) return;
  const { incarnation } = nodes.self;
  const receivers = nodes.pick(limits.stopRecipientsMax, (node) => !isGone(node));
  for (const { endpoint } of receivers) {
    send(state, endpoint, { type: 'dead', incarnation, node: name, from: name });
  }
}

/** Marks a failed member as left, freeing its name and address (serf-wire §6.3). */
export function forceLeave(state: GossipState, node: string, prune: boolean): void {
  sendLeaveIntent(state, { node, prune });
}

/** Advances to the next leave step once the current step's broadcast has completed or timed out. */
export function continueLeave(state: GossipState): void {
  const { lifeCycle, queues, now, settings } = state;
  switch (lifeCycle.type) {
    case 'running':
    case 'left':
      return;
    case 'announcingLeave':
      if (isBroadcastPending(state, queues.intents.has(lifeCycle.broadcast), lifeCycle.until))
        return;
      leaveMemberlist(state);
      return;
    case 'leavingMemberlist':
      if (isBroadcastPending(state, queues.memberlist.has(lifeCycle.broadcast), lifeCycle.until))
        return;
      state.lifeCycle = { type: 'propagating', until: now + settings.leavePropagateMs };
      return;
    case 'propagating':
      if (now < lifeCycle.until && !state.nodes.isAlone) return;
      state.lifeCycle = { type: 'left' };
      state.outbox.report({ type: 'leaveFinished' });
  }
}

function leaveMemberlist(state: GossipState): void {
  const { name, incarnation } = state.nodes.self;
  onDead(state, { type: 'dead', incarnation, node: name, from: name });
  const until = state.now + state.settings.broadcastTimeoutMs;
  const broadcast = state.queues.memberlist.idAbout(name);
  state.lifeCycle = { type: 'leavingMemberlist', broadcast, until };
}

function isBroadcastPending(state: GossipState, isQueued: boolean, until: number): boolean {
  return isQueued && state.now < until && !state.nodes.isAlone;
}

/** Broadcasts a Serf leave intent for a node, and returns the ID of the queued broadcast. */
function sendLeaveIntent(state: GossipState, about: Pick<LeaveIntent, 'node' | 'prune'>): number {
  const ltime = state.clocks.member.claim();
  const intent: LeaveIntent = { type: 'leaveIntent', ltime, ...about };
  onLeaveIntent(state, intent);
  return broadcastSerf(state, 'intents', intent);
}
