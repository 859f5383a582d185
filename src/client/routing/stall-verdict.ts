import type { ListedServer } from './server-table.ts';

const limits = {
  /** Calls fail over to a responsive server after this much silence plus two round trips. */
  silenceMs: 400,
  /**
   * After this much silence the connection is always replaced, because the network path may be at fault. Replacing it
   * sooner would cause a wave of TLS handshakes after a long garbage collection.
   */
  deadMs: 2500,
  /** The slowest supported uplink, 128 kbit/s. Used to allow for a probe being queued behind earlier requests. */
  uplinkBytesPerMs: 16,
} as const;

type ServerList = readonly ListedServer[];

/** Observations about a server with stalled calls. */
export interface StallEvidence {
  readonly address: string;
  /** Whether this server is forwarding calls, in which case it need not be the leader. */
  readonly forwards: boolean;
  /** The server's probe response, or undefined if none has arrived. */
  readonly own: ServerList | undefined;
  /** The latest probe responses from the other servers. */
  readonly others: readonly ServerList[];
  /** How long the server has sent nothing despite the probe. */
  readonly silentMs: number;
  readonly rttMs: number;
  /** The total size of requests awaiting a response. */
  readonly sentBytes: number;
}

type Silence = Pick<StallEvidence, 'silentMs' | 'rttMs' | 'sentBytes'>;

export type StallVerdict =
  /** The server is slow at worst. A retry would only add load. */
  | 'wait'
  /** Another server is now the leader. Calls that need the leader fail over. */
  | 'deposed'
  /** The server is silent while others respond. All retryable calls fail over. */
  | 'unresponsive'
  /** Like `unresponsive`, but the connection is also replaced. */
  | 'dead';

/** Decides whether stalled calls should fail over. Slowness alone never triggers a failover. */
export function judgeStall(evidence: StallEvidence): StallVerdict {
  if (isDead(evidence)) return 'dead';
  const { address, own, others } = evidence;
  const leaders = others.flatMap((list) => leaderOf(list) ?? []);
  const isReplaced = leaders.some((leader) => leader !== address);
  const mayLead = leaders.length > 0 && !isReplaced;
  if (excessMs(evidence) >= limits.silenceMs && others.length > 0 && !mayLead)
    return 'unresponsive';
  if (own === undefined) {
    return isReplaced && others.some((list) => shouldLead(evidence, list)) ? 'deposed' : 'wait';
  }
  const leader = leaderOf(own);
  if (leader === undefined) return isReplaced ? 'deposed' : 'wait';
  return leader !== address && shouldLead(evidence, own) ? 'deposed' : 'wait';
}

export function isDead(silence: Silence): boolean {
  return excessMs(silence) >= limits.deadMs;
}

/** Returns the silence that is not explained by network latency or a slow uplink. */
function excessMs({ silentMs, rttMs, sentBytes }: Silence): number {
  return silentMs - 2 * rttMs - sentBytes / limits.uplinkBytesPerMs;
}

export function leaderOf(list: ServerList): string | undefined {
  return list.find(({ isLeader }) => isLeader)?.address;
}

/**
 * Whether calls expect this address to be listed as the leader. An unlisted address may be an alias or load balancer
 * for it.
 */
function shouldLead({ address, forwards }: StallEvidence, list: ServerList): boolean {
  return !forwards && list.some((server) => server.address === address);
}
