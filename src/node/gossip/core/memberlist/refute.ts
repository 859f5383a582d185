import type { Alive } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { broadcastAbout } from './broadcast.ts';
import type { NodeState } from './node-table.ts';

const limits = {
  /** u32 */
  incarnationMax: 0xffff_ffff,
  /** Other nodes still spread a suspicion for some time after it was refuted. */
  repeatIntervalMs: 1000,
} as const;

/**
 * Answers a message that calls this node suspect or dead, or has something else about it that is wrong, with an
 * alive message of a higher incarnation (SWIM §4.2, serf-wire §4). Being suspected is a sign of being slow.
 */
export function refute(state: GossipState, receivedIncarnation: number, accuser: string): void {
  const { self } = state.nodes;
  raiseIncarnation(state, receivedIncarnation);
  state.awareness.apply(1);
  broadcastSelf(state);
  state.outbox.report({ type: 'refuted', incarnation: self.incarnation, accuser });
}

/**
 * Another node still suspects this one for a reason that was refuted. The refutation may have gone only to nodes that
 * it could not reach, so it is sent again.
 */
export function repeatRefutation(state: GossipState): void {
  if (state.lifeCycle.type !== 'running') return;
  if (state.queues.memberlist.idAbout(state.name) !== 0) return;
  if (state.now - state.refutationRepeatedAt < limits.repeatIntervalMs) return;
  state.refutationRepeatedAt = state.now;
  broadcastSelf(state);
}

/** Raises the incarnation of this node above the given one, and stores it for the next start (serf-wire §7.5, §7.7). */
export function raiseIncarnation(state: GossipState, received: number): void {
  const { self } = state.nodes;
  self.incarnation = Math.min(Math.max(self.incarnation, received) + 1, limits.incarnationMax);
  state.outbox.persist({ type: 'incarnation', incarnation: self.incarnation });
}

/** Announces this node as it is. */
export function broadcastSelf(state: GossipState): void {
  const { self } = state.nodes;
  broadcastAbout(state, self.name, aliveOf(self));
}

function aliveOf({ name, endpoint, meta, vsn, incarnation }: NodeState): Alive {
  const { address, port } = endpoint;
  return { type: 'alive', node: name, incarnation, address, port, meta, vsn };
}
