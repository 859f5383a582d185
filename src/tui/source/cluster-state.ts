import type { mokv } from '../../api/gen/messages.js';
import {
  type NodeResponses,
  type Responses,
  toClusterView,
} from '../../client/administration/cluster-probe.ts';
import { type Assessment, assess, causeOf } from '../../client/health/assess.ts';
import { type ClusterView, memberStatuses } from '../../client/health/cluster-view.ts';
import type { MemberRecord } from '../../client/health/members.ts';
import { isToleranceKnown, promotionNotes } from '../../client/health/quorum.ts';
import { isStaleNodeError } from '../../shared/cluster/leader-errors.ts';
import { entriesText, formatRtt, formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { EventRow } from '../lists/events.ts';
import { type Condition, toNodeRow } from '../lists/nodes.ts';
import { isPeer, toPeerRow } from '../lists/peers.ts';
import type { ClusterState, Parts } from '../state/model.ts';

const limits = {
  /** A node is busy if its event loop delay reached this threshold in most of the last `busySeconds` seconds. */
  busyMs: 100,
  busySeconds: 5,
  /** Round-trip time at which a node counts as remote. Round trips within a region are shorter. */
  farMs: 50,
  /** A smaller difference between two machines' clocks may be the delay of the response. */
  skewMs: 1000,
} as const;

type Status = mokv.v1.StatusResponse;

export interface PollResults extends Responses {
  /** True if no node responded to the last poll, in which case `first` and `leader` are stale. */
  readonly isStale?: boolean;
  readonly events?: readonly EventRow[] | undefined;
  readonly load?: Parts['load'] | undefined;
}

/** Builds the cluster state from responses that arrived at different times. */
export function buildClusterState(results: PollResults, nowMs: number, stepMs = 0): ClusterState {
  const view = assess(toClusterView(results, { nowMs, stepMs }));
  const { status, quorum } = view;
  const leader = status.role === 'leader' ? status : undefined;
  const { leaderContactMs } = results.first.value;
  const members = view.members.toSorted(byName);
  const isKnown = isToleranceKnown(view);
  // Without a leader, another member may know of more commits than the connected node.
  const others = memberStatuses(view).filter(([, one]) => one.clusterId === status.clusterId);
  const commitIndex =
    leader?.commitIndex ??
    Math.max(status.commitIndex, ...others.map(([, one]) => one.commitIndex));
  const offsetMs = status.wallClockMs && status.wallClockMs - receivedAtMs(results, status);
  return {
    atMs: nowMs,
    ...(offsetMs && Math.abs(offsetMs - stepMs) > limits.skewMs && { clockOffsetMs: offsetMs }),
    clusterId: status.clusterId,
    connectedId: results.first.value.nodeId,
    leaderId: status.leaderId === '' ? undefined : status.leaderId,
    term: Math.max(status.term, results.first.value.term),
    electionTimeoutMs: status.electionTimeoutMs,
    commitIndex,
    revision: status.revision,
    keys: status.keys,
    quorum: {
      voters: quorum.voters,
      // If there is a leader that this client cannot reach, assume that at least a quorum is healthy. Otherwise the
      // leader would have stepped down.
      healthy: isKnown ? quorum.healthy : Math.max(quorum.healthy, quorum.needed),
      needed: quorum.needed,
      canLose: isKnown ? quorum.failureTolerance : Math.max(quorum.failureTolerance, 0),
      isKnown,
    },
    alarms: view.problems.map(({ what }) => what),
    findings: view.findings,
    nodes: members.map((member) => ({
      ...toNodeRow(member, view, results.nodes.get(member.id), commitIndex),
      condition: conditionOf(member, view, results),
    })),
    peers: leader === undefined ? [] : members.filter(isPeer).map((one) => toPeerRow(one, leader)),
    heard: {
      statusAtMs: results.first.atMs,
      leaderAtMs: leader === undefined ? undefined : receivedAtMs(results, leader),
      poolAtMs: results.pool?.atMs,
    },
    leaderContactAtMs:
      typeof leaderContactMs === 'number' ? results.first.atMs - leaderContactMs : undefined,
  };
}

/** Compares node names in natural order, so that n2 sorts before n10. */
function byName(left: MemberRecord, right: MemberRecord): number {
  return left.id.localeCompare(right.id, 'en', { numeric: true });
}

function receivedAtMs({ first, leader, nodes }: PollResults, status: Status): number {
  const answers = [leader, nodes.get(status.nodeId)?.last];
  return (answers.find((answer) => answer?.value === status) ?? first).atMs;
}

function conditionOf(member: MemberRecord, view: Assessment, results: PollResults): Condition {
  const { id, state, contact_ms } = member;
  const { last, attempt } = results.nodes.get(id) ?? {};
  const hasFailed = attempt?.type === 'failed';
  const refusal = toRefusal(attempt);
  if (refusal) return refusal;
  const isGone = state === 'unreachable' || (state === 'unknown' && member.gossip === 'failed');
  if (isGone && member.raft === null)
    return { type: 'trouble', remark: 'not responding, and not a member' };
  if (isGone || (hasFailed && results.isStale)) {
    const byLeaderMs = contact_ms === null ? 0 : receivedAtMs(results, view.status) - contact_ms;
    return { type: 'lost', heardAtMs: Math.max(last?.atMs ?? 0, byLeaderMs) || undefined };
  }
  const trouble = describeProblem(member, view, results);
  if (trouble !== undefined) return { type: 'trouble', remark: trouble };
  if (hasFailed) return { type: 'trouble', remark: 'unreachable from here' };
  return { type: 'well', remark: describeHealthy(member, view, results) };
}

function toRefusal(attempt: NodeResponses['attempt'] | undefined): Condition | undefined {
  const error = attempt?.type === 'failed' ? attempt.error : undefined;
  if (error === undefined || !isStaleNodeError(error)) return undefined;
  return { type: 'refusing', remark: error.message, fix: error.hint ?? '' };
}

function describeHealthy(member: MemberRecord, view: Assessment, results: PollResults): string {
  const { id, raft } = member;
  if (member.awaits_promotion) return promotionNotes(view).join();
  if (raft !== 'leader') return describeDistance(member, view, results) ?? '';
  // Take the election time from the leader's own event, because other nodes may learn of the election much later.
  const won = results.events?.find(
    ({ fields, seenBy }) =>
      fields?.leader === id && fields.term === `${view.status.term}` && seenBy.includes(id),
  );
  return won ? `elected at ${formatTimeOfDay(won.timeMs)}` : '';
}

/**
 * Names a member's problem by the code of the finding that explains it. Adds the dashboard's own load and round-trip
 * measurements, which can explain lag.
 */
function describeProblem(
  member: MemberRecord,
  view: Assessment,
  results: PollResults,
): string | undefined {
  const { id, state, lag, problem } = member;
  const cause = causeOf(view, id);
  if (cause && cause.code !== 'behind') return cause.code;
  if (state === 'no-leader') return state;
  const delaysMs = (results.load?.get(id)?.slice(-limits.busySeconds) ?? [])
    .map(({ loopDelayUs }) => loopDelayUs / 1000)
    .filter((ms) => ms >= limits.busyMs);
  if (delaysMs.length > limits.busySeconds / 2)
    return `busy: event loop delay ${formatRtt(Math.max(...delaysMs))}`;
  if (state !== 'behind') return problem ?? undefined;
  const amount = lag ? `${entriesText(lag)} behind` : 'behind';
  return [amount, describeDistance(member, view, results)].filter(Boolean).join(', ');
}

/**
 * Returns a "high RTT" note for a distant member. The RTT must be high both from the node that supplied the gossip data
 * and from this client. The gossip RTT alone would flag every member if the node that measured it were itself distant.
 */
function describeDistance(
  { id, rtt_ms }: MemberRecord,
  { pool }: ClusterView,
  { nodes }: PollResults,
): string | undefined {
  const attempt = nodes.get(id)?.attempt;
  const ownMs = attempt?.type === 'answered' ? (attempt.rttMs ?? 0) : 0;
  if (rtt_ms === null || Math.min(rtt_ms, ownMs) < limits.farMs) return undefined;
  return `high RTT: ${formatRtt(rtt_ms)} from ${pool?.nodeId}`;
}
