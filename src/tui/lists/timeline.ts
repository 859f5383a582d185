import { methodName } from '../../shared/events/cluster-event.ts';
import { decodeEvent } from '../../shared/events/event-codec.ts';
import { formatEvent } from '../../shared/events/format-event.ts';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import { type EventRow, eventTone, formatSpan, isRoutine } from './events.ts';
import { findOutages, type Outage } from './outages.ts';
import type { Column } from './table.ts';
import { textColumn } from './table.ts';
import {
  absorb,
  addEntry,
  type Line,
  limits,
  type Report,
  recent,
  reporters,
  rewrite,
  type Timeline,
} from './timeline-builder.ts';

/** A timeline entry, which may summarize many events reported by different nodes. */
export interface TimelineEntry {
  /** The ID of the entry's first event, which stays the same as later events are merged into the entry. */
  readonly id: string;
  readonly timeMs: number;
  readonly text: string;
  readonly tone: Tone;
  /**
   * Set if `text` includes the time of a leader election: `alone` if the election is all that `text` reports, and
   * `included` if it also reports something else.
   */
  readonly electionTime?: Line['electionTime'];
  /** Newest first. */
  readonly events: readonly EventRow[];
}

export const timelineColumns: readonly Column<TimelineEntry>[] = [
  textColumn('TIME', 0, ({ timeMs }) => formatTimeOfDay(timeMs), {
    tone: () => 'dim',
    sortKey: ({ timeMs }) => timeMs,
  }),
  textColumn('EVENT', 0, ({ text }) => text, { flexible: { min: 30 }, tone: ({ tone }) => tone }),
];

/**
 * Groups events into timeline entries, each event in exactly one, and returns the outages that need an entry of their
 * own. The events and entries are newest first.
 */
export function buildTimeline(
  events: readonly EventRow[],
  voters: readonly string[],
): { readonly entries: readonly TimelineEntry[]; readonly outages: readonly Outage[] } {
  const outages = findOutages(events.toReversed(), voters);
  const timeline: Timeline = {
    lines: new Set(),
    latest: new Map(),
    absent: new Map(),
    brokenLinks: new Set(),
    failovers: outages.filter(isFailover),
    index: 1,
  };
  for (const row of events.toReversed()) {
    const event: Report = { ...(decodeEvent(row) ?? { code: 'unknown' }), ...row };
    lineFor(timeline, event).events.push(event);
  }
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
      return addEntry(timeline, event, { text: formatEvent(event), topic: `drain ${event.node}` });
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
  const line = leaderLossEntry(timeline, event);
  timeline.leaderLoss = line;
  if (event.type === 'step-down') return rewrite(line, `${stepDownText(event)}; no leader`, 'bad');
  if (line.tone === 'bad' || (event.type === 'election' && line.text !== '')) return line;
  const what = leader === undefined ? 'found no leader' : `lost contact with leader ${leader.id}`;
  return rewrite(line, `${reporters([...line.events, event])} ${what}`, 'warning');
}

/**
 * Finds or creates the timeline entry for a loss of the leader. Starts a separate entry if the reporting node still
 * received heartbeats long after other nodes lost contact.
 */
function leaderLossEntry(timeline: Timeline, event: Report): Line {
  const { leaderLoss } = timeline;
  const isSame =
    event.type === 'election' || leaderLoss?.events.some(({ type }) => type === 'step-down');
  if (leaderLoss && (isSame || lastContactMs(event) - leaderLoss.timeMs <= limits.stepMs))
    return leaderLoss;
  return addEntry(timeline, event, { tone: 'warning' });
}

function onLeaderFound(timeline: Timeline, event: Report, id: string, term: number): Line {
  const { leader, leaderLoss } = timeline;
  if (term === leader?.term) {
    if (!leaderLoss?.events[0]?.seenBy.some((node) => event.seenBy.includes(node)))
      return leader.line;
    timeline.leaderLoss = undefined;
    const ms = event.timeMs - Math.min(...leaderLoss.events.map(lastContactMs));
    if (ms < limits.reconnectMs) return absorb(timeline, leader.line, leaderLoss);
    return rewrite(leaderLoss, `${leaderLoss.text} for ${formatSpan(ms)}`, 'warning');
  }
  // Show the election time only if the new leader reported the event, which is the case when `cause` is set. Other
  // nodes may learn the result much later.
  const electedAt = event.cause === undefined ? '' : formatTimeOfDay(event.timeMs);
  const summary = electedAt ? `${id} elected at ${electedAt}` : `${id} is the leader`;
  const transfer = leaderLoss && onTransfer(timeline, event, leaderLoss, id);
  const line =
    leaderLoss === undefined
      ? addEntry(timeline, event, { text: summary, tone: 'leader' })
      : (transfer ?? onElected(timeline, event, leaderLoss, { id, term, summary }));
  if (electedAt && !transfer) line.electionTime = line.text === summary ? 'alone' : 'included';
  timeline.leaderLoss = undefined;
  timeline.absent.delete(id);
  timeline.leader = { id, term, line };
  timeline.latest.set('leader', line);
  return line;
}

function onTransfer(
  timeline: Timeline,
  event: Report,
  leaderLoss: Line,
  id: string,
): Line | undefined {
  const campaigns = leaderLoss.events.filter((one) => one.code === 'campaigning');
  const from = campaigns.findLast(({ node }) => node === id)?.handover_from;
  if (from === undefined) return undefined;
  const stop = timeline.absent.has(from) ? recent(timeline, event, `stop ${from}`) : undefined;
  if (stop === undefined)
    return rewrite(leaderLoss, `${from} transferred leadership to ${id}`, 'leader');
  stop.successor = id;
  return rewrite(
    absorb(timeline, stop, leaderLoss),
    `${stop.text}; ${id} took over as leader`,
    'leader',
  );
}

function onElected(
  timeline: Timeline,
  event: Report,
  leaderLoss: Line,
  { id, term, summary }: { id: string; term: number; summary: string },
): Line {
  const before = timeline.leader?.id;
  const stepDown = leaderLoss.events.find(({ type }) => type === 'step-down');
  const { fromMs, toMs } =
    timeline.failovers.find((one) => one.term === term && one.onset === 'exact') ?? {};
  const text =
    fromMs && toMs
      ? `${summary}, after ${formatSpan(toMs - fromMs)} without a leader`
      : `${summary}${followerWait(event, leaderLoss)}`;
  if (event.timeMs - leaderLoss.timeMs > limits.stepMs) {
    // After a long outage, give the election a separate entry, so that the newest-first timeline shows it above the
    // events that occurred during the outage.
    if (stepDown !== undefined) leaderLoss.text = stepDownText(stepDown);
    return addEntry(timeline, event, { text, tone: 'leader' });
  }
  if (stepDown !== undefined)
    return rewrite(leaderLoss, `${stepDownText(stepDown)}; ${text}`, 'warning');
  const wasSilent = leaderLoss.events.some(
    (one) => one.code === 'campaigning' && !one.handover_from,
  );
  if (!wasSilent || before === undefined || before === id || !isUnreported(timeline, before)) {
    leaderLoss.timeMs = event.timeMs;
    return rewrite(leaderLoss, text, 'leader');
  }
  timeline.absent.set(before, leaderLoss);
  return rewrite(leaderLoss, `${before} is unreachable; ${text}`, 'warning');
}

/** Without the winner's report, the cluster's outage is unknown, but a follower's own wait is not. */
function followerWait(event: Report, leaderLoss: Line): string {
  const [node = ''] = event.seenBy;
  const losses = leaderLoss.events.filter(({ seenBy }) => seenBy.includes(node));
  if (event.cause !== undefined || losses.length === 0) return '';
  return `; ${node} had none for ${formatSpan(event.timeMs - Math.min(...losses.map(lastContactMs)))}`;
}

/** Whether the timeline has not yet reported the former leader as down or restarted. */
function isUnreported({ absent, latest, leader }: Timeline, node: string): boolean {
  return (
    !absent.has(node) && (latest.get(`start ${node}`)?.timeMs ?? 0) <= (leader?.line.timeMs ?? 0)
  );
}

function lastContactMs(event: Report): number {
  return event.timeMs - (event.code === 'leader-lost' ? (event.silent_ms ?? 0) : 0);
}

/**
 * Formats a step-down event. If the leader stepped down because it saw a higher term, omits that cause, which is
 * obvious from the successor's election.
 */
function stepDownText(event: Report): string {
  return formatEvent(event.code === 'deposed' ? { ...event, cause: undefined } : event);
}

function nodeStarted(timeline: Timeline, event: Report, node: string): Line {
  const topic = `start ${node}`;
  const wasAbsent = timeline.absent.delete(node);
  const stop = wasAbsent ? recent(timeline, event, `stop ${node}`) : undefined;
  if (stop !== undefined) {
    timeline.latest.set(topic, stop);
    const takeover = stop.successor ? `; ${stop.successor} took over as leader` : '';
    return rewrite(stop, `${node} was restarted${takeover}`, 'normal');
  }
  if (wasAbsent || timeline.latest.has(topic)) {
    // After a removal, the name may belong to a replacement.
    const text = removalOf(timeline, node) ? `${node} started` : `${node} started again`;
    return addEntry(timeline, event, { text, tone: 'good', topic });
  }
  const line =
    recent(timeline, event, 'start', limits.settleMs) ??
    addEntry(timeline, event, { tone: 'good', topic: 'start' });
  timeline.latest.set(topic, line);
  const starts = [...line.events, event].filter(({ code }) => code === 'started');
  return rewrite(line, `${reporters(starts)} started`, 'good');
}

function nodeDown(timeline: Timeline, event: Report, node: string): Line {
  const { type, timeMs } = event;
  const absence = timeline.absent.get(node);
  // A much later report is a second failure, which does not show that the node was down at the first.
  const windowMs = absence?.isOneSided ? limits.stepMs : limits.settleMs;
  const isReported = type !== 'stop' && timeMs - (absence?.timeMs ?? 0) < windowMs;
  if (type === 'member-failed')
    for (const reporter of event.seenBy) timeline.brokenLinks.add(`${reporter} ${node}`);
  const known = removalOf(timeline, node) ?? (isReported ? absence : undefined);
  const line =
    known ?? addEntry(timeline, event, { text: formatEvent(event), topic: `${type} ${node}` });
  timeline.absent.set(node, line);
  if (known === undefined && type === 'stop')
    return rewrite(line, `${node} was stopped`, 'warning');
  if ((line.events[0] ?? event).type !== 'member-failed') return line;
  const who = reporters([...line.events, event]);
  line.isOneSided = !who.includes(',');
  const text = line.isOneSided ? `${who} cannot reach ${node}` : `${node} is unreachable`;
  return rewrite(line, text, 'bad');
}

/**
 * Returns the timeline entry for a node's removal, if any. A removed node normally loses contact with the leader and
 * shuts down, so callers merge those two events into the removal entry.
 */
function removalOf(timeline: Timeline, node: string): Line | undefined {
  const line = timeline.latest.get(`member ${node}`);
  return line?.isRemoval ? line : undefined;
}

function nodeUp(timeline: Timeline, event: Report, node: string): Line {
  const topic = `back ${node}`;
  const who = event.seenBy.filter((id) => timeline.brokenLinks.delete(`${id} ${node}`)).sort();
  const absence = timeline.absent.get(node);
  timeline.absent.delete(node);
  if (absence && !absence.isOneSided)
    return addEntry(timeline, event, { text: `${node} is back`, tone: 'good', topic });
  const entry =
    who.length > 0
      ? { text: `${who.join(', ')} can reach ${node} again`, tone: 'good' as const }
      : { text: formatEvent(event) };
  return (
    recent(timeline, event, topic) ??
    recent(timeline, event, `start ${node}`, limits.settleMs) ??
    // A starting node reports every other node as newly joined, so merge those events into its startup entry.
    recent(timeline, event, `start ${event.seenBy[0]}`, limits.settleMs) ??
    addEntry(timeline, event, { ...entry, topic })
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
  const text = formatEvent(event);
  // For its first configuration change after startup, a node reports the full member list instead of the difference.
  if (code === 'members-listed') return addEntry(timeline, event, { text, topic: 'members' });
  const { node } = event;
  const joining =
    'role' in event && event.role === 'voter' && recent(timeline, event, `join ${node}`);
  if (joining) return rewrite(joining, `${node} joined as a voter`, 'good');
  const line = addEntry(timeline, event, { text, topic: `member ${node}` });
  line.isRemoval = code === 'member-removed';
  if (code !== 'member-added') return line;
  timeline.latest.set(`join ${node}`, line);
  return rewrite(line, text, 'good');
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
  line.electionTime &&= 'included';
  return rewrite(line, `${line.text} (requested by ${actor})`, line.tone);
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
    line.isRemoval = true;
    line.requester = undefined;
    line.text = `${node} was removed`;
  }
  if (method !== 'AddMember') return line;
  if (list !== undefined && list !== line) absorb(timeline, line, list);
  const start = recent(timeline, event, `start ${node}`, limits.settleMs);
  // If the node started together with the leader, show its join as part of cluster startup.
  if (start !== undefined && start === timeline.latest.get(`start ${timeline.leader?.id}`))
    return absorb(timeline, start, line);
  const [first] = line.events;
  const isJoin = first?.code === 'member-changed' && line.requester === undefined;
  return rewrite(line, isJoin ? `${node} joined as a ${first.role}` : line.text, 'good');
}

function alarmChanged(timeline: Timeline, event: Extract<Report, { kind: string }>): Line {
  const { code, kind, subject = '' } = event;
  const who = reporters([event]);
  const topic = `alarm ${who} ${kind} ${subject}`;
  const text = `${who}: ${formatEvent(event)}`;
  if (code === 'alarm-raised') return addEntry(timeline, event, { text, tone: 'bad', topic });
  const line = timeline.latest.get(topic);
  if (line?.tone !== 'bad') return addEntry(timeline, event, { text });
  const ended = `cleared after ${formatSpan(event.timeMs - line.timeMs)}: ${line.text}`;
  return rewrite(line, kind === 'behind' ? `${who} temporarily fell behind` : ended, 'normal');
}

/**
 * Collapses repeated events into one entry with a count and the latest event's text. The entry moves up to the latest
 * event's time, unless it is routine and would bury more important ones.
 */
function mergeRepeat(timeline: Timeline, event: Report): Line {
  const { type, code } = event;
  const isPerNode =
    code !== 'stalled' && ['slow', 'alarm', 'restore', 'reload', 'snapshot'].includes(type);
  const text = isPerNode ? `${reporters([event])}: ${formatEvent(event)}` : formatEvent(event);
  let [topic, noun] = [text, ''];
  if ('user' in event && event.user) [topic, noun] = [event.user, 'denials'];
  if (type === 'slow' && isRoutine(event)) [topic, noun] = ['', 'slow writes'];
  if (type === 'snapshot') [topic, noun] = ['', 'snapshots'];
  if (code === 'backup-saved') [topic, noun] = ['', 'backups'];
  const key = `repeat ${type} ${topic}`;
  const line = recent(timeline, event, key, limits.repeatMs);
  if (line === undefined)
    return addEntry(timeline, event, { text, tone: eventTone(event), topic: key });
  if (!isRoutine(event)) line.timeMs = event.timeMs;
  const last = isRoutine(event) ? `last at ${formatTimeOfDay(event.timeMs)}` : 'last';
  return rewrite(
    line,
    `${line.events.length + 1} ${noun ? `${noun}, ${last}` : 'times'}: ${text}`,
    line.tone,
  );
}

function newestFirst(left: { timeMs: number }, right: { timeMs: number }): number {
  return right.timeMs - left.timeMs;
}
