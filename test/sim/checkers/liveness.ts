import { stallMs } from '../../../src/node/raft/freshness.ts';
import { catchUpWaitMs } from '../../../src/node/replica/snapshots.ts';
import { majorityOf } from '../../../src/shared/cluster/majority.ts';
import type { Profile } from '../profile.ts';
import { check } from './violation.ts';

const limits = {
  /** A write must succeed within this many election timeouts plus `syncs` disk syncs. */
  electionTimeouts: 30,
  syncs: 40,
  /** The latency bound for an unaffected write, as a multiple of mean message latency plus mean sync time. */
  undisturbedMeans: 30,
} as const;

/** The part of a write's deadline that allows for disks whose syncs take `syncMs` on average. */
export function diskAllowanceMs(syncMs: number): number {
  return limits.syncs * syncMs;
}

/** A voter whose node is up. */
export interface Voter {
  readonly id: string;
  /** Extra latency per disk sync, or Infinity if the disk hangs. */
  readonly slowMs: number;
  /** The voters it can reach with messages of any size. */
  readonly reaches: ReadonlySet<string>;
}

/** The state of a cluster under persistent faults. */
export interface Situation {
  readonly voters: number;
  readonly up: readonly Voter[];
  /** The leader before the faults were injected, unless it is drained and may hand over at any time. */
  readonly leader: string | undefined;
  /** Whether any member, voter or not, has a disk that is slow but does not hang. */
  readonly hasSlowMember: boolean;
}

export interface Wait {
  readonly ms: number;
  /** Whether this was a large write while the leader's log was nearly full. */
  readonly mayBeThrottled: boolean;
}

/**
 * I26: while a majority can commit, every write succeeds within a time bound. I27: faults that spare the leader and a
 * majority add no write latency, except for backpressure from a nearly full log. I28: when all disks are equally slow,
 * a leader that has committed a write keeps its leadership.
 */
export class Liveness {
  readonly canCommit: boolean;
  readonly isLeaderUnaffected: boolean;
  readonly areEquallySlow: boolean;
  readonly #boundMs: number;
  /** How long the leader may hold large writes so that a member catches up (raft/compaction.ts). */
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
    // If normal writes can take a full election timeout, the leader may step down even without a fault.
    const areDisksWell = limits.undisturbedMeans * syncMeanMs < settings.electionTimeoutMs;
    this.isLeaderUnaffected =
      areDisksWell &&
      majorities.some((group) => paceOf(group) === 0 && group.some(({ id }) => id === leader));
    const isWhole = groupsOf(up, up.length).length > 0;
    this.areEquallySlow =
      this.canCommit && paceMs > 0 && isWhole && up.every(({ slowMs }) => slowMs === paceMs);
    // A member that has stalled looks like a slow one, until a heartbeat shows that it has been stalled for too long.
    const noticeMs = stallMs({ settings }) + settings.heartbeatIntervalMs;
    const catchUpMs = situation.hasSlowMember ? catchUpWaitMs.max : noticeMs;
    this.#throttleMs = this.isLeaderUnaffected ? catchUpMs : 0;
    this.#boundMs = this.isLeaderUnaffected
      ? limits.undisturbedMeans * (latencyMeanMs + syncMeanMs)
      : limits.electionTimeouts * settings.electionTimeoutMs + diskAllowanceMs(paceMs + syncMeanMs);
  }

  /** Checks the latency of a write, whether completed or still in flight. */
  waited({ ms, mayBeThrottled }: Wait): void {
    const why = this.isLeaderUnaffected
      ? 'the leader and a majority are healthy'
      : 'a majority can commit';
    check(
      ms <= this.#boundMs + (mayBeThrottled ? this.#throttleMs : 0),
      this.isLeaderUnaffected ? 'I27' : 'I26',
      () => `a write has waited for ${Math.round(ms)} ms, although ${why}`,
    );
  }

  /** Called when the node that acknowledged the last write is no longer the leader. */
  leaderChanged(from: string): void {
    check(
      !this.isLeaderUnaffected,
      'I27',
      () => `${from} lost leadership, although it and a majority are healthy`,
    );
    check(
      !this.areEquallySlow,
      'I28',
      () => `${from} lost leadership, although all disks are equally slow`,
    );
  }
}

function paceOf(group: readonly Voter[]): number {
  return Math.max(...group.map(({ slowMs }) => slowMs));
}

/** Returns all fully connected groups of `size` voters. */
function groupsOf(voters: readonly Voter[], size: number): readonly (readonly Voter[])[] {
  if (size === 0) return [[]];
  return voters.flatMap((voter, place) => {
    const partners = voters
      .slice(place + 1)
      .filter((other) => voter.reaches.has(other.id) && other.reaches.has(voter.id));
    return groupsOf(partners, size - 1).map((others) => [voter, ...others]);
  });
}
