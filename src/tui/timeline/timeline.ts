import { methodName } from '../../shared/events/cluster-event.ts';
import { type EventRow, isRoutine } from '../lists/events.ts';
import type { Election, Fact, LeaderLoss, TimelineEntry } from './entry.ts';
import { findOutages, type Outage } from './outages.ts';
import {
  isAboutReporter,
  lastContactMs,
  type Report,
  reporters,
  seriesKind,
  toReport,
} from './reports.ts';
import {
  absorb,
  addEntry,
  type Line,
  type Loss,
  limits,
  recent,
  type Timeline,
  withFact,
} from './timeline-builder.ts';

/**
 * Groups events into timeline entries, each event in exactly one, and returns the outages that need an entry of their
 * own. The events and entries are newest first.
 */
export function buildTimeline(
  events: readonly EventRow[],
  voters: readonly string[],
): { readonly entries: readonly TimelineEntry[]; readonly outages: readonly Outage[] } {
  const reports = events.map(toReport).reverse();
  const outages = findOutages(reports, voters);
  const timeline: Timeline = {
    lines: new Set(),
    latest: new Map(),
    absent: new Map(),
    brokenLinks: new Set(),
    failovers: outages.filter(isFailover),
    index: 1,
  };
  for (const event of reports) lineFor(timeline, event).events.push(event);
  for (const line of timeline.lines) line.events.reverse().sort(newestFirst);
  const entries = [...timeline.lines].reverse().sort(newestFirst);
  return { entries, outages: outages.filter((one) => !isFailover(one)) };
}

function isFailover({ fromMs, toMs = Number.POSITIVE_INFINITY, onset, term }: Outage): boolean {
  if (onset === 'started' && term) return false;
  return toMs - fromMs < (onset === 'exact' && term ? limits.failoverMs : limits.reconnectMs);
}

function lineFor(timeline: Timeline, event: Report): Line {
  if ('term' in event) {
    const { term } = event;
    if (timeline.leader !== undefined && term < timeline.leader.term) return timeline.leader.line;
    return event.code === 'leader-elected'
      ? onLeaderFound(timeline, event, event.leader, term)
      : onLeaderLost(timeline, event, term);
  }
  switch (event.code) {
    case 'started':
      return nodeStarted(timeline, event, event.node);
    case 'voting-enabled':
      return timeline.latest.get(`start ${event.node}`) ?? mergeRepeat(timeline, event);
    case 'stopping':
    case 'gossip-failed':
    case 'gossip-left':
      return nodeDown(timeline, event, event.node);
    case 'gossip-joined':
      return nodeUp(timeline, event, event.node);
    case 'members-listed':
    case 'member-added':
    case 'member-changed':
    case 'member-moved':
    case 'member-removed':
      return memberLine(timeline, event);
    case 'drained':
    case 'undrained':
      return addEntry(timeline, event, { type: 'event', event }, `drain ${event.node}`);
    case 'transferred':
      return recent(timeline, event, 'leader') ?? mergeRepeat(timeline, event);
    case 'admin':
      return mergeAdmin(timeline, event) ?? mergeRepeat(timeline, event);
    case 'alarm-raised':
    case 'alarm-cleared':
      return alarmChanged(timeline, event);
    default:
      return mergeRepeat(timeline, event);
  }
}

function onLeaderLost(timeline: Timeline, event: Report, term: number): Line {
  const { leader } = timeline;
  const [node = ''] = event.seenBy;
  const removal = removalOf(timeline, node);
  if (removal !== undefined && event.seenBy.length === 1) return removal;
  // If a former leader steps down only after its successor was elected, it was unreachable during the election and has
  // just reconnected. Show the event as that node coming back.
  const isLate = term === leader?.term && node !== leader.id;
  if (event.type === 'step-down' && isLate) return nodeUp(timeline, event, node);
  const isStepDown = event.type === 'step-down';
  const { line, fact } = ongoingLoss(timeline, event) ?? {};
  const isNews = !fact || !(fact.stepDown || event.type === 'election');
  const nodes = isNews ? reporters([...(line?.events ?? []), event]) : fact.nodes;
  const stepDown = isStepDown ? event : fact?.stepDown;
  const loss: LeaderLoss = { type: 'leaderLost', nodes, leader: leader?.id, stepDown };
  timeline.leaderLoss = {
    line: line ? withFact(line, loss) : addEntry(timeline, event, loss),
    fact: loss,
  };
  return timeline.leaderLoss.line;
}

/** A loss of the leader is a separate one if the node still received heartbeats long after others lost contact. */
function ongoingLoss({ leaderLoss }: Timeline, event: Report): Loss | undefined {
  if (leaderLoss === undefined) return undefined;
  const isSame =
    event.type === 'election' ||
    leaderLoss.fact.stepDown !== undefined ||
    lastContactMs(event) - leaderLoss.line.timeMs <= limits.stepMs;
  return isSame ? leaderLoss : undefined;
}

function onLeaderFound(timeline: Timeline, event: Report, id: string, term: number): Line {
  const { leader, leaderLoss: loss } = timeline;
  if (term === leader?.term) {
    if (!loss?.line.events[0]?.seenBy.some((node) => event.seenBy.includes(node)))
      return leader.line;
    timeline.leaderLoss = undefined;
    const durationMs = waitMs(event, loss.line.events);
    if (durationMs < limits.reconnectMs) return absorb(timeline, leader.line, loss.line);
    return withFact(loss.line, { ...loss.fact, durationMs });
  }
  // Only the winner reports a cause.
  const atMs = event.cause === undefined ? undefined : event.timeMs;
  const election: Election = { type: 'elected', leader: id, atMs };
  const line =
    loss === undefined
      ? addEntry(timeline, event, election)
      : (onTransfer(timeline, event, loss.line, id) ??
        onElected(timeline, event, loss, {
          ...election,
          wait: electionWait(timeline, event, loss, term),
        }));
  timeline.leaderLoss = undefined;
  timeline.absent.delete(id);
  timeline.leader = { id, term, line };
  timeline.latest.set('leader', line);
  return line;
}

function onTransfer(timeline: Timeline, event: Report, loss: Line, to: string): Line | undefined {
  const campaigns = loss.events.filter((one) => one.code === 'campaigning');
  const from = campaigns.findLast(({ node }) => node === to)?.handover_from;
  if (from === undefined) return undefined;
  const stop = timeline.absent.has(from) ? recent(timeline, event, `stop ${from}`) : undefined;
  if (stop === undefined) return withFact(loss, { type: 'transferred', from, to });
  return withFact(absorb(timeline, stop, loss), { type: 'stopped', node: from, successor: to });
}

function onElected(
  timeline: Timeline,
  event: Report,
  { line, fact }: Loss,
  election: Election,
): Line {
  const before = timeline.leader?.id;
  if (event.timeMs - line.timeMs > limits.stepMs) {
    // After a long outage, give the election a separate entry, so that the newest-first timeline shows it above the
    // events that occurred during the outage.
    line.fact = { ...fact, isSucceeded: true };
    return addEntry(timeline, event, election);
  }
  if (fact.stepDown) return withFact(line, { ...election, stepDown: fact.stepDown });
  const wasSilent = line.events.some((one) => one.code === 'campaigning' && !one.handover_from);
  if (!wasSilent || !before || before === election.leader || !isUnreported(timeline, before)) {
    line.timeMs = event.timeMs;
    return withFact(line, election);
  }
  timeline.absent.set(before, line);
  return withFact(line, { ...election, unreachable: before });
}

/** Without the winner's report, the cluster's outage is unknown, but a follower's own wait is not. */
function electionWait(
  { failovers }: Timeline,
  event: Report,
  { line }: Loss,
  term: number,
): Election['wait'] {
  const failover = failovers.find((one) => one.term === term && one.onset === 'exact');
  if (failover?.toMs) return { ms: failover.toMs - failover.fromMs };
  const [node = ''] = event.seenBy;
  const losses = line.events.filter(({ seenBy }) => seenBy.includes(node));
  if (event.cause !== undefined || losses.length === 0) return undefined;
  return { ms: waitMs(event, losses), node };
}

function waitMs(found: Report, losses: readonly Report[]): number {
  return found.timeMs - Math.min(...losses.map(lastContactMs));
}

/** Whether the timeline has not yet reported the former leader as down or restarted. */
function isUnreported({ absent, latest, leader }: Timeline, node: string): boolean {
  return (
    !absent.has(node) && (latest.get(`start ${node}`)?.timeMs ?? 0) <= (leader?.line.timeMs ?? 0)
  );
}

function nodeStarted(timeline: Timeline, event: Report, node: string): Line {
  const topic = `start ${node}`;
  const wasAbsent = timeline.absent.delete(node);
  const stop = wasAbsent ? recent(timeline, event, `stop ${node}`) : undefined;
  if (stop?.fact.type === 'stopped') {
    timeline.latest.set(topic, stop);
    return withFact(stop, { ...stop.fact, type: 'restarted' });
  }
  if (wasAbsent || timeline.latest.has(topic)) {
    // After a removal, the name may belong to a replacement.
    const isAgain = removalOf(timeline, node) === undefined;
    return addEntry(timeline, event, { type: 'started', nodes: [node], isAgain }, topic);
  }
  const line = recent(timeline, event, 'start', limits.settleMs);
  const starts = [...(line?.events ?? []), event].filter(({ code }) => code === 'started');
  const fact = { type: 'started', nodes: reporters(starts) } as const;
  const own = line ? withFact(line, fact) : addEntry(timeline, event, fact, 'start');
  timeline.latest.set(topic, own);
  return own;
}

function nodeDown(timeline: Timeline, event: Report, node: string): Line {
  const { type, timeMs } = event;
  const absence = timeline.absent.get(node);
  // A much later report is a second failure, which does not show that the node was down at the first.
  const windowMs = isOneSided(absence) ? limits.stepMs : limits.settleMs;
  const isReported = type !== 'stop' && timeMs - (absence?.timeMs ?? 0) < windowMs;
  if (type === 'member-failed')
    for (const reporter of event.seenBy) timeline.brokenLinks.add(`${reporter} ${node}`);
  const fact: Fact = type === 'stop' ? { type: 'stopped', node } : { type: 'event', event };
  const known = removalOf(timeline, node) ?? (isReported ? absence : undefined);
  const line = known ?? addEntry(timeline, event, fact, `${type} ${node}`);
  timeline.absent.set(node, line);
  if ((line.events[0] ?? event).type !== 'member-failed') return line;
  return withFact(line, { type: 'unreachable', node, from: reporters([...line.events, event]) });
}

function isOneSided(absence: Line | undefined): boolean {
  return absence?.fact.type === 'unreachable' && absence.fact.from.length === 1;
}

/**
 * Returns the timeline entry for a node's removal, if any. A removed node normally loses contact with the leader and
 * shuts down, so callers merge those two events into the removal entry.
 */
function removalOf(timeline: Timeline, node: string): Line | undefined {
  const line = timeline.latest.get(`member ${node}`);
  return line?.fact.type === 'removed' ? line : undefined;
}

function nodeUp(timeline: Timeline, event: Report, node: string): Line {
  const topic = `back ${node}`;
  const from = event.seenBy.filter((id) => timeline.brokenLinks.delete(`${id} ${node}`)).sort();
  const absence = timeline.absent.get(node);
  timeline.absent.delete(node);
  if (absence && !isOneSided(absence))
    return addEntry(timeline, event, { type: 'reachable', node, from: [] }, topic);
  const fact: Fact = from.length > 0 ? { type: 'reachable', node, from } : { type: 'event', event };
  return (
    recent(timeline, event, topic) ??
    recent(timeline, event, `start ${node}`, limits.settleMs) ??
    // A starting node reports every other node as newly joined, so merge those events into its startup entry.
    recent(timeline, event, `start ${event.seenBy[0]}`, limits.settleMs) ??
    addEntry(timeline, event, fact, topic)
  );
}

function memberLine(timeline: Timeline, event: Extract<Report, { code: `member${string}` }>): Line {
  const { code, seenBy, index } = event;
  // A node that is catching up reports old configuration changes as it replays them. Merge them into its startup entry.
  const start = timeline.latest.get(`start ${seenBy[0]}`);
  const isPast =
    index < timeline.index || index === 1 || (index === timeline.index && seenBy.length === 1);
  if (isPast && start !== undefined) return start;
  timeline.index = Math.max(timeline.index, index);
  // For its first configuration change after startup, a node reports the full member list instead of the difference.
  if (code === 'members-listed')
    return addEntry(timeline, event, { type: 'event', event }, 'members');
  const { node } = event;
  const topic = `member ${node}`;
  if (code === 'member-removed') return addEntry(timeline, event, { type: 'removed', node }, topic);
  const role = 'role' in event ? event.role : '';
  const joining = role === 'voter' && recent(timeline, event, `join ${node}`);
  if (joining) return withFact(joining, { type: 'joined', node, role });
  if (code !== 'member-added') return addEntry(timeline, event, { type: 'event', event }, topic);
  const line = addEntry(timeline, event, { type: 'joined', node, role }, topic);
  timeline.latest.set(`join ${node}`, line);
  return line;
}

/** Merges an admin event into the entry that describes its effect, and adds the requesting user. */
function mergeAdmin(
  timeline: Timeline,
  event: Extract<Report, { code: 'admin' }>,
): Line | undefined {
  const { outcome, actor, origin, object, seenBy } = event;
  // A call rejected with NOT_LEADER needs no entry of its own: the client retries on the leader, which records the call
  // again.
  if (outcome === 'NOT_LEADER') return timeline.leader?.line;
  if (outcome !== 'OK') return undefined;
  const method = methodName(event);
  let line: Line | undefined;
  if (method === 'TransferLeadership') line = recent(timeline, event, 'leader');
  if (method === 'Drain') line = recent(timeline, event, `drain ${seenBy[0]}`);
  if (method.endsWith('Member')) line = memberChanged(timeline, event, method, object.member);
  if (line === undefined || origin === undefined) return line;
  if (line.requester !== undefined) return undefined;
  line.requester = actor;
  return line;
}

function memberChanged(
  timeline: Timeline,
  event: Report,
  method: string,
  node = '',
): Line | undefined {
  const list = recent(timeline, event, 'members');
  const line = recent(timeline, event, `member ${node}`) ?? list;
  if (line === undefined) return undefined;
  timeline.latest.delete('members');
  timeline.latest.set(`member ${node}`, line);
  if (method === 'RemoveMember') {
    line.requester = undefined;
    line.fact = { type: 'removed', node };
  }
  if (method !== 'AddMember') return line;
  if (list !== undefined && list !== line) absorb(timeline, line, list);
  const start = recent(timeline, event, `start ${node}`, limits.settleMs);
  // If the node started together with the leader, show its join as part of cluster startup.
  if (start !== undefined && start === timeline.latest.get(`start ${timeline.leader?.id}`))
    return absorb(timeline, start, line);
  const [first] = line.events;
  const isJoin = first?.code === 'member-changed' && line.requester === undefined;
  return isJoin ? withFact(line, { type: 'joined', node, role: first.role }) : line;
}

function alarmChanged(timeline: Timeline, event: Extract<Report, { kind: string }>): Line {
  const { code, kind, subject = '' } = event;
  const topic = `alarm ${reporters([event])} ${kind} ${subject}`;
  if (code === 'alarm-raised') return addEntry(timeline, event, { type: 'alarm', event }, topic);
  const line = timeline.latest.get(topic);
  timeline.latest.delete(topic);
  if (line?.fact.type !== 'alarm') return addEntry(timeline, event, { type: 'alarm', event });
  return withFact(line, { ...line.fact, clearedAfterMs: event.timeMs - line.timeMs });
}

/**
 * Collapses repeated events into one entry with a count and the latest event's text. The entry moves up to the latest
 * event's time, unless it is routine and would bury more important ones.
 */
function mergeRepeat(timeline: Timeline, event: Report): Line {
  const { type, text, cause } = event;
  const kind = seriesKind(event);
  const same = kind
    ? [kind, 'user' in event && event.user]
    : [type, text, cause, isAboutReporter(event) && reporters([event])];
  const topic = `series ${JSON.stringify(same)}`;
  const line = recent(timeline, event, topic, limits.repeatMs);
  const fact = { type: 'series', event, count: (line?.events.length ?? 0) + 1 } as const;
  if (line === undefined) return addEntry(timeline, event, fact, topic);
  if (!isRoutine(event)) line.timeMs = event.timeMs;
  return withFact(line, fact);
}

function newestFirst(left: { timeMs: number }, right: { timeMs: number }): number {
  return right.timeMs - left.timeMs;
}
