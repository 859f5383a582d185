import type { mokv } from '../../api/gen/messages.js';
import { alarmFindings, findings } from '../../client/administration/cluster-findings.ts';
import type { ClusterView } from '../../client/administration/cluster-view.ts';
import { type MemberRecord, memberRecords } from '../../client/administration/member-records.ts';
import {
  canVote,
  isLeaderOutOfReach,
  isVoter,
  quorumRecord,
} from '../../client/administration/quorum.ts';
import { type Answer, type NodeAnswers, nodeRowOf } from '../lists/nodes.ts';
import { isPeer, peerRowOf } from '../lists/peers.ts';
import type { ClusterState, Quorum } from '../state/model.ts';

type Status = mokv.v1.StatusResponse;

/** The last answers of all polls. */
export interface PollResults {
  /** The status of the node that the client reached last. */
  readonly first: Answer<Status>;
  /** The status of a leader that only that node reaches. */
  readonly leader?: Answer<Status> | undefined;
  readonly nodes: ReadonlyMap<string, NodeAnswers>;
  readonly pool: Answer<mokv.v1.MembersResponse> | undefined;
}

/** Combines the answers, which arrived at different moments. */
export function clusterStateOf(results: PollResults, nowMs: number): ClusterState {
  const view = viewOf(results, nowMs);
  const { status } = view;
  const leader = status.role === 'leader' ? status : undefined;
  const members = memberRecords(view).toSorted(byName);
  return {
    atMs: nowMs,
    connectedId: results.first.value.nodeId,
    leaderId: status.leaderId === '' ? undefined : status.leaderId,
    term: Math.max(status.term, results.first.value.term),
    electionTimeoutMs: status.electionTimeoutMs,
    commitIndex: status.commitIndex,
    revision: status.revision,
    keys: status.keys,
    quorum: quorumOf(view, members),
    alarms: alarmsOf(view),
    nodes: members.map((member) => nodeRowOf(member, view, results.nodes.get(member.id))),
    peers: leader === undefined ? [] : members.filter(isPeer).map((one) => peerRowOf(one, leader)),
    heard: {
      statusAtMs: results.first.atMs,
      leaderAtMs: leader === undefined ? undefined : receivedAtMs(results, leader),
      poolAtMs: results.pool?.atMs,
    },
  };
}

/** Sorts n2 before n10. */
function byName(left: MemberRecord, right: MemberRecord): number {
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

/** The header has room for one, so a cause that a node has named comes before its effects. */
function alarmsOf(view: ClusterView): string[] {
  const all = [...alarmFindings(view), ...findings(view)];
  return [...new Set(all.filter(({ severity }) => severity !== 'notice').map(({ what }) => what))];
}

function quorumOf(view: ClusterView, members: readonly MemberRecord[]): Quorum {
  const all = members.filter(isVoter);
  const { voters, needed } = quorumRecord(all.length);
  const voting = all.filter((voter) => canVote(view, voter));
  const current = voting.filter(({ behind }) => !behind).length;
  // A leader steps down without a quorum, and voters that are behind still make one.
  const hasQuorum = isLeaderOutOfReach(view) || voting.length >= needed;
  const healthy = hasQuorum ? Math.max(current, needed) : current;
  return { voters, healthy, needed, canLose: healthy - needed };
}
