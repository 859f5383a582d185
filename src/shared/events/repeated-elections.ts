import { count, formatAge } from '../text/quantity.ts';
import type { WireEvent } from './cluster-event.ts';

// Without a quorum, each node starts the same election every second or two.

const limits = { summaryMs: 60_000 } as const;

type TimedEvent = WireEvent & { readonly timeMs: number };

/** An event, and the identical ones that followed it. */
export interface Repeated<Event extends TimedEvent> {
  readonly event: Event;
  readonly repeats: Event[];
}

/** Merges each node's identical elections, until that node's leader changes. The events are oldest first. */
export function collapseElections<Event extends TimedEvent>(
  events: readonly Event[],
  nodeOf: (event: Event) => string,
): readonly Repeated<Event>[] {
  const rows: Repeated<Event>[] = [];
  const open = new Map<string, Repeated<Event>>();
  for (const event of events) {
    const election = open.get(nodeOf(event));
    if (election && isRepeat(election.event, event)) {
      election.repeats.push(event);
      continue;
    }
    const row = { event, repeats: [] };
    rows.push(row);
    if (endsRepeats(event)) open.set(nodeOf(event), row);
  }
  return rows;
}

/** Does the same for one node's stream: forwards the first election, and then a summary of its repeats each minute. */
export class ElectionFilter<Event extends TimedEvent> {
  #last: Event | undefined;
  #held: Event[] = [];

  /** @returns the rows to print now. */
  add(event: Event): readonly Repeated<Event>[] {
    if (this.#last && isRepeat(this.#last, event)) {
      this.#held.push(event);
      const heldMs = event.timeMs - (this.#held[0]?.timeMs ?? 0);
      return heldMs < limits.summaryMs ? [] : this.#release();
    }
    if (!endsRepeats(event)) return [{ event, repeats: [] }];
    this.#last = event;
    return [...this.#release(), { event, repeats: [] }];
  }

  #release(): readonly Repeated<Event>[] {
    const [event, ...repeats] = this.#held.splice(0);
    return event ? [{ event, repeats }] : [];
  }
}

/** For example ", 34 times in 50s". Empty for a single event. */
export function formatRepeats({ event, repeats }: Repeated<TimedEvent>): string {
  const last = repeats.at(-1);
  if (last === undefined) return '';
  return `, ${count(repeats.length + 1, 'time')} in ${formatAge(last.timeMs - event.timeMs)}`;
}

function isRepeat(first: WireEvent, { type, text, cause }: WireEvent): boolean {
  return type === 'election' && text === first.text && cause === first.cause;
}

function endsRepeats({ type }: WireEvent): boolean {
  return ['election', 'leader', 'start'].includes(type);
}
