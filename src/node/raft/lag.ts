import { quorumIndex } from './membership/quorum.ts';
import type { WriteTimes } from './persistence.ts';
import type { Progress } from './progress.ts';
import type { Leadership, RaftState } from './state.ts';

const limits = {
  /** In election timeouts: how far a current node may lag in a cluster with fast disks. */
  lagTimeouts: 3,
  /**
   * A node may lag by so many writes of the majority more. Its own write may have begun just before
   * an entry came, and one that also changes the head of the log has three syncs.
   */
  lagWrites: 3,
  /** In election timeouts: a majority that is slower than this excuses no further lag. */
  paceTimeoutsMax: 5,
  /** Commit indexes that are remembered. Beyond them the lag is overestimated. */
  commitsMax: 64,
} as const;

/** How old the newest moment is at which a node had everything that was committed. */
export class Lag {
  /** What was committed when, oldest first, as far as the node has not reached it. */
  readonly #commits: { readonly index: number; readonly at: number }[] = [];
  #reachedIndex = 0;
  #currentAt: number | undefined;

  /** At this time nothing was committed after this index. */
  committed(index: number, at: number): void {
    const commits = this.#commits;
    if (commits.length >= limits.commitsMax || commits.at(-1)?.index === index) commits.pop();
    commits.push({ index, at });
    this.reached(this.#reachedIndex);
  }

  reached(index: number): void {
    this.#reachedIndex = index;
    while ((this.#commits[0]?.index ?? Number.POSITIVE_INFINITY) <= index) {
      this.#currentAt = this.#commits.shift()?.at;
    }
  }

  /** Undefined when there was no such moment. */
  msAt(now: number): number | undefined {
    return this.#currentAt === undefined ? undefined : Math.max(now - this.#currentAt, 0);
  }
}

/**
 * The one definition of "current" (docs/running/half-broken.md): the node has applied what a
 * majority had committed a few seconds ago. Where a majority of the disks is slow, it gets more
 * time. A node that knows no leader is not current either (status.ts).
 */
export function isCurrent({ settings, paceMs }: RaftState, lagMs: number | undefined): boolean {
  const { electionTimeoutMs } = settings;
  const excusedMs = Math.min(paceMs, limits.paceTimeoutsMax * electionTimeoutMs);
  const lagMsMax = limits.lagTimeouts * electionTimeoutMs + limits.lagWrites * excusedMs;
  return lagMs !== undefined && lagMs <= lagMsMax;
}

/**
 * Returns an index after which nothing is committed. Until its noop is, a leader does not know what
 * the leaders before it have committed.
 */
export function commitBound({ commitIndex }: RaftState, { startIndex }: Leadership): number {
  return Math.max(commitIndex, startIndex);
}

/** Notes what is committed now, for the leader and each of its peers, and how fast a majority writes. */
export function measureLag(state: RaftState, leadership: Leadership): void {
  const index = commitBound(state, leadership);
  state.lag.committed(index, state.now);
  for (const peer of leadership.peers.values()) peer.lag.committed(index, state.now);
  // The majority with the shortest times is the one with the highest negative times.
  const negativeMs = quorumIndex(state.membership.configuration, (voter) => {
    if (voter === state.id) return -diskMs(state.persistence.writeTimes(state.now));
    const peer = leadership.peers.get(voter);
    return peer !== undefined && isResponsive(state, peer)
      ? -diskMs(peer)
      : Number.NEGATIVE_INFINITY;
  });
  if (Number.isFinite(negativeMs)) state.paceMs = Math.abs(negativeMs);
}

/** Whether the peer accepts heartbeats within the lease, so that its vote can be had. */
export function isResponsive({ now, settings }: RaftState, peer: Progress): boolean {
  const { acceptsHeartbeats, contactAt = Number.NEGATIVE_INFINITY } = peer;
  return acceptsHeartbeats && now - contactAt < settings.leaderLeaseTimeoutMs;
}

/** How long a write to a node's disk takes, by the last one and the one under way. */
export function diskMs(times: WriteTimes): number {
  return Math.max(times.writingMs, times.lastWriteMs);
}
