import {
  type ClusterIdentity,
  clusterVersions,
  encodeClusterIdentity,
  newClusterId,
} from '../../../shared/cluster/cluster-identity.ts';
import { invariant } from '../../../shared/invariant.ts';
import { appendToLog } from '../append.ts';
import { type Entry, entryTypes, noBytes } from '../entry.ts';
import type { RaftState } from '../state.ts';
import { type Configuration, encodeConfiguration, faultOfConfiguration } from './configuration.ts';

/**
 * Bootstraps a cluster of these servers, of which this node is one. Returns false, and does
 * nothing, if this node holds data or has heard of a candidate or leader.
 *
 * With several founders each node does this by itself, and the nodes may know different addresses
 * of each other. Therefore
 *
 * - every founder is a voter in each of these configurations, so that any two majorities share a
 *   node;
 * - each founder writes its entries in a term of its own, and elections start after those terms.
 *   The winner of the first election replaces the entries of the others, as Raft replaces any
 *   uncommitted entry.
 *
 * A second entry holds the identity of the cluster: all programs that know of founders know cluster
 * ids.
 *
 * A single founder writes the same entry as hashicorp/raft, in term 1 (raft-wire §4). It chooses
 * the cluster's id at once, before the log holds one, because another cluster may be looking for
 * this node.
 */
export function bootstrap(state: RaftState, configuration: Configuration): boolean {
  const { persistence, log, role } = state;
  if (persistence.term > 0 || log.lastIndex > 0 || role.type !== 'follower') return false;
  // The founders may list the servers in different orders.
  const position = configuration.servers
    .map(({ id }) => id)
    .toSorted()
    .indexOf(state.id);
  invariant(position >= 0, `${state.id} bootstraps a cluster without itself`);
  const first = bootstrapEntry(configuration, position + 1);
  const id = newClusterId(state.random);
  if (configuration.servers.length > 1) {
    persistence.bootstrap(configuration.servers.length, undefined);
    appendToLog(state, [first, clusterEntry({ id, version: state.clusterVersion }, first)]);
    return true;
  }
  persistence.bootstrap(first.term, { id, version: clusterVersions.first });
  appendToLog(state, [first]);
  role.electionAt = state.now;
  return true;
}

function clusterEntry(cluster: ClusterIdentity, { index, term }: Entry): Entry {
  const data = encodeClusterIdentity(cluster);
  const opaque = { extensions: noBytes, appendedAt: noBytes };
  return { index: index + 1, term, type: entryTypes.cluster, data, ...opaque };
}

export function bootstrapEntry(configuration: Configuration, term: number): Entry {
  const fault = faultOfConfiguration(configuration);
  invariant(fault === undefined, `no cluster can start with this configuration: ${fault}`);
  return {
    index: 1,
    term,
    type: entryTypes.configuration,
    data: encodeConfiguration(configuration),
    extensions: noBytes,
    appendedAt: noBytes,
  };
}
