import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { committedDirectory, reportedDirectoryId } from './membership/directory.ts';
import { relocatedFrom } from './membership/relocation.ts';
import type { RaftRequest, RaftResponse } from './messages.ts';
import { knownCluster, type RaftState } from './state.ts';
import { advertisedTimeout } from './timeouts.ts';

/** Builds the rejection for a request, without changing any state. */
export function buildRejection(state: RaftState, request: RaftRequest): RaftResponse {
  const envelope = responseEnvelope(state, request);
  switch (request.type) {
    case 'appendEntries':
      return {
        ...envelope,
        type: 'appendEntriesResponse',
        lastLogIndex: state.log.lastIndex,
        success: false,
        noRetryBackoff: false,
      };
    case 'requestVote':
      return { ...envelope, type: 'requestVoteResponse', granted: false };
    case 'preVote':
      return { ...envelope, type: 'preVoteResponse', granted: false };
    case 'installSnapshot':
      return { ...envelope, type: 'installSnapshotResponse', success: false };
    case 'timeoutNow':
      return { ...envelope, type: 'timeoutNowResponse' };
    case 'readIndex':
      return { ...envelope, type: 'readIndexResponse', index: 0 };
  }
}

/** Builds the envelope common to all responses, in the current term. */
export function responseEnvelope(state: RaftState, request: RaftRequest) {
  const version = reportedVersion(state, request);
  return {
    rpcId: request.rpcId,
    from: state.id,
    fromAddress: state.address,
    to: request.from,
    toAddress: request.fromAddress,
    term: state.persistence.term,
    clusterId: knownCluster(state)?.id,
    directoryId: reportedDirectoryId(state),
    isBlank: state.persistence.hardState.blank,
    toDirectory: request.type === 'preVote' ? committedDirectory(state, request.from) : undefined,
    clusterVersion: version === clusterVersions.first ? undefined : version,
    holdsVersion: state.holdsVersion || undefined,
    electionTimeoutMs: advertisedTimeout(state.ownSettings.electionTimeoutMs),
  };
}

/**
 * Returns the highest supported cluster version to report to peers. Two kinds of node report the cluster's current
 * version instead, which keeps a leader of any release from raising it:
 *
 * - A node with hold-version.
 * - A node that is not running at its configured address. It may have been started from a copy of another node's disk,
 *   and must not trigger an upgrade that the original node does not support.
 *
 * A pre-vote response never triggers one, and the leader uses it to check that a node is compatible
 * (transport/probe-peer.ts).
 */
function reportedVersion(state: RaftState, { type }: RaftRequest): number {
  const allowsRaise = !state.holdsVersion && relocatedFrom(state) === undefined;
  if (type === 'preVote' || allowsRaise) return state.clusterVersion;
  return knownCluster(state)?.version ?? clusterVersions.first;
}
