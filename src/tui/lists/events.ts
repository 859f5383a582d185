import type { mokv } from '../../api/gen/messages.js';
import type { WireEvent } from '../../shared/events/cluster-event.ts';
import { formatEvent, withDetails } from '../../shared/events/format-event.ts';
import {
  collapseElections,
  formatRepeats,
  type Repeated,
} from '../../shared/events/repeated-elections.ts';
import { formatTimeOfDay, formatTtl } from '../../shared/text/quantity.ts';
import type { Column } from './table.ts';
import { textColumn } from './table.ts';

/** An event reported by one or more nodes. */
export interface EventRow extends WireEvent {
  /** A unique ID based on the first reporting node and that node's event cursor. */
  readonly id: string;
  readonly timeMs: number;
  /** All nodes that reported this event within a few seconds of each other. */
  readonly seenBy: readonly string[];
  /** The reports that were merged into this event, which have their own times and fields. */
  readonly merged?: readonly EventRow[];
}

export function toEventRow(event: mokv.v1.ClusterEvent): EventRow {
  const { nodeId, cursor, timeMs, type, text, cause, fields } = event;
  const id = `${nodeId} ${timeMs} ${cursor}`;
  return { id, timeMs, seenBy: [nodeId], type, text, cause: cause || undefined, fields };
}

/**
 * Returns the event table's columns. Piped output uses the event text as sent by the server, which is stable across
 * versions.
 */
export function eventColumns(isTerminal: boolean): readonly Column<Repeated<EventRow>>[] {
  const text = (row: Repeated<EventRow>): string =>
    isTerminal
      ? formatEvent(row.event) + formatRepeats(row)
      : withDetails(row.event.text, [row.event.cause]);
  return [
    textColumn('TIME', 0, ({ event }) => formatTimeOfDay(event.timeMs)),
    textColumn('TYPE', 2, ({ event }) => event.type),
    textColumn('EVENT', 0, text, { flexible: { min: 30 } }),
    textColumn('SEEN BY', 1, ({ event }) => event.seenBy.join(' ')),
  ];
}

/** Merges identical elections. The events and the result are newest first. */
export function withoutRepeats<Row extends EventRow>(
  events: readonly Row[],
): readonly Repeated<Row>[] {
  return collapseElections(events.toReversed(), ({ seenBy }) => seenBy.join()).toReversed();
}

/** Formats a duration for use in a sentence, e.g. "0.3 s", "12 s" or "3m20s". */
export function formatSpan(ms: number): string {
  if (ms >= 60_000) return formatTtl(ms);
  return `${ms < 10_000 ? Math.max(Math.round(ms / 100), 1) / 10 : Math.floor(ms / 1000)} s`;
}

/** Whether the event is a notice that a busy node repeats every few seconds. */
export function isRoutine({ type, fields }: EventRow): boolean {
  return type === 'snapshot' || (type === 'slow' && fields?.code !== 'stalled');
}
