import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import { type EventRow, eventText, eventTone, spanText } from './events.ts';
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

/** One line of the story: something that happened, of which the nodes may have reported many events. */
export interface Happening {
  /** The id of the first event, which stays the same while more events come. */
  readonly id: string;
  readonly timeMs: number;
  readonly text: string;
  readonly tone: Tone;
  /** Newest first. */
  readonly events: readonly EventRow[];
}

export const storyColumns: readonly Column<Happening>[] = [
  textColumn('TIME', 0, ({ timeMs }) => formatTimeOfDay(timeMs), {
    tone: () => 'dim',
    sortKey: ({ timeMs }) => timeMs,
  }),
  textColumn('EVENT', 0, ({ text }) => text, { flexible: { min: 30 }, tone: ({ tone }) => tone }),
];

/** Both lists have the newest first. Each event belongs to exactly one line. */
export function storyOf(events: readonly EventRow[]): readonly Happening[] {
  const story: Story = {
    lines: new Set(),
    latest: new Map(),
    absent: new Map(),
    doubtful: new Set(),
    index: 1,
  };
  for (const event of events.toReversed()) lineFor(story, event).events.push(event);
  for (const line of story.lines) line.events.reverse().sort(newestFirst);
  return [...story.lines].reverse().sort(newestFirst);
}

/** A happening that later events may still rewrite. Its events are oldest first. */
interface Line {
  readonly id: string;
  timeMs: number;
  text: string;
  tone: Tone;
  readonly events: EventRow[];
}

/** What the events have shown so far. */
interface Story {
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
  readonly doubtful: Set<EventRow>;
}

function lineFor(story: Story, event: EventRow): Line {
  const { type, text, fields = {} } = event;
  if (fields.term !== undefined && ['leader', 'election', 'step-down'].includes(type)) {
    const term = Number(fields.term);
    if (story.leader !== undefined && term < story.leader.term) return story.leader.line;
    return fields.leader
      ? leaderFound(story, event, fields.leader, term)
      : leaderLost(story, event);
  }
  // The text of an event about a node begins with its name.
  const [node = ''] = text.split(' ', 1);
  switch (type) {
    case 'start':
      return started(story, event, node);
    case 'stop':
    case 'member-failed':
    case 'member-left':
      return gone(story, event, node);
    case 'member-join':
      return appeared(story, event, node);
    case 'configuration':
      return configured(story, event, node);
    case 'drain':
      return begin(story, event, { text, topic: `drain ${node}` });
    case 'transfer':
      return recent(story, event, 'leader') ?? repeated(story, event);
    case 'admin':
      return administered(story, event) ?? repeated(story, event);
    case 'alarm':
      return fields.kind === undefined ? repeated(story, event) : alarmed(story, event);
    default:
      return repeated(story, event);
  }
}

function leaderLost(story: Story, event: EventRow): Line {
  const { leader } = story;
  const [node = ''] = event.seenBy;
  const removal = removalOf(story, node);
  if (removal !== undefined && event.seenBy.length === 1) return removal;
  // A former leader wakes up, and learns of its successor.
  const isLate = Number(event.fields?.term) === leader?.term && node !== leader.id;
  if (event.type === 'step-down' && isLate) return appeared(story, event, node);
  const line = searchFor(story, event);
  story.search = line;
  if (event.type === 'step-down')
    return rewrite(line, `${stepDownText(event)}; no leader is known`, 'bad');
  if (line.tone === 'bad' || (event.type === 'election' && line.text !== '')) return line;
  const what = leader === undefined ? 'found no leader' : `lost touch with the leader ${leader.id}`;
  return rewrite(line, `${reporters([...line.events, event])} ${what}`, 'warning');
}

/** If a node still heard the leader long after others had lost it, theirs was another happening. */
function searchFor(story: Story, event: EventRow): Line {
  const { search } = story;
  if (story.latest.get(`alarm ${event.seenBy[0]} behind `)?.tone === 'bad')
    story.doubtful.add(event);
  const isSame =
    event.type === 'election' || search?.events.some(({ type }) => type === 'step-down');
  if (search && (isSame || heardAtMs(event) - search.timeMs <= limits.stepMs)) return search;
  const line = begin(story, event, { tone: 'warning' });
  if (search && event.type !== 'step-down') story.doubtful.add(event);
  return line;
}

function leaderFound(story: Story, event: EventRow, id: string, term: number): Line {
  const { leader, search } = story;
  if (term === leader?.term) {
    if (!search?.events[0]?.seenBy.some((node) => event.seenBy.includes(node))) return leader.line;
    story.search = undefined;
    const ms = event.timeMs - Math.min(...search.events.map(heardAtMs));
    if (ms < limits.blinkMs) return absorb(story, leader.line, search);
    return rewrite(search, `${search.text} for ${spanText(ms)}`, 'warning');
  }
  // Only the winner gives a cause. Another node may have learned of it much later.
  const since = event.cause === undefined ? '' : ` since ${formatTimeOfDay(event.timeMs)}`;
  const leads = `${id} leads${since}`;
  const line =
    search === undefined
      ? begin(story, event, { text: leads, tone: 'leader' })
      : (handedOver(story, event, search, id) ?? elected(story, event, search, leads));
  story.search = undefined;
  story.absent.delete(id);
  story.leader = { id, term, line };
  story.latest.set('leader', line);
  return line;
}

function handedOver(story: Story, event: EventRow, search: Line, id: string): Line | undefined {
  const { cause } =
    search.events.findLast((one) => one.type === 'election' && one.seenBy[0] === id) ?? {};
  const from = cause?.match(/^(\S+) hands leadership over/)?.[1];
  if (from === undefined) return undefined;
  const stop = story.absent.has(from) ? recent(story, event, `stop ${from}`) : undefined;
  if (stop === undefined) return rewrite(search, `${from} handed leadership to ${id}`, 'leader');
  return rewrite(absorb(story, stop, search), `${stop.text}; ${id} took over as leader`, 'leader');
}

function elected(story: Story, event: EventRow, search: Line, leads: string): Line {
  const before = story.leader?.id;
  const stepDown = search.events.find(({ type }) => type === 'step-down');
  // What a node hears of a leader that has stepped down is old.
  const losses = search.events.filter(
    (one) =>
      one.type === 'leader' &&
      !story.doubtful.has(one) &&
      heardAtMs(one) <= (stepDown ?? one).timeMs,
  );
  const ms = event.timeMs - Math.max(...losses.map(heardAtMs));
  // Older nodes say only when they noticed the loss, which may be an election timeout later.
  const isExact = losses.every(({ fields }) => fields?.silent_ms !== undefined);
  const isKnown =
    event.cause !== undefined && losses.length > 0 && ms > (isExact ? 0 : limits.blinkMs);
  const text = isKnown
    ? `${leads}, after ${isExact ? '' : 'over '}${spanText(ms)} without a leader`
    : leads;

  if (event.timeMs - search.timeMs > limits.stepMs) {
    // The end of a long outage is news of its own, above what happened meanwhile.
    if (stepDown !== undefined) search.text = stepDownText(stepDown);
    return begin(story, event, { text, tone: 'leader' });
  }
  if (stepDown !== undefined)
    return rewrite(search, `${stepDownText(stepDown)}; ${text}`, 'warning');
  const wasSilent = search.events.some(({ cause }) => cause === 'nothing was heard of a leader');
  if (
    !wasSilent ||
    before === undefined ||
    before === event.fields?.leader ||
    !isUntold(story, before)
  ) {
    search.timeMs = event.timeMs;
    return rewrite(search, text, 'leader');
  }
  story.absent.set(before, search);
  return rewrite(search, `${before} stopped answering; ${text}`, 'warning');
}

/** Whether no line says yet that the former leader is gone, or has started again. */
function isUntold({ absent, latest, leader }: Story, node: string): boolean {
  return (
    !absent.has(node) && (latest.get(`start ${node}`)?.timeMs ?? 0) <= (leader?.line.timeMs ?? 0)
  );
}

function heardAtMs({ timeMs, fields }: EventRow): number {
  return timeMs - Number(fields?.silent_ms ?? 0);
}

function stepDownText({ seenBy: [node], cause = '' }: EventRow): string {
  if (cause.startsWith('no quorum')) return `${node} lost its quorum`;
  return /higher term$| leads$|^$/.test(cause)
    ? `${node} stepped down`
    : `${node} stepped down: ${cause}`;
}

function started(story: Story, event: EventRow, node: string): Line {
  const topic = `start ${node}`;
  if (!isStart(event)) return story.latest.get(topic) ?? repeated(story, event);
  const wasAbsent = story.absent.delete(node);
  const stop = wasAbsent ? recent(story, event, `stop ${node}`) : undefined;
  if (stop !== undefined) {
    story.latest.set(topic, stop);
    return rewrite(stop, stop.text.replace('was stopped', 'was restarted'), 'normal');
  }
  if (wasAbsent || story.latest.has(topic))
    return begin(story, event, { text: `${node} started again`, tone: 'good', topic });
  const line =
    recent(story, event, 'start', limits.settleMs) ??
    begin(story, event, { tone: 'good', topic: 'start' });
  story.latest.set(topic, line);
  return rewrite(line, `${reporters([...line.events, event].filter(isStart))} started`, 'good');
}

function isStart({ type, text }: EventRow): boolean {
  return type === 'start' && text.includes(' started');
}

function gone(story: Story, event: EventRow, node: string): Line {
  const { type, text, timeMs } = event;
  const absence = story.absent.get(node);
  const isTold = type !== 'stop' && timeMs - (absence?.timeMs ?? 0) < limits.settleMs;
  const known = removalOf(story, node) ?? (isTold ? absence : undefined);
  const line = known ?? begin(story, event, { text, topic: `${type} ${node}` });
  story.absent.set(node, line);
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
function removalOf(story: Story, node: string): Line | undefined {
  const line = story.latest.get(`member ${node}`);
  return line?.text.includes('was removed') ? line : undefined;
}

function appeared(story: Story, event: EventRow, node: string): Line {
  const topic = `back ${node}`;
  if (story.absent.delete(node))
    return begin(story, event, { text: `${node} answers again`, tone: 'good', topic });
  return (
    recent(story, event, topic) ??
    recent(story, event, `start ${node}`, limits.settleMs) ??
    // A node that starts reports all others as new.
    recent(story, event, `start ${event.seenBy[0]}`, limits.settleMs) ??
    begin(story, event, { text: event.text, topic })
  );
}

function configured(story: Story, event: EventRow, node: string): Line {
  const { text, seenBy, fields } = event;
  const index = Number(fields?.index);
  // A node that catches up reports the changes of the past.
  const start = story.latest.get(`start ${seenBy[0]}`);
  const isPast =
    index < story.index || index === 1 || (index === story.index && seenBy.length === 1);
  if (isPast && start !== undefined) return start;
  story.index = Math.max(story.index, index);
  // At its first change after a start, a node lists the members and does not say what is new.
  const members = text.match(/^the configuration is (.*)/)?.[1]?.replaceAll(' (voter)', '');
  if (members !== undefined)
    return begin(story, event, { text: `the members are ${members}`, topic: 'members' });
  const [, role, verb] = text.match(/\((\S+)\) (now|was added)$/) ?? [];
  const joining = role === 'voter' ? recent(story, event, `join ${node}`) : undefined;
  if (joining !== undefined) return rewrite(joining, `${node} joined as a voter`, 'good');
  const line = begin(story, event, { text, topic: `member ${node}` });
  if (verb === undefined) return line;
  if (verb === 'now') return rewrite(line, `${node} is a ${role} now`, 'normal');
  story.latest.set(`join ${node}`, line);
  return rewrite(line, `${node} joined as a ${role}`, 'good');
}

/** The record of a call joins the line about its effect, and adds who asked for it. */
function administered(story: Story, event: EventRow): Line | undefined {
  const { text, cause, fields, seenBy } = event;
  // The client goes on to the leader, which records the call again.
  if (fields?.outcome === 'NOT_LEADER') return story.leader?.line;
  if (fields?.outcome !== 'OK') return undefined;
  const member = text.match(/^\w+Member member=(\S+)/)?.[1];
  let line: Line | undefined;
  if (text.startsWith('TransferLeadership')) line = recent(story, event, 'leader');
  if (text.startsWith('Drain')) line = recent(story, event, `drain ${seenBy[0]}`);
  if (member !== undefined) line = memberChanged(story, event, member);
  const user = cause?.match(/^(.+) at \S+ asked for it$/)?.[1];
  if (line === undefined || user === undefined) return line;
  return line.text.endsWith(' asked')
    ? undefined
    : rewrite(line, `${line.text}, as ${user} asked`, line.tone);
}

function memberChanged(story: Story, event: EventRow, node: string): Line | undefined {
  const list = recent(story, event, 'members');
  const line = recent(story, event, `member ${node}`) ?? list;
  if (line === undefined) return undefined;
  story.latest.delete('members');
  story.latest.set(`member ${node}`, line);
  if (event.text.startsWith('Remove')) line.text = `${node} was removed`;
  if (!event.text.startsWith('Add')) return line;
  if (list !== undefined && list !== line) absorb(story, line, list);
  const start = recent(story, event, `start ${node}`, limits.settleMs);
  // Nodes that start together with their leader are the first start of a cluster.
  if (start !== undefined && start === story.latest.get(`start ${story.leader?.id}`))
    return absorb(story, start, line);
  return rewrite(line, line.text.replace(/ is (a \S+) now/, ' joined as $1'), 'good');
}

function alarmed(story: Story, event: EventRow): Line {
  const { kind, subject = '', state } = event.fields ?? {};
  const who = reporters([event]);
  const topic = `alarm ${who} ${kind} ${subject}`;
  const text = `${who}: ${event.text}`.replace(/^([^\s,]+): it /, '$1 ');
  if (state !== 'ended') return begin(story, event, { text, tone: 'bad', topic });
  const line = story.latest.get(topic);
  if (line?.tone !== 'bad') return begin(story, event, { text });
  const ended = `ended after ${spanText(event.timeMs - line.timeMs)}: ${line.text}`;
  return rewrite(line, kind === 'behind' ? `${who} fell behind for a while` : ended, 'normal');
}

/** Repeats share a line, which has their count, and the time and the words of the last. */
function repeated(story: Story, event: EventRow): Line {
  const { type, fields, seenBy } = event;
  const isOfNode = ['slow', 'alarm', 'restore', 'reload', 'snapshot'].includes(type);
  const text = isOfNode ? `${reporters([event])}: ${eventText(event)}` : eventText(event);
  let [topic, things] = [text, ''];
  if (type === 'denied' && fields?.user) [topic, things] = [fields.user, 'denials'];
  if (type === 'slow') [topic, things] = [`${seenBy[0]}`, 'slow writes'];
  if (type === 'snapshot') [topic, things] = ['', 'snapshots'];
  if (type === 'backup' && fields?.file) [topic, things] = ['', 'backups'];
  const key = `repeat ${type} ${topic}`;
  const line = recent(story, event, key, limits.repeatMs);
  if (line === undefined) return begin(story, event, { text, tone: eventTone(event), topic: key });
  line.timeMs = event.timeMs;
  return rewrite(
    line,
    `${line.events.length + 1} ${things ? `${things}, last` : 'times'}: ${text}`,
    line.tone,
  );
}

function begin(
  story: Story,
  { id, timeMs }: EventRow,
  { text = '', tone = 'normal', topic = '' }: { text?: string; tone?: Tone; topic?: string },
): Line {
  const line = { id, timeMs, text, tone, events: [] };
  story.lines.add(line);
  story.latest.set(topic, line);
  return line;
}

function recent(
  story: Story,
  event: EventRow,
  topic: string,
  ms: number = limits.stepMs,
): Line | undefined {
  const line = story.latest.get(topic);
  return line && story.lines.has(line) && event.timeMs - line.timeMs <= ms ? line : undefined;
}

function rewrite(line: Line, text: string, tone: Tone): Line {
  return Object.assign(line, { text, tone });
}

function absorb(story: Story, line: Line, part: Line): Line {
  story.lines.delete(part);
  line.events.push(...part.events);
  return line;
}

function reporters(events: readonly EventRow[]): string {
  return [...new Set(events.flatMap(({ seenBy }) => seenBy))].sort().join(', ');
}

function newestFirst(left: { timeMs: number }, right: { timeMs: number }): number {
  return right.timeMs - left.timeMs;
}
