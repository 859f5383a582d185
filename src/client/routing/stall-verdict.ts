import type { ListedServer } from './server-table.ts';

const limits = {
  /** A server that is silent for this long loses its calls to one that answers. Two round trips are added. */
  silenceMs: 400,
  /** After this long the connection is replaced in any case, because the fault may be on the path to the server. */
  deadMs: 2500,
  /** The slowest uplink that is tolerated, 128 kbit/s. A probe queues behind the requests sent before it. */
  uplinkBytesPerMs: 16,
} as const;

type ServerList = readonly ListedServer[];

/** What a client has found out about a server at which calls are stalled. */
export interface StallEvidence {
  readonly address: string;
  /** Whether the client asked this server to forward calls, so that it need not be the leader. */
  readonly forwards: boolean;
  /** The server's answer to the probe; undefined while there is none. */
  readonly own: ServerList | undefined;
  /** The latest answers of the other servers. */
  readonly others: readonly ServerList[];
  /** How long the server has sent nothing despite the probe. */
  readonly silentMs: number;
  readonly rttMs: number;
  /** The size of the requests that it has not answered. */
  readonly sentBytes: number;
}

type Silence = Pick<StallEvidence, 'silentMs' | 'rttMs' | 'sentBytes'>;

export type StallVerdict =
  /** The server is slow at worst. A retry would only add load. */
  | 'wait'
  /** Another server is the leader now. Calls that need the leader move. */
  | 'deposed'
  /** The server is silent and others are not. All retryable calls move. */
  | 'unresponsive'
  /** As `unresponsive`, and the connection is replaced. */
  | 'dead';

/** Decides whether calls are better off at another server. Slowness alone is never a reason. */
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

/** The part of a silence that neither the distance nor a slow uplink explains. */
function excessMs({ silentMs, rttMs, sentBytes }: Silence): number {
  return silentMs - 2 * rttMs - sentBytes / limits.uplinkBytesPerMs;
}

export function leaderOf(list: ServerList): string | undefined {
  return list.find(({ isLeader }) => isLeader)?.address;
}

/** An address that is not listed may be another name of the leader, or a load balancer in front of it. */
function shouldLead({ address, forwards }: StallEvidence, list: ServerList): boolean {
  return !forwards && list.some((server) => server.address === address);
}
