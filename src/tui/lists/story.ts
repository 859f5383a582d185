import { formatTimeOfDay } from '../../shared/quantity.ts';
import { type EventRow, eventText, eventTone } from './events.ts';
import type { Column, Tone } from './table.ts';

/** One line of the story: something that happened, of which the nodes may have reported many events. */
export interface Happening {
  /** That of its first event, so it stays the same while more events come. */
  readonly id: string;
  readonly timeMs: number;
  readonly text: string;
  readonly tone: Tone;
  /** Newest first. */
  readonly events: readonly EventRow[];
}

export const storyColumns: readonly Column<Happening>[] = [
  {
    name: 'TIME',
    align: 'left',
    hideOrder: 0,
    text: ({ timeMs }) => formatTimeOfDay(timeMs),
    tone: () => 'dim',
    sortKey: ({ timeMs }) => timeMs,
  },
  {
    name: 'EVENT',
    align: 'left',
    hideOrder: 0,
    flexible: { min: 30 },
    text: ({ text }) => text,
    tone: ({ tone }) => tone,
  },
];

/** Both lists have the newest first. */
export function storyOf(events: readonly EventRow[]): readonly Happening[] {
  return events.map((one) => ({
    ...one,
    text: eventText(one),
    tone: eventTone(one),
    events: [one],
  }));
}
