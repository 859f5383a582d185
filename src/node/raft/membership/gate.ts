import { appendAsLeader } from '../append.ts';
import { entryTypes, noBytes } from '../entry.ts';
import { isResponsive } from '../freshness.ts';
import type { QuorumMissing } from '../output.ts';
import type { Leadership, RaftState } from '../state.ts';
import { type Configuration, type ServerId, votersOf } from './configuration.ts';
import { hasQuorum } from './quorum.ts';

const limits = {
  /**
   * How long after its commit a no-op still counts as proof that a disk works, in election timeouts. Longer than an
   * operator's command waits, whose error would otherwise blame the voters that lack a no-op of a moment ago.
   */
  proofTimeouts: 12,
  /** A request that is not repeated within this many election timeouts has ended, and proves nothing for the next. */
  abandonedTimeouts: 1,
} as const;

/**
 * The gate for every configuration change: returns undefined once a quorum of the new voters has stored a recent no-op,
 * and otherwise what is missing. Call it repeatedly.
 *
 * A change takes effect even if it cannot commit, and then blocks every other change, including the one that would undo
 * it. Heartbeats are no proof that it can, because a node with a hung disk answers them. The no-op itself need not
 * commit, so that a voter with a hung disk can be removed from two.
 */
export function findMissingQuorum(
  state: RaftState,
  leadership: Leadership,
  configuration: Configuration,
): QuorumMissing | undefined {
  const voters = votersOf(configuration).map(({ id }) => id);
  const reject = (cause: QuorumMissing['cause'], passes: (id: ServerId) => boolean) =>
    ({
      type: 'quorumMissing',
      cause,
      voters,
      missing: voters.filter((id) => !passes(id)),
    }) as const;
  // A node that may not vote yet acknowledges committed entries, but no heartbeats.
  const mayCount = (id: ServerId): boolean => {
    const peer = leadership.peers.get(id);
    return peer === undefined ? id === state.id : isResponsive(state, peer);
  };
  if (!hasQuorum(configuration, mayCount)) return reject('absent', mayCount);
  const index = noopFor(state, leadership, voters.join(' '));
  const storedBy = (id: ServerId): number =>
    leadership.peers.get(id)?.matchIndex ?? state.persistence.durableIndex;
  const hasStored = (id: ServerId): boolean => mayCount(id) && storedBy(id) >= index;
  if (!hasQuorum(configuration, hasStored)) return reject('behind', hasStored);
  // A leader that remains a voter cannot apply the change without its own disk.
  const waitsForOwnDisk = voters.includes(state.id) && storedBy(state.id) < index;
  return waitsForOwnDisk ? reject('behind', (id) => id !== state.id) : undefined;
}

/**
 * Returns the index of the no-op that the voters must store. It is not older than the current series of requests for
 * these voters, unless it is uncommitted: a second one would fill the log while the cluster is stuck.
 */
function noopFor(state: RaftState, leadership: Leadership, voters: string): number {
  const { now, commitIndex, settings } = state;
  const { gate } = leadership;
  const isOlder = (at: number, timeouts: number) =>
    now - at > timeouts * settings.electionTimeoutMs;
  if (gate.index > commitIndex) gate.freshAt = now;
  else {
    if (isOlder(gate.freshAt, limits.proofTimeouts)) gate.askedAt.clear();
    const askedAt = gate.askedAt.get(voters) ?? Number.NEGATIVE_INFINITY;
    if (isOlder(askedAt, limits.abandonedTimeouts)) {
      gate.index = appendAsLeader(state, leadership, [{ type: entryTypes.noop, data: noBytes }]);
      gate.freshAt = now;
    }
  }
  gate.askedAt.set(voters, now);
  return gate.index;
}
