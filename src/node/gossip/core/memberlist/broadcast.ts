import { encodeMessage } from '../codec/memberlist-codec.ts';
import { encodeSerfMessage } from '../codec/serf-codec.ts';
import type { Endpoint, MemberlistMessage, Ping, SerfMessage } from '../messages.ts';
import { retransmitLimit } from '../settings.ts';
import type { GossipState, QueueName } from '../state.ts';
import type { NodeState } from './node-table.ts';

const limits = {
  /**
   * Maximum messages per compound packet. The count is stored in one byte, which older memberlist versions overflow
   * (serf-wire §7.4).
   */
  partsMax: 100,
  /** A compound message starts with a type byte and a count byte. Each part adds a length field. */
  compoundHeaderBytes: 2,
  partHeaderBytes: 2,
  /** Broadcast queues are pruned to this length, or to twice the member count if that is larger (serf-wire §7.11). */
  queueMax: 4096,
} as const;

/** Queues in the order used to fill packets (serf-wire §4.4). */
const queueNames: readonly QueueName[] = ['memberlist', 'intents', 'queries', 'events'];

/** Queues a broadcast about a node, replacing any queued broadcast about the same node. */
export function broadcastAbout(
  state: GossipState,
  node: string,
  message: MemberlistMessage,
): number {
  return state.queues.memberlist.push(encodeMessage(message), node);
}

/**
 * Queues a Serf broadcast and returns its ID. Accepts a new message, or the bytes of a received message to rebroadcast
 * unchanged.
 */
export function broadcastSerf(
  state: GossipState,
  queueName: Exclude<QueueName, 'memberlist'>,
  message: SerfMessage | Uint8Array,
): number {
  const queue = state.queues[queueName];
  const bytes = message instanceof Uint8Array ? message : encodeUser(message);
  const id = queue.push(bytes);
  state.outbox.dropped += queue.prune(Math.max(limits.queueMax, 2 * state.nodes.size));
  return id;
}

/** Sends messages to one node, piggybacking as many queued broadcasts as fit in the packet (serf-wire §4.4). */
export function send(state: GossipState, to: Endpoint, ...messages: MemberlistMessage[]): void {
  const parts: Uint8Array[] = messages.map((message) => encodeMessage(message));
  const used = parts.reduce<number>(
    (sum, { length }) => sum + length + limits.partHeaderBytes,
    limits.compoundHeaderBytes,
  );
  const broadcasts = takeBroadcasts(state, used, limits.partsMax - parts.length);
  state.outbox.send({ to, parts: [...parts, ...broadcasts] });
}

/** Sends a Serf message to one node in a separate packet (serf-wire §6.6). */
export function sendSerf(state: GossipState, to: Endpoint, message: SerfMessage): void {
  state.outbox.send({ to, parts: [encodeUser(message)] });
}

/** Sends an already encoded Serf message to one node in a separate packet. */
export function forwardSerf(state: GossipState, to: Endpoint, payload: Uint8Array): void {
  state.outbox.send({ to, parts: [encodeMessage({ type: 'user', payload })] });
}

/** Creates a ping with the next sequence number. The ack is sent to the ping's `source`. */
export function newPing({ probing, nodes, name }: GossipState, node: string): Ping {
  const seqNo = probing.nextSeqNo;
  probing.nextSeqNo = (seqNo + 1) >>> 0;
  return { type: 'ping', seqNo, node, source: { ...nodes.self.endpoint, node: name } };
}

/** Sends a packet of queued broadcasts to each of a few random nodes (serf-wire §4.4). */
export function gossip(state: GossipState): void {
  if (queueNames.every((name) => state.queues[name].length === 0)) return;
  const { gossipNodes, gossipToTheDeadMs } = state.settings;
  const isEligible = ({ status, changedAt }: NodeState): boolean => {
    // Keep gossiping to nodes recently declared dead, so that they can refute the claim if they are alive.
    if (status.type === 'dead') return state.now - changedAt <= gossipToTheDeadMs;
    return status.type !== 'left';
  };
  for (const { endpoint } of state.nodes.pick(gossipNodes, isEligible)) {
    const parts: Uint8Array[] = takeBroadcasts(state, limits.compoundHeaderBytes, limits.partsMax);
    if (parts.length === 0) return;
    state.outbox.send({ to: endpoint, parts });
  }
}

function encodeUser(message: SerfMessage): Uint8Array {
  return encodeMessage({ type: 'user', payload: encodeSerfMessage(message) });
}

function takeBroadcasts(state: GossipState, used: number, countMax: number): Uint8Array[] {
  const { packetBytesMax, packetOverheadBytes, retransmitMult } = state.settings;
  const taken: Uint8Array[] = [];
  let budget = packetBytesMax - packetOverheadBytes - used;
  for (const name of queueNames) {
    const filled = state.queues[name].take({
      budget,
      overhead: limits.partHeaderBytes,
      transmitsMax: retransmitLimit(retransmitMult, state.nodes.size),
      countMax: countMax - taken.length,
    });
    for (const bytes of filled) budget -= bytes.length + limits.partHeaderBytes;
    taken.push(...filled);
  }
  return taken;
}
