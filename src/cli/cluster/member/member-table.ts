import type { ClusterView } from '../../../client/administration/cluster-view.ts';
import {
  isSilent,
  type MemberRecord,
  memberRecords,
} from '../../../client/administration/member-records.ts';
import { attendanceOf, countVoters, quorumText } from '../../../client/administration/quorum.ts';
import { formatContact, formatDays, formatRtt } from '../../../shared/text/quantity.ts';

export const memberColumns = [
  'NODE',
  'RAFT',
  'GOSSIP',
  'ADDR',
  'MATCH',
  'LAG',
  'CONTACT',
  'RTT',
  'VERSION',
  'CERT',
  '',
] as const;

/**
 * The cells of a row. The leader has a star; a node outside of the configuration has brackets.
 * `now` is in Unix milliseconds.
 */
export function memberCells(member: MemberRecord, now: number): string[] {
  const { raft, match_index, lag, rtt_ms, certificate_expiry_ms, problem } = member;
  return [
    nameText(member),
    raft ?? '-',
    member.gossip ?? '-',
    member.addr ?? '-',
    `${match_index ?? '-'}`,
    `${lag ?? '-'}`,
    contactText(member),
    rtt_ms === null ? '-' : formatRtt(rtt_ms),
    member.version ?? '-',
    certificate_expiry_ms === null ? '-' : formatDays(certificate_expiry_ms - now),
    problem === null ? '' : `! ${problem}`,
  ];
}

function nameText({ id, raft }: MemberRecord): string {
  if (raft === null) return `(${id})`;
  return raft === 'leader' ? `${id}*` : id;
}

function contactText({ raft, match_index, contact_ms }: MemberRecord): string {
  if (contact_ms !== null) return formatContact(contact_ms);
  return raft === 'leader' || match_index === null ? '-' : 'never';
}

/** The line below the table. */
export function membersFooter(view: ClusterView): string {
  const hasProblem = memberRecords(view).some(({ problem }) => problem !== null);
  return `${membersSummary(view)}${hasProblem ? '; next: mokv doctor' : ''}`;
}

export function membersSummary(view: ClusterView): string {
  const { status } = view;
  const members = memberRecords(view);
  const silent = members.filter(isSilent).map(({ id }) => id);
  return [
    quorumText(countVoters(status.servers), attendanceOf(status)),
    ...(status.leaderId === '' ? ['there is no leader'] : []),
    ...(silent.length === 0 ? [] : [`without contact: ${silent.join(', ')}`]),
  ].join('; ');
}
