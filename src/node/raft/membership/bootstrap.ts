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
import {
  type Configuration,
  encodeConfiguration,
  findConfigurationError,
} from './configuration.ts';

/** The configuration and the cluster identity. Any later entry comes from a leader. */
export const bootstrapEntriesMax = 2;

/**
 * Bootstraps a cluster from a configuration that includes this node. Does nothing and returns false if this node has
 * data or has been contacted by a candidate or leader.
 *
 * With several founding members, each bootstraps independently, and they may have different addresses for each other.
 * Therefore:
 *
 * - every founding member is a voter in each of these configurations, so any two majorities overlap;
 * - each founding member writes its entries in a distinct term, and elections start after those terms.
 *   The first leader overwrites the others' entries, like any other uncommitted entries in Raft.
 *
 * A second entry holds the cluster identity, since every version that supports `founders` also supports cluster IDs.
 *
 * A sole founding member writes the same entry as hashicorp/raft, in term 1 (raft-wire §4). It picks the cluster ID
 * immediately, before the log contains one, because another cluster may be trying to contact this node. With
 * hold-version, it adds the second entry too, because a new cluster has no earlier release to go back to.
 */
export function bootstrap(state: RaftState, configuration: Configuration): boolean {
  const { persistence, log, role } = state;
  if (persistence.term > 0 || log.lastIndex > 0 || role.type !== 'follower') return false;
  // Sort the IDs, because founding members may list the servers in different orders.
  const position = configuration.servers
    .map(({ id }) => id)
    .toSorted()
    .indexOf(state.id);
  invariant(position >= 0, `${state.id} is missing from its own bootstrap configuration`);
  const first = bootstrapEntry(configuration, position + 1);
  const id = newClusterId(state.random);
  const withIdentity = [first, clusterEntry({ id, version: state.clusterVersion }, first)];
  if (configuration.servers.length > 1) {
    persistence.bootstrap(configuration.servers.length, undefined);
    appendToLog(state, withIdentity);
    return true;
  }
  persistence.bootstrap(first.term, { id, version: clusterVersions.first });
  appendToLog(state, state.holdsVersion ? withIdentity : [first]);
  role.electionAt = state.now;
  return true;
}

function clusterEntry(cluster: ClusterIdentity, { index, term }: Entry): Entry {
  const data = encodeClusterIdentity(cluster);
  const opaque = { extensions: noBytes, appendedAt: noBytes };
  return { index: index + 1, term, type: entryTypes.cluster, data, ...opaque };
}

export function bootstrapEntry(configuration: Configuration, term: number): Entry {
  const fault = findConfigurationError(configuration);
  invariant(fault === undefined, `invalid bootstrap configuration: ${fault}`);
  return {
    index: 1,
    term,
    type: entryTypes.configuration,
    data: encodeConfiguration(configuration),
    extensions: noBytes,
    appendedAt: noBytes,
  };
}
