import type { Alive } from '../messages.ts';
import type { GossipState } from '../state.ts';
import { broadcastAbout } from './broadcast.ts';
import type { NodeState } from './node-table.ts';

const limits = {
  /** Incarnation numbers are unsigned 32-bit integers. */
  incarnationMax: 0xffff_ffff,
  /** Rate-limits repeated refutations, since peers keep gossiping a suspicion for a while after it is refuted. */
  repeatIntervalMs: 1000,
} as const;

/**
 * Refutes a suspect, dead or otherwise incorrect message about this node by broadcasting an alive message with a higher
 * incarnation (SWIM §4.2, serf-wire §4). Also worsens the health score, since being suspected suggests that this node
 * is slow.
 */
export function refute(state: GossipState, receivedIncarnation: number, accuser: string): void {
  const { self } = state.nodes;
  raiseIncarnation(state, receivedIncarnation);
  state.awareness.apply(1);
  broadcastSelf(state);
  state.outbox.report({ type: 'refuted', incarnation: self.incarnation, accuser });
}

/**
 * Rebroadcasts a refutation when a peer repeats an already refuted suspicion. The first broadcast may have been sent
 * only to unreachable nodes.
 */
export function repeatRefutation(state: GossipState): void {
  if (state.lifeCycle.type !== 'running') return;
  if (state.queues.memberlist.idAbout(state.name) !== 0) return;
  if (state.now - state.refutationRepeatedAt < limits.repeatIntervalMs) return;
  state.refutationRepeatedAt = state.now;
  broadcastSelf(state);
}

/** Raises this node's incarnation above `received` and persists it for the next start (serf-wire §7.5, §7.7). */
export function raiseIncarnation(state: GossipState, received: number): void {
  const { self } = state.nodes;
  self.incarnation = Math.min(Math.max(self.incarnation, received) + 1, limits.incarnationMax);
  state.outbox.persist({ type: 'incarnation', incarnation: self.incarnation });
}

/** Broadcasts an alive message with this node's current state. */
export function broadcastSelf(state: GossipState): void {
  const { self } = state.nodes;
  broadcastAbout(state, self.name, toAliveMessage(self));
}

export function toAliveMessage({ name, endpoint, meta, vsn, incarnation }: NodeState): Alive {
  const { address, port } = endpoint;
  return { type: 'alive', node: name, incarnation, address, port, meta, vsn };
}
