import { formatEvent } from '../../shared/events/format-event.ts';
import { ownValue } from '../../shared/own-value.ts';
import { formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Span, Tone } from '../../terminal/styled-text.ts';
import { formatSpan, isRoutine } from '../lists/events.ts';
import { type Column, textColumn } from '../lists/table.ts';
import type { Election, Fact, LeaderLoss, TimelineEntry } from './entry.ts';
import { isAboutReporter, type Report, reporters, seriesKind } from './reports.ts';

export const timelineColumns: readonly Column<TimelineEntry>[] = [
  textColumn('TIME', 0, ({ timeMs }) => formatTimeOfDay(timeMs), {
    tone: () => 'dim',
    sortKey: ({ timeMs }) => timeMs,
  }),
  textColumn('EVENT', 0, (entry) => formatEntry(entry).text, {
    flexible: { min: 30 },
    tone: (entry) => formatEntry(entry).tone,
  }),
];

export function formatEntry({ fact, requester }: TimelineEntry): Span {
  const [text, tone = 'normal'] = describe(fact);
  return { text: requester === undefined ? text : `${text} (requested by ${requester})`, tone };
}

type Description = readonly [text: string, tone?: Tone | undefined];

function describe(fact: Fact): Description {
  switch (fact.type) {
    case 'event':
      return [formatEvent(fact.event)];
    case 'series': {
      // A dashboard finds out what its user may see by asking, so a missing permission is routine.
      const tone = fact.event.code === 'call-denied' ? 'normal' : ownValue(tones, fact.event.type);
      return [seriesText(fact.event, fact.count), tone];
    }
    case 'alarm':
      return describeAlarm(fact);
    case 'explained':
      return [`${reporterList(fact.event)}: ${fact.code}`, 'bad'];
    case 'started':
      return [`${fact.nodes.join(', ')} started${fact.isAgain ? ' again' : ''}`, 'good'];
    case 'stopped':
    case 'restarted': {
      const { type, node, successor } = fact;
      const takeover = successor ? `; ${successor} took over as leader` : '';
      return [`${node} was ${type}${takeover}`, type === 'stopped' ? 'warning' : 'normal'];
    }
    case 'unreachable': {
      const { node, from } = fact;
      return [
        from.length === 1 ? `${from[0]} cannot reach ${node}` : `${node} is unreachable`,
        'bad',
      ];
    }
    case 'reachable': {
      const { node, from } = fact;
      return [
        from.length > 0 ? `${from.join(', ')} can reach ${node} again` : `${node} is back`,
        'good',
      ];
    }
    case 'joined':
      return [`${fact.node} joined as a ${fact.role}`, 'good'];
    case 'removed':
      return [`${fact.node} was removed`];
    case 'leaderLost':
      return describeLoss(fact);
    case 'elected':
      return describeElection(fact);
    case 'transferred':
      return [`${fact.from} transferred leadership to ${fact.to}`, 'leader'];
    case 'outage':
      return describeOutage(fact);
    case 'disconnected':
      return [`no node served the dashboard for ${formatSpan(fact.durationMs)}`, 'warning'];
  }
}

function describeAlarm({ event, clearedAfterMs }: Extract<Fact, { type: 'alarm' }>): Description {
  if (clearedAfterMs === undefined)
    return [withReporters(event), event.code === 'alarm-raised' ? 'bad' : 'normal'];
  if (event.kind === 'behind') return [`${reporterList(event)} temporarily fell behind`];
  return [`cleared after ${formatSpan(clearedAfterMs)}: ${withReporters(event)}`];
}

function describeLoss({
  nodes,
  leader,
  stepDown,
  durationMs,
  isSucceeded,
}: LeaderLoss): Description {
  const what = leader === undefined ? 'found no leader' : `lost contact with leader ${leader}`;
  const text = stepDown
    ? `${stepDownText(stepDown)}${isSucceeded ? '' : '; no leader'}`
    : `${nodes.join(', ')} ${what}`;
  if (durationMs !== undefined) return [`${text} for ${formatSpan(durationMs)}`, 'warning'];
  return [text, stepDown ? 'bad' : 'warning'];
}

function describeElection({ leader, atMs, wait, stepDown, unreachable }: Election): Description {
  let text =
    atMs === undefined
      ? `${leader} is the leader`
      : `${leader} elected at ${formatTimeOfDay(atMs)}`;
  if (wait?.node) text += `; ${wait.node} had none for ${formatSpan(wait.ms)}`;
  else if (wait) text += `, after ${formatSpan(wait.ms)} without a leader`;
  if (stepDown) return [`${stepDownText(stepDown)}; ${text}`, 'warning'];
  return unreachable ? [`${unreachable} is unreachable; ${text}`, 'warning'] : [text, 'leader'];
}

/** If the leader stepped down because it saw a higher term, omits that cause, which the next election makes obvious. */
function stepDownText(event: Report): string {
  return formatEvent(event.code === 'deposed' ? { ...event, cause: undefined } : event);
}

function describeOutage({ outage, durationMs }: Extract<Fact, { type: 'outage' }>): Description {
  const { fromMs, toMs, onset, minority } = outage;
  const span = `${onset === 'exact' && toMs ? '' : 'at least '}${formatSpan(durationMs)}`;
  const seenBy = minority.length > 0 ? `, as seen by ${minority.toSorted().join(', ')}` : '';
  const text = `no leader for ${span} from ${formatTimeOfDay(fromMs)}${seenBy}`;
  return toMs ? [`outage ended: ${text}`, 'warning'] : [`outage: ${text}`, 'bad'];
}

/** By event type. */
const tones: Readonly<Record<string, Tone>> = {
  alarm: 'bad',
  denied: 'warning',
  slow: 'warning',
  transfer: 'leader',
};

function seriesText(event: Report, count: number): string {
  const text = isAboutReporter(event) ? withReporters(event) : formatEvent(event);
  if (count === 1) return text;
  const noun = seriesKind(event);
  const last = isRoutine(event) ? `last at ${formatTimeOfDay(event.timeMs)}` : 'last';
  return `${count} ${noun ? `${noun}, ${last}` : 'times'}: ${text}`;
}

function withReporters(event: Report): string {
  return `${reporterList(event)}: ${formatEvent(event)}`;
}

function reporterList(event: Report): string {
  return reporters([event]).join(', ');
}
