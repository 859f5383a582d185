import { onDead } from '../memberlist/alive-suspect-dead.ts';
import { broadcastSerf, send } from '../memberlist/broadcast.ts';
import { isGone } from '../memberlist/node-table.ts';
import type { LeaveIntent } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { onLeaveIntent } from './intents.ts';

const limits = {
  /** Nodes that a stopping node sends its dead message to. They pass it on. */
  stopSentMax: 8,
} as const;

/**
 * Leaves in the two steps of Serf, without which the others would see this node fail (serf-wire §5, §7.9):
 *
 *     running ──leave──> announcingLeave ──sent──> leavingMemberlist ──sent──> propagating ──> left
 */
export function beginLeave(state: GossipState): void {
  if (state.lifeCycle.type !== 'running') return;
  const until = state.now + state.settings.broadcastTimeoutMs;
  state.outbox.persist({ type: 'leave' });
  // The state changes first, or this node would refute its own leave intent.
  state.lifeCycle = { type: 'announcingLeave', broadcast: 0, until };
  const broadcast = sendLeaveIntent(state, { node: state.name, prune: false });
  state.lifeCycle = { type: 'announcingLeave', broadcast, until };
}

/**
 * A process that stops without leaving makes the others see it fail at once instead of some seconds later. Its name and
 * its address are free then.
 */
export function announceStop(state: GossipState): void {
  const { nodes, name, lifeCycle, nameConflict } = state;
  // The message would also be about another node that has the same name.
  if (lifeCycle.type !== 'running' || nameConflict !== undefined) return;
  const { incarnation } = nodes.self;
  const receivers = nodes.pick(limits.stopSentMax, (node) => !isGone(node));
  for (const { endpoint } of receivers) {
    send(state, endpoint, { type: 'dead', incarnation, node: name, from: name });
  }
}

/** Makes a failed member left, so that its name and its address are free (serf-wire §6.3). */
export function forceLeave(state: GossipState, node: string, prune: boolean): void {
  sendLeaveIntent(state, { node, prune });
}

/** Takes the next step when the message of this one was sent often enough or took too long. */
export function continueLeave(state: GossipState): void {
  const { lifeCycle, queues, now, settings } = state;
  switch (lifeCycle.type) {
    case 'running':
    case 'left':
      return;
    case 'announcingLeave':
      if (isUnderWay(state, queues.intents.has(lifeCycle.broadcast), lifeCycle.until)) return;
      leaveMemberlist(state);
      return;
    case 'leavingMemberlist':
      if (isUnderWay(state, queues.memberlist.has(lifeCycle.broadcast), lifeCycle.until)) return;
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

function isUnderWay(state: GossipState, isQueued: boolean, until: number): boolean {
  return isQueued && state.now < until && !state.nodes.isAlone;
}

/** Returns the number of the intent in its queue. */
function sendLeaveIntent(state: GossipState, about: Pick<LeaveIntent, 'node' | 'prune'>): number {
  const ltime = state.clocks.member.claim();
  const intent: LeaveIntent = { type: 'leaveIntent', ltime, ...about };
  onLeaveIntent(state, intent);
  return broadcastSerf(state, 'intents', intent);
}
