import { mokv } from '../../../src/api/gen/messages.js';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { type MemberState, peerState } from '../../../src/shared/cluster/member-state.ts';

/** Adds the fields that every node sends. A leader derives the members' states from their progress. */
export function completeStatus(status: mokv.v1.IStatusResponse = {}): mokv.v1.StatusResponse {
  const servers = (status.servers ?? []).map((server) => ({
    ...(status.role === 'leader' && { state: stateAtLeader(status, server) }),
    ...server,
  }));
  const { certificateExpiryMs: expiryMs } = status;
  return mokv.v1.StatusResponse.create({
    clusterVersionMax: clusterVersions.current,
    certificates: expiryMs ? [{ use: 'server', expiryMs }] : [],
    ...status,
    servers,
  });
}

function stateAtLeader(status: mokv.v1.IStatusResponse, { id }: mokv.v1.IRaftServer): MemberState {
  if (id === status.leaderId) return status.behind ? 'behind' : 'healthy';
  const peer = status.peers?.find((one) => one.id === id);
  if (peer === undefined) return 'unknown';
  return peerState({
    state: peer.state ?? '',
    lastContactMs: peer.lastContactMs ?? undefined,
    acceptsHeartbeats: !peer.withholdsVote,
    isCurrent: !peer.behind,
  });
}
