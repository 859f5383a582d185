import type { mokv } from '../../api/gen/messages.js';
import type { ClusterView } from '../../client/administration/cluster-view.ts';
import {
  isSilent,
  type MemberRecord,
  raftMember,
} from '../../client/administration/member-records.ts';
import { majorityOf } from '../../shared/majority.ts';
import { count } from '../output/format-quantity.ts';

const limits = {
  /** A leader that works is heard several times within this. */
  heardMs: 300,
} as const;

export function countVoters(servers: readonly mokv.v1.IRaftServer[]): number {
  return servers.filter((server) => server.voter).length;
}

/**
 * Counts the voters that are in contact with the leader, itself included; `status` is that of the
 * leader.
 */
export function countInContact(status: mokv.v1.StatusResponse): number {
  const voters = status.servers.filter((server) => server.voter);
  return voters.filter((server) => !isSilent(raftMember(status, server))).length;
}

export function isVoter({ raft }: Pick<MemberRecord, 'raft'>): boolean {
  return raft === 'leader' || raft === 'voter';
}

/** Whether the leader can reach a member or, without a leader, whether this client can. */
export function isInContact({ status, nodes }: ClusterView, member: MemberRecord): boolean {
  return status.role === 'leader' ? !isSilent(member) : nodes.has(member.id);
}

/** Whether the node that answers hears a leader, whose status this client does not get. */
export function isLeaderOutOfReach({ status }: ClusterView): boolean {
  const { role, leaderId, leaderContactMs } = status;
  return (
    role !== 'leader' && leaderId !== '' && (leaderContactMs ?? limits.heardMs) < limits.heardMs
  );
}

/** The members that answer the leader, but not this client. */
export function outOfReach({ status, nodes }: ClusterView): string[] {
  return status.peers
    .filter(
      ({ id, lastContactMs }) =>
        !nodes.has(id ?? '') && (lastContactMs ?? limits.heardMs) < limits.heardMs,
    )
    .map(({ id }) => id ?? '')
    .toSorted();
}

/** How many voters may fail, in words. If some are not in contact, how many more may. */
export function quorumText(voters: number, inContact = voters): string {
  const { needed, can_lose } = quorumRecord(voters);
  const all = count(voters, 'voter');
  if (inContact === voters) return `${all}, needs ${needed}, can lose ${can_lose}`;
  const more = Math.max(inContact - needed, 0);
  return `${inContact} of ${all} in contact, needs ${needed}, can lose ${more} more`;
}

/** The same numbers as JSON. */
export function quorumRecord(voters: number) {
  const needed = majorityOf(voters);
  return { voters, needed, can_lose: Math.max(voters - needed, 0) };
}
