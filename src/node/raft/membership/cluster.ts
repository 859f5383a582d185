import {
  clusterVersions,
  decodeClusterIdentity,
  encodeClusterIdentity,
  identityAfter,
  newClusterId,
} from '../../../shared/cluster/cluster-identity.ts';
import { appendAsLeader } from '../append.ts';
import { type Entry, entryTypes } from '../entry.ts';
import {
  type AppendEntries,
  type InstallSnapshot,
  isRequest,
  type RaftMessage,
} from '../messages.ts';
import type { Progress } from '../progress.ts';
import { knownCluster, type Leadership, type RaftState } from '../state.ts';
import { type ServerId, serverOf } from './configuration.ts';

const limits = {
  /**
   * Maximum size of the set that suppresses duplicate reports about nodes from other clusters. The set is cleared when
   * full, so a node may be reported again.
   */
  reportedMax: 64,
} as const;

/**
 * Whether a message comes from another cluster. Two clusters must never exchange entries or votes: wherever their terms
 * coincide, each would mistake the other's entries for its own. A node without a cluster ID accepts messages from any
 * sender. A node with an ID requires it on every request, and so rejects senders whose log is missing the identity
 * entry. Responses may omit the ID, because they only grant what this node requested.
 */
export function isForeign(state: RaftState, message: RaftMessage): boolean {
  const cluster = knownCluster(state);
  if (cluster === undefined || message.clusterId === cluster.id) return false;
  return message.clusterId !== undefined || isRequest(message);
}

/**
 * Reports a message from a node in another cluster. Each sender is reported once, and once more if its cluster turns
 * out to list this node as a member.
 */
export function reportForeign(state: RaftState, message: RaftMessage): void {
  const cluster = knownCluster(state);
  const { from, fromAddress, clusterId } = message;
  const { servers } = state.membership.configuration;
  const isClaimed = isFromLeader(message) && servers.every(({ id }) => id === state.id);
  const reportKey = `${from} ${fromAddress} ${clusterId} ${isClaimed}`;
  // Do not report a non-leader that has no cluster ID. It may be one of our own members that was offline when the ID
  // was assigned.
  if (clusterId === undefined && !isFromLeader(message)) return;
  if (mayHaveUncommittedId(state, message)) return;
  if (cluster === undefined || state.reportedClusters.has(reportKey)) return;
  if (state.reportedClusters.size >= limits.reportedMax) state.reportedClusters.clear();
  state.reportedClusters.add(reportKey);
  state.outbox.report({
    type: 'foreignCluster',
    peer: { id: from, address: fromAddress },
    clusterId,
    ownClusterId: cluster.id,
    isClaimed,
  });
}

/**
 * Whether the sender may be one of this cluster's own nodes, with an ID that lost to the committed one. Every founder
 * proposes an ID, and sends it in requests as a candidate or leader. A member that does belong to another cluster is
 * reported when it responds, because responses carry only committed IDs.
 */
function mayHaveUncommittedId(state: RaftState, message: RaftMessage): boolean {
  // A data directory is recorded only after the ID is committed.
  if (!isRequest(message) || message.toDirectory !== undefined) return false;
  const isMember = serverOf(state.membership.configuration, message.from) !== undefined;
  // A leader elected after the commit has the committed ID (Raft paper §5.4).
  if (isFromLeader(message)) return isMember && message.term < state.persistence.term;
  return isMember || state.removedMembers.has(message.from);
}

/** Persists the cluster identity when a committed entry changes it. */
export function adoptCluster({ persistence }: RaftState, committed: readonly Entry[]): void {
  for (const { type, data } of committed) {
    if (type !== entryTypes.cluster) continue;
    const { cluster } = persistence.hardState;
    const next = identityAfter(cluster, decodeClusterIdentity(data));
    if (next !== cluster) persistence.setCluster(next);
  }
}

function isFromLeader(message: RaftMessage): message is AppendEntries | InstallSnapshot {
  return message.type === 'appendEntries' || message.type === 'installSnapshot';
}

/**
 * Upgrades to the next cluster version once every server supports it, and none holds the current one (responses.ts). A
 * single-node cluster delays the upgrade until its first write, so that hashicorp/raft nodes, which support only the
 * initial cluster version, can join until then.
 */
export function raiseClusterVersion(state: RaftState, leadership: Leadership): void {
  const version = leadership.cluster?.version ?? clusterVersions.first;
  if (version >= state.clusterVersion || leadership.transfer !== undefined) return;
  if (state.holdsVersion || state.commitIndex < leadership.startIndex) return;
  const next = version + 1;
  const { configuration, latest } = state.membership;
  const { servers } = configuration;
  if (servers.length === 1 && !leadership.hasCommands) return;
  // A peer's reported version counts only once the peer has acknowledged the latest configuration. Until then, it may
  // be a node started from a copy of a member's disk, running a newer mokv version than the real member.
  const supportsNext = ({ clusterVersion = 0, matchIndex }: Progress): boolean =>
    clusterVersion >= next && matchIndex >= latest.configurationIndex;
  const others = servers.filter(({ id }) => id !== state.id);
  const peers = others.map(({ id }) => leadership.peers.get(id));
  if (!peers.every((peer) => peer !== undefined && supportsNext(peer))) return;
  const id = leadership.cluster?.id ?? newClusterId(state.random);
  const cluster = { id, version: next };
  leadership.cluster = cluster;
  leadership.versionIndex = appendAsLeader(state, leadership, [
    { type: entryTypes.cluster, data: encodeClusterIdentity(cluster) },
  ]);
}

/** Returns the members with hold-version. Only a leader knows of others, once they have responded to it. */
export function versionHolders({ id, holdsVersion, role, membership }: RaftState): ServerId[] {
  const holds = (one: ServerId): boolean =>
    one === id
      ? holdsVersion
      : role.type === 'leader' && role.peers.get(one)?.holdsVersion === true;
  return membership.configuration.servers.map((server) => server.id).filter(holds);
}

/** Whether the log contains an uncommitted cluster version upgrade. */
export function isRaisingVersion({ persistence }: RaftState, { cluster }: Leadership): boolean {
  const committed = persistence.hardState.cluster?.version ?? clusterVersions.first;
  return cluster !== undefined && cluster.version > committed;
}

/**
 * Reports, once, a peer whose release is too old for the cluster version in the leader's log. Call this only for an
 * accepted heartbeat. Any other response may come from a node at a new address, which withholds its version
 * (`responses.ts`).
 */
export function reportIfOutdated(state: RaftState, { cluster }: Leadership, peer: Progress): void {
  const { id, clusterVersion: version = clusterVersions.first, isOutdated: wasOutdated } = peer;
  const needed = cluster?.version ?? clusterVersions.first;
  peer.isOutdated = version < needed && !peer.holdsVersion;
  if (peer.isOutdated && !wasOutdated)
    state.outbox.report({ type: 'peerOutdated', peer: id, version, needed });
}
