/** memberlist's and Serf's settings (serf-wire §4.5). Times in milliseconds. */
export interface GossipSettings {
  readonly tcpTimeoutMs: number;
  readonly pushPullIntervalMs: number;
  readonly probeIntervalMs: number;
  readonly probeTimeoutMs: number;
  /** How many other nodes are to ping one that did not answer. */
  readonly indirectChecks: number;
  readonly retransmitMult: number;
  readonly suspicionMult: number;
  readonly suspicionMaxTimeoutMult: number;
  readonly awarenessMax: number;
  readonly gossipIntervalMs: number;
  readonly gossipNodes: number;
  readonly gossipToTheDeadMs: number;
  /** A packet before compression, encryption included. */
  readonly packetBytesMax: number;
  /** What encryption adds to each packet. */
  readonly packetOverheadBytes: number;
  readonly reapIntervalMs: number;
  readonly reconnectIntervalMs: number;
  /** A failed member is forgotten after this long. */
  readonly reconnectTimeoutMs: number;
  /** A left member is forgotten after this long. */
  readonly tombstoneTimeoutMs: number;
  readonly recentIntentTimeoutMs: number;
  /** How long each of the two leave messages may take to be sent often enough. */
  readonly broadcastTimeoutMs: number;
  /** How long a leaving node goes on answering. */
  readonly leavePropagateMs: number;
}

/** The profile "lan" of the Serf agent. Only the transport knows `packetOverheadBytes`. */
export const lanProfile: Omit<GossipSettings, 'packetOverheadBytes'> = {
  tcpTimeoutMs: 10_000,
  pushPullIntervalMs: 30_000,
  probeIntervalMs: 1000,
  probeTimeoutMs: 500,
  indirectChecks: 3,
  retransmitMult: 4,
  suspicionMult: 4,
  suspicionMaxTimeoutMult: 6,
  awarenessMax: 8,
  gossipIntervalMs: 200,
  gossipNodes: 3,
  gossipToTheDeadMs: 30_000,
  packetBytesMax: 1400,
  reapIntervalMs: 15_000,
  reconnectIntervalMs: 30_000,
  reconnectTimeoutMs: 24 * 3_600_000,
  tombstoneTimeoutMs: 24 * 3_600_000,
  recentIntentTimeoutMs: 5 * 60_000,
  broadcastTimeoutMs: 5000,
  leavePropagateMs: 1000,
};

const limits = {
  /** In larger pools the interval between two push/pulls grows. */
  pushPullScaleNodes: 32,
} as const;

/** How often each broadcast is sent (serf-wire §4.4). */
export function retransmitLimit(retransmitMult: number, nodes: number): number {
  return retransmitMult * Math.ceil(Math.log10(nodes + 1));
}

/** The cost of a push/pull grows with the pool, so that each node of a large one starts fewer (serf-wire §4.4). */
export function pushPullInterval(intervalMs: number, nodes: number): number {
  if (nodes <= limits.pushPullScaleNodes) return intervalMs;
  const doublings = Math.log2(nodes) - Math.log2(limits.pushPullScaleNodes);
  return (Math.ceil(doublings) + 1) * intervalMs;
}

/** How long a query waits for answers by default (serf-wire §6.6). */
export function defaultQueryTimeout(settings: GossipSettings, nodes: number): number {
  const queryTimeoutMult = 16;
  return settings.gossipIntervalMs * queryTimeoutMult * Math.ceil(Math.log10(nodes + 1));
}

/** The shortest time for which a member is suspected before it counts as dead (serf-wire §4.1). */
export function suspicionTimeout(suspicionMult: number, nodes: number, intervalMs: number): number {
  const nodeScale = Math.max(1, Math.log10(Math.max(1, nodes)));
  // memberlist multiplies integers, for which it cuts the scale off to thousandths.
  return Math.floor((suspicionMult * Math.floor(nodeScale * 1000) * intervalMs) / 1000);
}
