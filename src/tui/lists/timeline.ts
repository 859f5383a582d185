import { type ClusterEvent, methodName } from '../../shared/events/cluster-event.ts';
import { decodeEvent } from '../../shared/events/event-codec.ts';
import { formatEvent } from '../../shared/events/format-event.ts';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import { type EventRow, eventTone, spanText } from './events.ts';
import type { Column } from './table.ts';
import { textColumn } from './table.ts';

const limits = {
  /** The steps of one change, such as a restart, follow each other within this time. */
  stepMs: 10_000,
  /** Nodes find each other after a start, and gossip notices a failure, within this time. */
  settleMs: 30_000,
  /** After a longer pause, a repeated event begins a new line. */
  repeatMs: 20 * 60_000,
  /** A follower that misses its leader for less has only made a new connection. */
  blinkMs: 1000,
} as const;

/** One line of the timeline: something that happened, of which the nodes may have reported many events. */
export interface TimelineEntry {
  /** The id of the first event, which stays the same while more events come. */
  readonly id: string;
  readonly timeMs: number;
  readonly text: string;
  readonly tone: Tone;
  /** Set if the text has the time of an election: `alone` if it says nothing else. */
  readonly electionTime?: 'alone' | 'included' | undefined;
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

/** Both lists have the newest first. Each event belongs to exactly one line. */
export function buildTimeline(events: readonly EventRow[]): readonly TimelineEntry[] {
  const timeline: Timeline = {
    lines: new Set(),
    latest: new Map(),
    absent: new Map(),
    doubtful: new Set(),
    index: 1,
  };
  for (const row of events.toReversed()) {
    const event: Report = { ...(decodeEvent(row) ?? { code: 'unknown' }), ...row };
    lineFor(timeline, event).events.push(event);
  }
  for (const line of timeline.lines) line.events.reverse().sort(newestFirst);
  return [...timeline.lines].reverse().sort(newestFirst);
}

type Report = EventRow & (ClusterEvent | { readonly code: 'unknown' });

/** An entry that later events may still rewrite. Its events are oldest first. */
interface Line {
  readonly id: string;
  timeMs: number;
  text: string;
  tone: Tone;
  electionTime?: TimelineEntry['electionTime'];
  /** The node that took over from a stopped leader. */
  successor?: string;
  isRemoval?: boolean;
  /** The user whom the text names as having asked for the change. */
  requester?: string | undefined;
  readonly events: Report[];
}

/** What the events have shown so far. */
interface Timeline {
  readonly lines: Set<Line>;
  /** The last line about each topic, such as "start n1". */
  readonly latest: Map<string, Line>;
  /** For each node that is gone, the line that says so. */
  readonly absent: Map<string, Line>;
  /** The index of the newest configuration. The one at 1 founds the cluster, and is part of its start. */
  index: number;
  leader?: { readonly id: string; readonly term: number; readonly line: Line };
  /** Some node has lost that leader, and has not found one since. */
  search?: Line | undefined;
  /** Reports of nodes that may have been paused, and have woken to old heartbeats. */
  readonly doubtful: Set<Report>;
}

function lineFor(timeline: Timeline, event: Report): Line {
  if ('term' in event) {
    const { term } = event;
    if (timeline.leader !== undefined && term < timeline.leader.term) return timeline.leader.line;
    return event.code === 'leader-elected'
      ? leaderFound(timeline, event, event.leader, term)
      : leaderLost(timeline, event, term);
  }
  switch (event.code) {
    case 'started':
      return started(timeline, event, event.node);
    case 'voting-enabled':
      return timeline.latest.get(`start ${event.node}`) ?? repeated(timeline, event);
    case 'stopping':
    case 'gossip-failed':
    case 'gossip-left':
      return gone(timeline, event, event.node);
    case 'gossip-joined':
      return appeared(timeline, event, event.node);
    case 'members-listed':
    case 'member-added':
    case 'member-changed':
    case 'member-moved':
    case 'member-removed':
      return configured(timeline, event);
    case 'drained':
    case 'undrained':
      return begin(timeline, event, { text: formatEvent(event), topic: `drain ${event.node}` });
    case 'transferred':
      return recent(timeline, event, 'leader') ?? repeated(timeline, event);
    case 'admin':
      return administered(timeline, event) ?? repeated(timeline, event);
    case 'alarm-raised':
    case 'alarm-cleared':
      return alarmed(timeline, event);
    default:
      return repeated(timeline, event);
  }
}

function leaderLost(timeline: Timeline, event: Report, term: number): Line {
  const { leader } = timeline;
  const [node = ''] = event.seenBy;
  const removal = removalOf(timeline, node);
  if (removal !== undefined && event.seenBy.length === 1) return removal;
  // A former leader wakes up, and learns of its successor.
  const isLate = term === leader?.term && node !== leader.id;
  if (event.type === 'step-down' && isLate) return appeared(timeline, event, node);
  const line = searchFor(timeline, event);
  timeline.search = line;
  if (event.type === 'step-down')
    return rewrite(line, `${stepDownText(event)}; no leader is known`, 'bad');
  if (line.tone === 'bad' || (event.type === 'election' && line.text !== '')) return line;
  const what = leader === undefined ? 'found no leader' : `lost touch with the leader ${leader.id}`;
  return rewrite(line, `${reporters([...line.events, event])} ${what}`, 'warning');
}

/** If a node still heard the leader long after others had lost it, theirs was a separate incident. */
function searchFor(timeline: Timeline, event: Report): Line {
  const { search } = timeline;
  if (timeline.latest.get(`alarm ${event.seenBy[0]} behind `)?.tone === 'bad')
    timeline.doubtful.add(event);
  const isSame =
    event.type === 'election' || search?.events.some(({ type }) => type === 'step-down');
  if (search && (isSame || heardAtMs(event) - search.timeMs <= limits.stepMs)) return search;
  const line = begin(timeline, event, { tone: 'warning' });
  if (search && event.type !== 'step-down') timeline.doubtful.add(event);
  return line;
}

function leaderFound(timeline: Timeline, event: Report, id: string, term: number): Line {
  const { leader, search } = timeline;
  if (term === leader?.term) {
    if (!search?.events[0]?.seenBy.some((node) => event.seenBy.includes(node))) return leader.line;
    timeline.search = undefined;
    const ms = event.timeMs - Math.min(...search.events.map(heardAtMs));
    if (ms < limits.blinkMs) return absorb(timeline, leader.line, search);
    return rewrite(search, `${search.text} for ${spanText(ms)}`, 'warning');
  }
  // Only the winner gives a cause. Another node may have learned of it much later.
  const since = event.cause === undefined ? '' : ` since ${formatTimeOfDay(event.timeMs)}`;
  const leads = `${id} leads${since}`;
  const handover = search && handedOver(timeline, event, search, id);
  const line =
    search === undefined
      ? begin(timeline, event, { text: leads, tone: 'leader' })
      : (handover ?? elected(timeline, event, search, { id, leads }));
  if (since && !handover) line.electionTime = line.text === leads ? 'alone' : 'included';
  timeline.search = undefined;
  timeline.absent.delete(id);
  timeline.leader = { id, term, line };
  timeline.latest.set('leader', line);
  return line;
}

function handedOver(timeline: Timeline, event: Report, search: Line, id: string): Line | undefined {
  const campaigns = search.events.filter((one) => one.code === 'campaigning');
  const from = campaigns.findLast(({ node }) => node === id)?.handover_from;
  if (from === undefined) return undefined;
  const stop = timeline.absent.has(from) ? recent(timeline, event, `stop ${from}`) : undefined;
  if (stop === undefined) return rewrite(search, `${from} handed leadership to ${id}`, 'leader');
  stop.successor = id;
  return rewrite(
    absorb(timeline, stop, search),
    `${stop.text}; ${id} took over as leader`,
    'leader',
  );
}

function elected(
  timeline: Timeline,
  event: Report,
  search: Line,
  { id, leads }: { id: string; leads: string },
): Line {
  const before = timeline.leader?.id;
  const stepDown = search.events.find(({ type }) => type === 'step-down');
  // What a node hears of a leader that has stepped down is old.
  const losses = search.events.filter(
    (one) =>
      one.type === 'leader' &&
      !timeline.doubtful.has(one) &&
      heardAtMs(one) <= (stepDown ?? one).timeMs,
  );
  const ms = event.timeMs - Math.max(...losses.map(heardAtMs));
  // Older nodes say only when they noticed the loss, which may be an election timeout later.
  const isExact = losses.every((one) => 'silent_ms' in one);
  const isKnown =
    event.cause !== undefined && losses.length > 0 && ms > (isExact ? 0 : limits.blinkMs);
  const text = isKnown
    ? `${leads}, after ${isExact ? '' : 'over '}${spanText(ms)} without a leader`
    : leads;

  if (event.timeMs - search.timeMs > limits.stepMs) {
    // The end of a long outage is news of its own, above what happened meanwhile.
    if (stepDown !== undefined) search.text = stepDownText(stepDown);
    return begin(timeline, event, { text, tone: 'leader' });
  }
  if (stepDown !== undefined)
    return rewrite(search, `${stepDownText(stepDown)}; ${text}`, 'warning');
  const wasSilent = search.events.some((one) => one.code === 'campaigning' && !one.handover_from);
  if (!wasSilent || before === undefined || before === id || !isUntold(timeline, before)) {
    search.timeMs = event.timeMs;
    return rewrite(search, text, 'leader');
  }
  timeline.absent.set(before, search);
  return rewrite(search, `${before} stopped answering; ${text}`, 'warning');
}

/** Whether no line says yet that the former leader is gone, or has started again. */
function isUntold({ absent, latest, leader }: Timeline, node: string): boolean {
  return (
    !absent.has(node) && (latest.get(`start ${node}`)?.timeMs ?? 0) <= (leader?.line.timeMs ?? 0)
  );
}

function heardAtMs(event: Report): number {
  return event.timeMs - (event.code === 'leader-lost' ? (event.silent_ms ?? 0) : 0);
}

/** The higher term that deposed a leader is evident from its successor. */
function stepDownText(event: Report): string {
  return formatEvent(event.code === 'deposed' ? { ...event, cause: undefined } : event);
}

function started(timeline: Timeline, event: Report, node: string): Line {
  const topic = `start ${node}`;
  const wasAbsent = timeline.absent.delete(node);
  const stop = wasAbsent ? recent(timeline, event, `stop ${node}`) : undefined;
  if (stop !== undefined) {
    timeline.latest.set(topic, stop);
    const takeover = stop.successor ? `; ${stop.successor} took over as leader` : '';
    return rewrite(stop, `${node} was restarted${takeover}`, 'normal');
  }
  if (wasAbsent || timeline.latest.has(topic))
    return begin(timeline, event, { text: `${node} started again`, tone: 'good', topic });
  const line =
    recent(timeline, event, 'start', limits.settleMs) ??
    begin(timeline, event, { tone: 'good', topic: 'start' });
  timeline.latest.set(topic, line);
  const starts = [...line.events, event].filter(({ code }) => code === 'started');
  return rewrite(line, `${reporters(starts)} started`, 'good');
}

function gone(timeline: Timeline, event: Report, node: string): Line {
  const { type, timeMs } = event;
  const absence = timeline.absent.get(node);
  const isTold = type !== 'stop' && timeMs - (absence?.timeMs ?? 0) < limits.settleMs;
  const known = removalOf(timeline, node) ?? (isTold ? absence : undefined);
  const line =
    known ?? begin(timeline, event, { text: formatEvent(event), topic: `${type} ${node}` });
  timeline.absent.set(node, line);
  if (known === undefined && type === 'stop')
    return rewrite(line, `${node} was stopped`, 'warning');
  if ((line.events[0] ?? event).type !== 'member-failed') return line;
  // A single witness may itself be the one that is cut off.
  const who = reporters([...line.events, event]);
  return rewrite(
    line,
    who.includes(',') ? `${node} stopped answering` : `${who} no longer hears ${node}`,
    'bad',
  );
}

/** It is no news that a removed node hears no leader, or goes away. */
function removalOf(timeline: Timeline, node: string): Line | undefined {
  const line = timeline.latest.get(`member ${node}`);
  return line?.isRemoval ? line : undefined;
}

function appeared(timeline: Timeline, event: Report, node: string): Line {
  const topic = `back ${node}`;
  if (timeline.absent.delete(node))
    return begin(timeline, event, { text: `${node} answers again`, tone: 'good', topic });
  return (
    recent(timeline, event, topic) ??
    recent(timeline, event, `start ${node}`, limits.settleMs) ??
    // A node that starts reports all others as new.
    recent(timeline, event, `start ${event.seenBy[0]}`, limits.settleMs) ??
    begin(timeline, event, { text: formatEvent(event), topic })
  );
}

function configured(timeline: Timeline, event: Extract<Report, { code: `member${string}` }>): Line {
  const { code, seenBy, index } = event;
  // A node that catches up reports the changes of the past.
  const start = timeline.latest.get(`start ${seenBy[0]}`);
  const isPast =
    index < timeline.index || index === 1 || (index === timeline.index && seenBy.length === 1);
  if (isPast && start !== undefined) return start;
  timeline.index = Math.max(timeline.index, index);
  const text = formatEvent(event);
  // At its first change after a start, a node lists the members and does not say what is new.
  if (code === 'members-listed') return begin(timeline, event, { text, topic: 'members' });
  const { node } = event;
  const joining =
    'role' in event && event.role === 'voter' && recent(timeline, event, `join ${node}`);
  if (joining) return rewrite(joining, `${node} joined as a voter`, 'good');
  const line = begin(timeline, event, { text, topic: `member ${node}` });
  line.isRemoval = code === 'member-removed';
  if (code !== 'member-added') return line;
  timeline.latest.set(`join ${node}`, line);
  return rewrite(line, text, 'good');
}

/** The record of a call joins the line about its effect, and adds who asked for it. */
function administered(
  timeline: Timeline,
  event: Extract<Report, { code: 'admin' }>,
): Line | undefined {
  const { outcome, actor, origin, object, seenBy } = event;
  // The client goes on to the leader, which records the call again.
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
  return rewrite(line, `${line.text}, as ${actor} asked`, line.tone);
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
  // Nodes that start together with their leader are the first start of a cluster.
  if (start !== undefined && start === timeline.latest.get(`start ${timeline.leader?.id}`))
    return absorb(timeline, start, line);
  const [first] = line.events;
  const isJoin = first?.code === 'member-changed' && line.requester === undefined;
  return rewrite(line, isJoin ? `${node} joined as a ${first.role}` : line.text, 'good');
}

function alarmed(timeline: Timeline, event: Extract<Report, { kind: string }>): Line {
  const { code, kind, subject = '' } = event;
  const who = reporters([event]);
  const topic = `alarm ${who} ${kind} ${subject}`;
  const text = `${who}: ${formatEvent(event)}`;
  if (code === 'alarm-raised') return begin(timeline, event, { text, tone: 'bad', topic });
  const line = timeline.latest.get(topic);
  if (line?.tone !== 'bad') return begin(timeline, event, { text });
  const ended = `ended after ${spanText(event.timeMs - line.timeMs)}: ${line.text}`;
  return rewrite(line, kind === 'behind' ? `${who} fell behind for a while` : ended, 'normal');
}

/** Repeats share a line, which has their count, and the time and the words of the last. */
function repeated(timeline: Timeline, event: Report): Line {
  const { type, code, seenBy } = event;
  const isOfNode = ['slow', 'alarm', 'restore', 'reload', 'snapshot'].includes(type);
  const text = isOfNode ? `${reporters([event])}: ${formatEvent(event)}` : formatEvent(event);
  let [topic, things] = [text, ''];
  if ('user' in event && event.user) [topic, things] = [event.user, 'denials'];
  if (type === 'slow') [topic, things] = [`${seenBy[0]}`, 'slow writes'];
  if (type === 'snapshot') [topic, things] = ['', 'snapshots'];
  if (code === 'backup-saved') [topic, things] = ['', 'backups'];
  const key = `repeat ${type} ${topic}`;
  const line = recent(timeline, event, key, limits.repeatMs);
  if (line === undefined)
    return begin(timeline, event, { text, tone: eventTone(event), topic: key });
  line.timeMs = event.timeMs;
  return rewrite(
    line,
    `${line.events.length + 1} ${things ? `${things}, last` : 'times'}: ${text}`,
    line.tone,
  );
}

function begin(
  timeline: Timeline,
  { id, timeMs }: Report,
  { text = '', tone = 'normal', topic = '' }: { text?: string; tone?: Tone; topic?: string },
): Line {
  const line = { id, timeMs, text, tone, events: [] };
  timeline.lines.add(line);
  timeline.latest.set(topic, line);
  return line;
}

function recent(
  timeline: Timeline,
  event: Report,
  topic: string,
  ms: number = limits.stepMs,
): Line | undefined {
  const line = timeline.latest.get(topic);
  return line && timeline.lines.has(line) && event.timeMs - line.timeMs <= ms ? line : undefined;
}

function rewrite(line: Line, text: string, tone: Tone): Line {
  return Object.assign(line, { text, tone });
}

function absorb(timeline: Timeline, line: Line, part: Line): Line {
  timeline.lines.delete(part);
  line.events.push(...part.events);
  return line;
}

function reporters(events: readonly Report[]): string {
  return [...new Set(events.flatMap(({ seenBy }) => seenBy))].sort().join(', ');
}

function newestFirst(left: { timeMs: number }, right: { timeMs: number }): number {
  return right.timeMs - left.timeMs;
}
