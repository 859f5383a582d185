/** memberlist's and Serf's settings (serf-wire §4.5). Times in milliseconds. */
export interface GossipSettings {
  readonly tcpTimeoutMs: number;
  readonly pushPullIntervalMs: number;
  readonly probeIntervalMs: number;
  readonly probeTimeoutMs: number;
  /** How many peers are asked to ping an unresponsive node. */
  readonly indirectChecks: number;
  readonly retransmitMult: number;
  readonly suspicionMult: number;
  readonly suspicionMaxTimeoutMult: number;
  readonly awarenessMax: number;
  readonly gossipIntervalMs: number;
  readonly gossipNodes: number;
  readonly gossipToTheDeadMs: number;
  /** Maximum packet size before compression, including encryption overhead. */
  readonly packetBytesMax: number;
  /** Encryption overhead per packet. */
  readonly packetOverheadBytes: number;
  readonly reapIntervalMs: number;
  readonly reconnectIntervalMs: number;
  /** How long a failed member stays in the member list. */
  readonly reconnectTimeoutMs: number;
  /** How long a member that has left stays in the member list. */
  readonly tombstoneTimeoutMs: number;
  readonly recentIntentTimeoutMs: number;
  /** Timeout for broadcasting each of the two leave messages. */
  readonly broadcastTimeoutMs: number;
  /** How long a leaving node keeps responding while its leave propagates. */
  readonly leavePropagateMs: number;
}

/** The Serf agent's "lan" profile. The transport supplies `packetOverheadBytes`. */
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
  /** The pool size above which the push/pull interval grows. */
  pushPullScaleNodes: 32,
} as const;

/** How many times each broadcast is transmitted (serf-wire §4.4). */
export function retransmitLimit(retransmitMult: number, nodes: number): number {
  return retransmitMult * Math.ceil(Math.log10(nodes + 1));
}

/** Scales the interval with the pool size, because push/pulls cost more in larger pools (serf-wire §4.4). */
export function pushPullInterval(intervalMs: number, nodes: number): number {
  if (nodes <= limits.pushPullScaleNodes) return intervalMs;
  const doublings = Math.log2(nodes) - Math.log2(limits.pushPullScaleNodes);
  return (Math.ceil(doublings) + 1) * intervalMs;
}

/** How long a query waits for responses by default (serf-wire §6.6). */
export function defaultQueryTimeout(settings: GossipSettings, nodes: number): number {
  const queryTimeoutMult = 16;
  return settings.gossipIntervalMs * queryTimeoutMult * Math.ceil(Math.log10(nodes + 1));
}

/** The minimum time a member stays suspect before it is declared dead (serf-wire §4.1). */
export function suspicionTimeout(suspicionMult: number, nodes: number, intervalMs: number): number {
  const nodeScale = Math.max(1, Math.log10(Math.max(1, nodes)));
  // Truncate the scale to thousandths to match memberlist's integer arithmetic.
  return Math.floor((suspicionMult * Math.floor(nodeScale * 1000) * intervalMs) / 1000);
}
