import { type MemberState, peerState, type Voter } from '../../shared/cluster/member-state.ts';
import { type ServerId, votersOf } from './membership/configuration.ts';
import type { RaftStatus } from './status.ts';

/** Returns a member's health as seen by the leader. Must be called with the leader's Raft status. */
export function memberState({ leader, peers, isCurrent }: RaftStatus, id: ServerId): MemberState {
  if (id === leader?.id) return isCurrent ? 'healthy' : 'behind';
  const peer = peers.find((one) => one.id === id);
  return peer === undefined ? 'unknown' : peerState(peer);
}

/** Returns the leader's view of the voters, excluding `removed`. */
export function voterStates(status: RaftStatus, removed?: ServerId): Voter[] {
  return votersOf(status.configuration)
    .filter(({ id }) => id !== removed)
    .map(({ id }) => ({ id, state: memberState(status, id) }));
}
