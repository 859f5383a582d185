import { majorityOf } from '../../../shared/cluster/majority.ts';
import { invariant } from '../../../shared/invariant.ts';
import type { Leadership, RaftState } from '../state.ts';
import type { Configuration, ServerId } from './configuration.ts';

/** Whether the condition is true for a majority of the voters. Non-voters do not count. */
export function hasQuorum(
  configuration: Configuration,
  satisfies: (voter: ServerId) => boolean,
): boolean {
  let voters = 0;
  let satisfied = 0;
  for (const server of configuration.servers) {
    if (server.suffrage !== 'voter') continue;
    voters += 1;
    if (satisfies(server.id)) satisfied += 1;
  }
  return satisfied >= majorityOf(voters);
}

/** Returns the highest index that a majority of the voters has reached (Raft paper §5.3, §5.4). */
export function quorumIndex(
  configuration: Configuration,
  indexOf: (voter: ServerId) => number,
): number {
  const indices: number[] = [];
  for (const server of configuration.servers) {
    if (server.suffrage === 'voter') insert(indices, indexOf(server.id));
  }
  const index = indices[majorityOf(indices.length) - 1];
  invariant(index !== undefined, 'a quorum index requires at least one voter');
  return index;
}

/**
 * Inserts into an array sorted in descending order. Insertion sort is used because this runs on every leader loop
 * iteration and there are few voters.
 */
function insert(indices: number[], index: number): void {
  let position = indices.length;
  for (; position > 0; position -= 1) {
    const before = indices[position - 1] ?? index;
    if (before >= index) break;
    indices[position] = before;
  }
  indices[position] = index;
}

/**
 * Returns the latest time at which a majority of the voters had responded. This node always counts.
 */
export function quorumContactAt(state: RaftState, leadership: Leadership): number {
  return quorumIndex(state.membership.configuration, (voter) => {
    if (voter === state.id) return state.now;
    return leadership.peers.get(voter)?.contactAt ?? leadership.startedAt;
  });
}
