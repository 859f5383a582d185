import { diskMs, isResponsive } from './freshness.ts';
import { isVoter, type ServerId } from './membership/configuration.ts';
import type { Progress } from './progress.ts';
import type { Leadership, RaftState } from './state.ts';

const limits = {
  /** A disk write is considered slow if it takes at least this fraction of the election timeout. */
  slowWriteTimeouts: 0.5,
  /** A disk ranks as slow only if it also takes this many times as long as the fastest voter's. */
  slowDiskFactor: 2,
} as const;

/** How fit a voter is to lead, from worst to best. */
export const ranks = {
  unresponsive: 0,
  behind: 1,
  /** Stopping, diverged from the majority, or recently unable to replicate as the leader. */
  unfit: 2,
  slowDisk: 3,
  drained: 4,
  healthy: 5,
} as const;

export interface RankedVoter {
  readonly peer: Progress;
  readonly rank: number;
}

/** Returns the other voters, best successor first: by rank, priority, log length and disk speed. */
export function rankVoters(state: RaftState, { peers }: Leadership): readonly RankedVoter[] {
  const { membership, persistence, settings, now } = state;
  const voters = [...peers.values()].filter(({ id }) => isVoter(membership.configuration, id));
  const disks = [persistence.writeTimes(now), ...voters.filter((one) => isResponsive(state, one))];
  const fastestMs = Math.min(...disks.map(diskMs));
  const slowMs = Math.max(slowWriteMs(state), limits.slowDiskFactor * fastestMs);
  const priority = ({ peer, rank }: RankedVoter): number =>
    rank > ranks.behind ? peer.priority : 0;
  const slowness = ({ peer }: RankedVoter): number =>
    Math.floor(diskMs(peer) / settings.heartbeatIntervalMs);
  return voters
    .map((peer) => ({ peer, rank: rankOf(state, peer, slowMs) }))
    .sort(
      (one, other) =>
        other.rank - one.rank ||
        priority(other) - priority(one) ||
        other.peer.matchIndex - one.peer.matchIndex ||
        slowness(one) - slowness(other),
    );
}

/** Returns the voter that this leader would hand over to if it were drained. */
export function successorIfDrained(state: RaftState, leadership: Leadership): ServerId | undefined {
  const [best] = rankVoters(state, leadership);
  return best !== undefined && best.rank > ranks.drained ? best.peer.id : undefined;
}

/** Returns this node's rank. Its disk is left to yield-leadership.ts, which asks whether a majority is faster. */
export function ownRank(state: RaftState): number {
  return rankByStanding({ isUnfit: isUnfit(state), isDrained: state.conditions.isDrained });
}

export function isUnfit({ conditions, isRetiring }: RaftState): boolean {
  return conditions.isDiverged || isRetiring;
}

export function slowWriteMs({ settings }: RaftState): number {
  return limits.slowWriteTimeouts * settings.electionTimeoutMs;
}

function rankOf(state: RaftState, peer: Progress, slowMs: number): number {
  if (!isResponsive(state, peer)) return ranks.unresponsive;
  const lagMs = peer.lag.msAt(state.now) ?? Number.POSITIVE_INFINITY;
  if (lagMs > transferMs(state, state.paceMs)) return ranks.behind;
  return Math.min(rankByStanding(peer), diskMs(peer) < slowMs ? ranks.healthy : ranks.slowDisk);
}

function rankByStanding({ isUnfit, isDrained }: Pick<Progress, 'isUnfit' | 'isDrained'>): number {
  if (isUnfit) return ranks.unfit;
  return isDrained ? ranks.drained : ranks.healthy;
}

/** How long a leadership transfer may take: an election timeout plus the two disk writes needed to catch up. */
export function transferMs({ settings }: RaftState, paceMs: number): number {
  return settings.electionTimeoutMs + 2 * paceMs;
}
