import type { Assessment } from '../../../client/health/assess.ts';
import type { MemberRecord } from '../../../client/health/members.ts';
import { toleranceText } from '../../../client/health/quorum.ts';
import { formatDays, formatRtt, formatShortDuration } from '../../../shared/text/quantity.ts';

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
 * Returns a member's table row. The leader is marked with *, and nodes outside the configuration are in parentheses.
 */
export function memberCells(member: MemberRecord, { now, status }: Assessment): string[] {
  const { raft, match_index, lag, rtt_ms, certificate_expiry_ms, problem } = member;
  return [
    nameText(member),
    raft ?? '-',
    member.gossip ?? '-',
    member.addr ?? '-',
    `${match_index ?? '-'}`,
    `${lag ?? '-'}`,
    contactText(member, status),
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

function contactText({ id, contact_ms }: MemberRecord, { peers }: Assessment['status']): string {
  if (contact_ms !== null) return formatShortDuration(contact_ms);
  return peers.some((peer) => peer.id === id) ? 'never' : '-';
}

/** Returns the summary line printed below the table. */
export function membersFooter(assessment: Assessment): string {
  const { status, members } = assessment;
  const unreachable = members.flatMap(({ id, state }) =>
    state === 'unreachable' || state === 'partitioned' ? id : [],
  );
  return [
    toleranceText(assessment),
    ...(status.leaderId === '' ? ['there is no leader'] : []),
    ...(unreachable.length === 0 ? [] : [`unreachable: ${unreachable.join(', ')}`]),
    ...(members.some(({ problem }) => problem !== null) ? ['next: mokv doctor'] : []),
  ].join('; ');
}
