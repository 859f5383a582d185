import type { mokv } from '../../api/gen/messages.js';
import { scaled } from '../../shared/cluster/election-timeout.ts';
import { majorityOf } from '../../shared/cluster/majority.ts';
import { count } from '../../shared/text/quantity.ts';
import type { ClusterView } from './cluster-view.ts';
import { isSilent, type ReportedMember, raftMember, withholdsVote } from './member-records.ts';

const limits = {
  /** A leader that works is heard several times within this. */
  heardMs: 300,
} as const;

export function countVoters(servers: readonly mokv.v1.IRaftServer[]): number {
  return servers.filter((server) => server.voter).length;
}

export interface Attendance {
  /** The voters that are in contact with the leader, itself included. */
  readonly inContact: number;
  /** Those of them that count for a quorum. */
  readonly voting: number;
  /** Those of them that are not behind. A quorum can rely only on these. */
  readonly current: number;
}

/** `status` must come from the leader. */
export function attendanceOf(status: mokv.v1.StatusResponse): Attendance {
  const inContact = status.servers
    .filter((server) => server.voter)
    .map((server) => raftMember(status, server))
    .filter((voter) => !isSilent(voter));
  const voting = inContact.filter(({ id }) => !withholdsVote({ status }, id));
  return {
    inContact: inContact.length,
    voting: voting.length,
    current: voting.filter(({ behind }) => !behind).length,
  };
}

export function isVoter({ raft }: Pick<ReportedMember, 'raft'>): boolean {
  return raft === 'leader' || raft === 'voter';
}

/** Whether the leader can reach a member or, without a leader, whether this client can. */
export function isInContact({ status, nodes }: ClusterView, member: ReportedMember): boolean {
  return status.role === 'leader' ? !isSilent(member) : nodes.has(member.id);
}

/** Whether a member counts for a quorum at present. */
export function canVote(view: ClusterView, member: ReportedMember): boolean {
  return isVoter(member) && isInContact(view, member) && !withholdsVote(view, member.id);
}

/** Whether the node that answers hears a leader, whose status this client does not get. */
export function isLeaderOutOfReach({ status }: ClusterView): boolean {
  const { role, leaderId, leaderContactMs } = status;
  return role !== 'leader' && leaderId !== '' && isHeard(status, leaderContactMs);
}

/** The members that answer the leader, but not this client. */
export function outOfReach({ status, nodes }: ClusterView): string[] {
  return status.peers
    .filter(({ id, lastContactMs }) => !nodes.has(id ?? '') && isHeard(status, lastContactMs))
    .map(({ id }) => id ?? '')
    .toSorted();
}

function isHeard(status: mokv.v1.StatusResponse, contactMs: number | null | undefined): boolean {
  return (contactMs ?? Number.POSITIVE_INFINITY) < scaled(limits.heardMs, status);
}

/** How many voters may fail, in words. If some do not count at present, how many more may. */
export function quorumText(
  voters: number,
  attendance: Attendance = { inContact: voters, voting: voters, current: voters },
): string {
  const { needed, can_lose } = quorumRecord(voters);
  const all = count(voters, 'voter');
  const { current } = attendance;
  if (current === voters) return `${all}, needs ${needed}, can lose ${can_lose}`;
  const more = Math.max(current - needed, 0);
  return `${attendanceText(voters, attendance)}, needs ${needed}, can lose ${more} more`;
}

/** How many voters a quorum can rely on, in the word for what the others lack. */
export function attendanceText(voters: number, { inContact, voting, current }: Attendance): string {
  const state = current < voting ? 'current' : voting < inContact ? 'can vote' : 'in contact';
  return `${current} of ${count(voters, 'voter')} ${state}`;
}

/** The numbers of `quorumText`, for JSON. */
export function quorumRecord(voters: number) {
  const needed = majorityOf(voters);
  return { voters, needed, can_lose: Math.max(voters - needed, 0) };
}
