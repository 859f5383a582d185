import type { mokv } from '../../api/gen/messages.js';
import { formatAge, formatTimeOfDay } from '../../shared/text/quantity.ts';
import type { Tone } from '../../terminal/styled-text.ts';
import type { Column } from './table.ts';
import { textColumn } from './table.ts';

/** An event that one or several nodes reported. */
export interface EventRow {
  /** A unique id: the node that reported the event first, and its cursor there. */
  readonly id: string;
  readonly timeMs: number;
  /** All nodes that reported the same event within some seconds. */
  readonly seenBy: readonly string[];
  readonly type: string;
  readonly text: string;
  readonly cause: string | undefined;
  readonly fields?: Readonly<Record<string, string>>;
}

export function eventOf({
  nodeId,
  cursor,
  timeMs,
  type,
  text,
  cause,
  fields,
}: mokv.v1.ClusterEvent): EventRow {
  return {
    id: `${nodeId} ${timeMs} ${cursor}`,
    timeMs,
    seenBy: [nodeId],
    type,
    text,
    cause: cause === '' ? undefined : cause,
    fields,
  };
}

export const eventColumns: readonly Column<EventRow>[] = [
  textColumn('TIME', 0, ({ timeMs }) => formatTimeOfDay(timeMs)),
  { name: 'TYPE', align: 'left', hideOrder: 2, text: ({ type }) => type },
  textColumn('EVENT', 0, eventText, { flexible: { min: 30 } }),
  textColumn('SEEN BY', 1, ({ seenBy }) => seenBy.join(' ')),
];

export function eventText({ text, cause }: EventRow): string {
  return cause === undefined ? text : `${text} (${cause})`;
}

/** A duration within a sentence, as in "0.3 s", "12 s" or "3m". */
export function spanText(ms: number): string {
  if (ms >= 60_000) return formatAge(ms);
  return `${ms < 10_000 ? Math.max(Math.round(ms / 100), 1) / 10 : Math.floor(ms / 1000)} s`;
}

export function eventTone({ type }: EventRow): Tone {
  switch (type) {
    case 'alarm':
    case 'member-failed':
      return 'bad';
    case 'denied':
    case 'slow':
    case 'election':
    case 'step-down':
    case 'drain':
      return 'warning';
    case 'leader':
    case 'transfer':
      return 'leader';
    default:
      return 'normal';
  }
}
