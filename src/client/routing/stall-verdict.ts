import type { ListedServer } from './server-table.ts';

const limits = {
  /** If a server sends nothing for this long plus two round trips, its calls fail over to a responsive server. */
  silenceMs: 400,
  /**
   * If a server sends nothing for this long, the connection is replaced, because the network path may be at fault. A
   * shorter limit would cause a wave of TLS handshakes after a long garbage collection pause.
   */
  deadMs: 2500,
  /**
   * The slowest supported upload speed (128 kbit/s). Used to estimate how long a health probe may be queued behind
   * earlier requests.
   */
  uplinkBytesPerMs: 16,
} as const;

type ServerList = readonly ListedServer[];

/** Observations about a server with stalled calls. */
export interface StallEvidence {
  readonly address: string;
  /** Whether this server is forwarding calls, in which case it need not be the leader. */
  readonly forwards: boolean;
  /** The server list that the stalled server returned when probed, or undefined if it has not responded. */
  readonly own: ServerList | undefined;
  /** The latest server lists returned by the other servers. */
  readonly others: readonly ServerList[];
  /** How long the server has been unresponsive while being probed. */
  readonly silentMs: number;
  readonly rttMs: number;
  /** The total size of requests awaiting a response. */
  readonly sentBytes: number;
}

type Silence = Pick<StallEvidence, 'silentMs' | 'rttMs' | 'sentBytes'>;

export type StallVerdict =
  /** Keep waiting: the server may just be slow, and a retry would only add load. */
  | 'wait'
  /** Another server is now the leader. Calls that need the leader fail over. */
  | 'deposed'
  /** The server is silent while others respond. All retryable calls fail over. */
  | 'unresponsive'
  /** Like `unresponsive`, but the connection is also replaced. */
  | 'dead';

/** Decides whether stalled calls should fail over. Slowness alone never triggers a failover. */
export function classifyStall(evidence: StallEvidence): StallVerdict {
  if (isDead(evidence)) return 'dead';
  const { address, own, others } = evidence;
  const leaders = others.flatMap((list) => leaderOf(list) ?? []);
  const isReplaced = leaders.some((leader) => leader !== address);
  const mayLead = leaders.length > 0 && !isReplaced;
  if (excessMs(evidence) >= limits.silenceMs && others.length > 0 && !mayLead)
    return 'unresponsive';
  if (own === undefined) {
    return isReplaced && others.some((list) => isExpectedLeader(evidence, list))
      ? 'deposed'
      : 'wait';
  }
  const leader = leaderOf(own);
  if (leader === undefined) return isReplaced ? 'deposed' : 'wait';
  return leader !== address && isExpectedLeader(evidence, own) ? 'deposed' : 'wait';
}

export function isDead(silence: Silence): boolean {
  return excessMs(silence) >= limits.deadMs;
}

/** Returns how long the server has been silent, minus allowances for network latency and upload time. */
function excessMs({ silentMs, rttMs, sentBytes }: Silence): number {
  return silentMs - 2 * rttMs - sentBytes / limits.uplinkBytesPerMs;
}

export function leaderOf(list: ServerList): string | undefined {
  return list.find(({ isLeader }) => isLeader)?.address;
}

/**
 * Whether the client relies on the stalled server being the leader, so that a different leader in `list` justifies a
 * failover. False if the server forwards calls to the leader. Also false if its address is not in `list`, since the
 * address may be an alias or a load balancer for the leader.
 */
function isExpectedLeader({ address, forwards }: StallEvidence, list: ServerList): boolean {
  return !forwards && list.some((server) => server.address === address);
}
