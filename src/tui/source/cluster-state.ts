import type { mokv } from '../../api/gen/messages.js';
import { alarmFindings, findings } from '../../client/administration/cluster-findings.ts';
import type { ClusterView } from '../../client/administration/cluster-view.ts';
import {
  isSilent,
  memberRecords,
  type ReportedMember,
} from '../../client/administration/member-records.ts';
import {
  canVote,
  isLeaderOutOfReach,
  isVoter,
  outOfReach,
  quorumRecord,
} from '../../client/administration/quorum.ts';
import { entriesText, formatRtt, formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { EventRow } from '../lists/events.ts';
import { type Answer, type Condition, type NodeAnswers, nodeRowOf } from '../lists/nodes.ts';
import { isPeer, peerRowOf } from '../lists/peers.ts';
import type { ClusterState, Parts, Quorum } from '../state/model.ts';

const limits = {
  /** An event loop is busy if it was so late in most of the last seconds. */
  busyMs: 100,
  busySeconds: 5,
  /** A round trip within one region is shorter. */
  farMs: 50,
} as const;

type Status = mokv.v1.StatusResponse;

/** The last answers of all polls. */
export interface PollResults {
  /** The status of the node that the client reached last. */
  readonly first: Answer<Status>;
  /** The status of a leader that only that node reaches. */
  readonly leader?: Answer<Status> | undefined;
  readonly nodes: ReadonlyMap<string, NodeAnswers>;
  readonly pool: Answer<mokv.v1.MembersResponse> | undefined;
  /** No node has answered the last poll, so `first` and `leader` are of the past. */
  readonly isStale?: boolean;
  readonly events?: readonly EventRow[] | undefined;
  readonly load?: Parts['load'] | undefined;
}

/** Combines the answers, which arrived at different moments. */
export function clusterStateOf(results: PollResults, nowMs: number): ClusterState {
  const view = viewOf(results, nowMs);
  const { status } = view;
  const leader = status.role === 'leader' ? status : undefined;
  const { leaderContactMs } = results.first.value;
  const members = memberRecords(view).toSorted(byName);
  return {
    atMs: nowMs,
    clusterId: status.clusterId,
    connectedId: results.first.value.nodeId,
    leaderId: status.leaderId === '' ? undefined : status.leaderId,
    term: Math.max(status.term, results.first.value.term),
    electionTimeoutMs: status.electionTimeoutMs,
    commitIndex: status.commitIndex,
    revision: status.revision,
    keys: status.keys,
    quorum: quorumOf(view, members),
    alarms: alarmsOf(view),
    nodes: members.map((member) => ({
      ...nodeRowOf(member, view, results.nodes.get(member.id)),
      condition: conditionOf(member, view, results),
    })),
    peers: leader === undefined ? [] : members.filter(isPeer).map((one) => peerRowOf(one, leader)),
    heard: {
      statusAtMs: results.first.atMs,
      leaderAtMs: leader === undefined ? undefined : receivedAtMs(results, leader),
      poolAtMs: results.pool?.atMs,
    },
    leaderContactAtMs:
      typeof leaderContactMs === 'number' ? results.first.atMs - leaderContactMs : undefined,
  };
}

/** Sorts n2 before n10. */
function byName(left: ReportedMember, right: ReportedMember): number {
  return left.id.localeCompare(right.id, 'en', { numeric: true });
}

/**
 * Uses the status of the leader when there is one, because only the leader knows the progress of
 * the others.
 */
function viewOf({ first, leader, nodes, pool }: PollResults, nowMs: number): ClusterView {
  const answering = [...nodes.values()].flatMap(({ last, attempt }) =>
    last !== undefined && attempt.type === 'answered' ? [last.value] : [],
  );
  const forwarded = leader === undefined ? [] : [leader.value];
  const leaders = [first.value, ...answering, ...forwarded].filter(({ role }) => role === 'leader');
  const newest = leaders.toSorted((left, right) => right.term - left.term)[0];
  const status = newest ?? first.value;
  return {
    status,
    pool: pool?.value,
    nodes: new Map([status, first.value, ...answering].map((one) => [one.nodeId, one])),
    now: nowMs,
  };
}

function receivedAtMs({ first, leader, nodes }: PollResults, status: Status): number {
  const answers = [leader, nodes.get(status.nodeId)?.last];
  return (answers.find((answer) => answer?.value === status) ?? first).atMs;
}

function conditionOf(member: ReportedMember, view: ClusterView, results: PollResults): Condition {
  const { id, raft, contact_ms } = member;
  const { last, attempt } = results.nodes.get(id) ?? {};
  const hasFailed = attempt?.type === 'failed';
  const isMissed = hasFailed || isSilent(member) || member.gossip === 'failed';
  if (isMissed && (results.isStale || !isHeard(member, view))) {
    const byLeaderMs = contact_ms === null ? 0 : receivedAtMs(results, view.status) - contact_ms;
    return { type: 'lost', heardAtMs: Math.max(last?.atMs ?? 0, byLeaderMs) || undefined };
  }
  const trouble = hasFailed
    ? (member.problem ?? 'does not answer here')
    : troubleOf(member, view, results);
  if (trouble !== undefined) return { type: 'trouble', remark: trouble };
  if (raft !== 'leader') return { type: 'well', remark: distanceOf(member, view, results) ?? '' };
  // Other nodes may have learned of the election much later than its winner.
  const won = results.events?.find(
    ({ fields, seenBy }) =>
      fields?.leader === id && fields.term === `${view.status.term}` && seenBy.includes(id),
  );
  return { type: 'well', remark: won ? `leads since ${formatTimeOfDay(won.timeMs)}` : '' };
}

function isHeard({ id, raft }: ReportedMember, view: ClusterView): boolean {
  if (view.nodes.has(id)) return true;
  return raft === 'leader' ? isLeaderOutOfReach(view) : outOfReach(view).includes(id);
}

/** Causes come before their effects. */
function troubleOf(
  member: ReportedMember,
  view: ClusterView,
  results: PollResults,
): string | undefined {
  const { id, raft, lag, behind, problem } = member;
  const own = view.nodes.get(id);
  const alarms = [
    ...(own?.alarms ?? []).filter(
      ({ kind }) => kind !== 'behind' && kind !== 'entries-not-delivered',
    ),
    ...view.status.alarms.filter(({ subject }) => subject === id),
  ];
  const alarm = alarms.find(({ severity }) => severity === 'critical') ?? alarms[0];
  if (alarm?.message) return alarm.message;
  if (isSilent(member)) return 'does not answer the leader';
  if (raft !== null && own?.leaderId === '') return 'knows no leader';
  if (view.status.peers.some((peer) => peer.id === id && peer.state === 'snapshot'))
    return 'receives a snapshot';
  const delaysMs = (results.load?.get(id)?.slice(-limits.busySeconds) ?? [])
    .map(({ loopDelayUs }) => loopDelayUs / 1000)
    .filter((ms) => ms >= limits.busyMs);
  if (delaysMs.length > limits.busySeconds / 2)
    return `busy: its event loop is ${formatRtt(Math.max(...delaysMs))} late`;
  if (!behind || own?.blank) return problem ?? (own?.ready === false ? 'not ready' : undefined);
  const amount = lag ? `${entriesText(lag)} behind` : 'behind';
  return [amount, distanceOf(member, view, results)].filter(Boolean).join(', ');
}

/** Seen from a distant node all others are far away, so this client has to agree. */
function distanceOf(
  { id, rtt_ms }: ReportedMember,
  { pool }: ClusterView,
  { nodes }: PollResults,
): string | undefined {
  const attempt = nodes.get(id)?.attempt;
  const ownMs = attempt?.type === 'answered' ? (attempt.rttMs ?? 0) : 0;
  if (rtt_ms === null || Math.min(rtt_ms, ownMs) < limits.farMs) return undefined;
  return `far away: ${formatRtt(rtt_ms)} from ${pool?.nodeId}`;
}

/** The header has room for one, so a cause that a node has named comes before its effects. */
function alarmsOf(view: ClusterView): string[] {
  const all = [...alarmFindings(view), ...findings(view)];
  return [...new Set(all.filter(({ severity }) => severity !== 'notice').map(({ what }) => what))];
}

function quorumOf(view: ClusterView, members: readonly ReportedMember[]): Quorum {
  const all = members.filter(isVoter);
  const { voters, needed } = quorumRecord(all.length);
  const voting = all.filter((voter) => canVote(view, voter));
  const current = voting.filter(({ behind }) => !behind).length;
  // A leader steps down without a quorum, and voters that are behind still make one.
  const hasQuorum = isLeaderOutOfReach(view) || voting.length >= needed;
  const healthy = hasQuorum ? Math.max(current, needed) : current;
  return { voters, healthy, needed, canLose: healthy - needed };
}
