import { catchUpWaitMs } from '../../../src/node/replica/snapshots.ts';
import { majorityOf } from '../../../src/shared/cluster/majority.ts';
import type { Profile } from '../profile.ts';
import { check } from './violation.ts';

const limits = {
  /** A write succeeds within so many election timeouts and so many syncs. */
  electionTimeouts: 30,
  syncs: 40,
  /** An undisturbed write takes less than so many times the mean of a message and a sync. */
  undisturbedMeans: 30,
} as const;

/** A voter whose node is up. */
export interface Voter {
  readonly id: string;
  /** How long its disk takes for a sync beyond the usual. Infinite if it hangs. */
  readonly slowMs: number;
  /** The voters that its messages of every size reach. */
  readonly reaches: ReadonlySet<string>;
}

/** The state of a cluster while its faults last. */
export interface Situation {
  readonly voters: number;
  readonly up: readonly Voter[];
  /** Who led before the faults. */
  readonly leader: string;
  /** Whether any member, voter or not, has a disk that is slow but does not hang. */
  readonly hasSlowMember: boolean;
}

export interface Wait {
  readonly ms: number;
  /** It is a large write, and the leader's log was short of room. */
  readonly mayBeThrottled: boolean;
}

/**
 * I26: while a majority can commit, each write succeeds within a bound. I27: faults that spare the leader and a majority
 * cost a write nothing, except for backpressure from a nearly full log. I28: among equally slow disks, a leader that has
 * committed a write stays.
 */
export class Liveness {
  readonly canCommit: boolean;
  readonly isLeaderSpared: boolean;
  readonly areEquallySlow: boolean;
  readonly #boundMs: number;
  /** How long the leader may hold large writes so that a slow member catches up (raft/compaction.ts). */
  readonly #throttleMs: number;

  constructor(
    situation: Situation,
    profile: Pick<Profile, 'settings' | 'latencyMeanMs' | 'syncMeanMs'>,
  ) {
    const { up, leader } = situation;
    const { settings, latencyMeanMs, syncMeanMs } = profile;
    const majorities = groupsOf(up, majorityOf(situation.voters));
    const paceMs = Math.min(...majorities.map(paceOf));
    this.canCommit = Number.isFinite(paceMs);
    // Where an ordinary write may take an election timeout, a leader may give way without any fault.
    const areDisksWell = limits.undisturbedMeans * syncMeanMs < settings.electionTimeoutMs;
    this.isLeaderSpared =
      areDisksWell &&
      majorities.some((group) => paceOf(group) === 0 && group.some(({ id }) => id === leader));
    const isWhole = groupsOf(up, up.length).length > 0;
    this.areEquallySlow =
      this.canCommit && paceMs > 0 && isWhole && up.every(({ slowMs }) => slowMs === paceMs);
    this.#throttleMs = this.isLeaderSpared && situation.hasSlowMember ? catchUpWaitMs.max : 0;
    this.#boundMs = this.isLeaderSpared
      ? limits.undisturbedMeans * (latencyMeanMs + syncMeanMs)
      : limits.electionTimeouts * settings.electionTimeoutMs + limits.syncs * (paceMs + syncMeanMs);
  }

  /** A write has been tried for this long, whether it has succeeded by now or not. */
  waited({ ms, mayBeThrottled }: Wait): void {
    const why = this.isLeaderSpared
      ? 'the leader and a majority are well'
      : 'a majority can commit';
    check(
      ms <= this.#boundMs + (mayBeThrottled ? this.#throttleMs : 0),
      this.isLeaderSpared ? 'I27' : 'I26',
      () => `a write has waited for ${Math.round(ms)} ms, although ${why}`,
    );
  }

  /** Another node leads than the one that acknowledged the last write, or none does. */
  leaderChanged(from: string): void {
    check(
      !this.isLeaderSpared,
      'I27',
      () => `${from} does not lead, although it and a majority are well`,
    );
    check(
      !this.areEquallySlow,
      'I28',
      () => `${from} does not lead, although all disks are equally slow`,
    );
  }
}

function paceOf(group: readonly Voter[]): number {
  return Math.max(...group.map(({ slowMs }) => slowMs));
}

/** The groups of this size in which each voter reaches all others. */
function groupsOf(voters: readonly Voter[], size: number): readonly (readonly Voter[])[] {
  if (size === 0) return [[]];
  return voters.flatMap((voter, place) => {
    const partners = voters
      .slice(place + 1)
      .filter((other) => voter.reaches.has(other.id) && other.reaches.has(voter.id));
    return groupsOf(partners, size - 1).map((others) => [voter, ...others]);
  });
}
