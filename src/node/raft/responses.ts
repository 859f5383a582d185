import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { displacedFrom } from './membership/relocation.ts';
import type { RaftRequest, RaftResponse } from './messages.ts';
import { knownCluster, type RaftState } from './state.ts';
import { timeoutToTell } from './timeouts.ts';

/** Returns the response to a request that is refused. It grants and changes nothing. */
export function rejectionTo(state: RaftState, request: RaftRequest): RaftResponse {
  const envelope = responseTo(state, request);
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

/** Returns the fields that all responses have, in the current term. */
export function responseTo(state: RaftState, request: RaftRequest) {
  const version = versionOf(state);
  return {
    rpcId: request.rpcId,
    from: state.id,
    fromAddress: state.address,
    to: request.from,
    toAddress: request.fromAddress,
    term: state.persistence.term,
    clusterId: knownCluster(state)?.id,
    clusterVersion: version === clusterVersions.first ? undefined : version,
    electionTimeoutMs: timeoutToTell(state.ownSettings.electionTimeoutMs),
  };
}

/**
 * A displaced node may be a copy of a disk that runs a newer program than the original node. It
 * reports only the version that the cluster has.
 */
function versionOf(state: RaftState): number {
  if (displacedFrom(state) === undefined) return state.clusterVersion;
  return knownCluster(state)?.version ?? clusterVersions.first;
}
