import {
  type ClusterIdentity,
  clusterVersions,
  decodeClusterIdentity,
  encodeClusterIdentity,
  identityAfter,
  newClusterId,
} from '../../../shared/cluster/cluster-identity.ts';
import { appendOwn } from '../append.ts';
import { type Entry, entryTypes } from '../entry.ts';
import {
  type AppendEntries,
  type InstallSnapshot,
  isRequest,
  type RaftMessage,
} from '../messages.ts';
import type { Progress } from '../progress.ts';
import { knownCluster, type Leadership, type RaftState } from '../state.ts';

const limits = {
  /** Reported clusters to remember. When there are more, all of them may be reported once again. */
  metMax: 64,
} as const;

/**
 * Whether a message comes from another cluster. Nodes of two clusters exchange no entries and no
 * votes: where their logs have the same terms, each would take the other's entries for its own. A
 * node that does not know its cluster accepts messages from everybody. A node that does requires
 * the id of every request, and refuses senders whose log lacks the entry with the id.
 */
export function isForeign(state: RaftState, message: RaftMessage): boolean {
  const cluster = knownCluster(state);
  if (cluster === undefined || message.clusterId === cluster.id) return false;
  return message.clusterId !== undefined || isRequest(message);
}

/**
 * Reports each other cluster once, and once again when that cluster turns out to have this node as
 * a member.
 */
export function reportForeign(state: RaftState, message: RaftMessage): void {
  const cluster = knownCluster(state);
  const { from, fromAddress, clusterId } = message;
  const { servers } = state.membership.configuration;
  const isClaimed = isOfLeader(message) && servers.every(({ id }) => id === state.id);
  const met = `${from} ${fromAddress} ${clusterId} ${isClaimed}`;
  // A sender without an id may be a member that was away when the cluster got its id.
  if (clusterId === undefined && !isOfLeader(message)) return;
  if (cluster === undefined || state.reportedClusters.has(met)) return;
  if (state.reportedClusters.size >= limits.metMax) state.reportedClusters.clear();
  state.reportedClusters.add(met);
  state.outbox.report({
    type: 'foreignCluster',
    peer: { id: from, address: fromAddress },
    clusterId,
    ownClusterId: cluster.id,
    isClaimed,
  });
}

/**
 * Returns the identity that the log gives the cluster, committed or not. The log of a new leader
 * holds everything that was committed.
 */
export function clusterInLog({ persistence, log }: RaftState): ClusterIdentity | undefined {
  let { cluster } = persistence.hardState;
  log.some(({ type, data }) => {
    if (type === entryTypes.cluster) cluster = identityAfter(cluster, decodeClusterIdentity(data));
    return false;
  });
  return cluster;
}

/** Stores the identity of the cluster when a committed entry changes it. */
export function adoptCluster({ persistence }: RaftState, committed: readonly Entry[]): void {
  for (const { type, data } of committed) {
    if (type !== entryTypes.cluster) continue;
    const { cluster } = persistence.hardState;
    const next = identityAfter(cluster, decodeClusterIdentity(data));
    if (next !== cluster) persistence.setCluster(next);
  }
}

function isOfLeader(message: RaftMessage): message is AppendEntries | InstallSnapshot {
  return message.type === 'appendEntries' || message.type === 'installSnapshot';
}

/**
 * Switches to the next cluster version once every server can follow it. A leader that is alone
 * waits for the first command: until then nodes of hashicorp/raft, which follow only the first
 * version, can join.
 */
export function raiseClusterVersion(state: RaftState, leadership: Leadership): void {
  const version = leadership.cluster?.version ?? clusterVersions.first;
  if (version >= state.clusterVersion || leadership.transfer !== undefined) return;
  if (state.commitIndex < leadership.startIndex) return;
  const next = version + 1;
  const { configuration, latest } = state.membership;
  const { servers } = configuration;
  if (servers.length === 1 && !leadership.hasCommands) return;
  // A peer that lacks the latest configuration may be a copy of a member's disk that runs a newer
  // program than the member.
  const canFollow = ({ clusterVersion = 0, matchIndex }: Progress): boolean =>
    clusterVersion >= next && matchIndex >= latest.configurationIndex;
  const others = servers.filter(({ id }) => id !== state.id);
  const peers = others.map(({ id }) => leadership.peers.get(id));
  if (!peers.every((peer) => peer !== undefined && canFollow(peer))) return;
  const id = leadership.cluster?.id ?? newClusterId(state.random);
  const cluster = { id, version: next };
  leadership.cluster = cluster;
  appendOwn(state, leadership, [
    { type: entryTypes.cluster, data: encodeClusterIdentity(cluster) },
  ]);
}

/** Whether the log has a cluster version that is not committed yet. */
export function isRaisingVersion({ persistence }: RaftState, { cluster }: Leadership): boolean {
  const committed = persistence.hardState.cluster?.version ?? clusterVersions.first;
  return cluster !== undefined && cluster.version > committed;
}

/**
 * Whether the program of a peer is too old for the log. A displaced node may report a lower version
 * than it can follow (`responses.ts`), so only a peer that accepts heartbeats is believed.
 */
export function isOutdated({ cluster }: Leadership, peer: Progress): boolean {
  const { acceptsHeartbeats, clusterVersion = clusterVersions.first } = peer;
  return acceptsHeartbeats && clusterVersion < (cluster?.version ?? clusterVersions.first);
}
