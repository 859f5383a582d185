import type { ClusterEvent, WireEvent } from '../../shared/events/cluster-event.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';

const limits = { eventsMax: 10_000 } as const;

export interface JournalEvent extends WireEvent {
  /** 1-based position in the journal. Events from previous runs come first. */
  readonly cursor: number;
  /** The time of the event in Unix milliseconds. */
  readonly timeMs: number;
}

/** Retains this node's recent events for troubleshooting. */
export class Journal {
  readonly #now: () => number;
  readonly #events: JournalEvent[];
  readonly #listeners = new Set<(event: JournalEvent) => void>();
  #cursor: number;

  /**
   * @param now Returns Unix milliseconds.
   * @param past Events from previous runs, oldest first.
   */
  constructor(now: () => number, past: readonly Omit<JournalEvent, 'cursor'>[] = []) {
    this.#now = now;
    this.#events = past.map((event, position) => ({ ...event, cursor: position + 1 }));
    this.#cursor = past.length;
  }

  record(entry: ClusterEvent): void {
    this.#cursor += 1;
    const event = { ...encodeEvent(entry), cursor: this.#cursor, timeMs: this.#now() };
    this.#events.push(event);
    // Trim in batches of 10%, because removing one event per insert would dominate the cost of recording.
    if (this.#events.length > limits.eventsMax * 1.1) {
      this.#events.splice(0, this.#events.length - limits.eventsMax);
    }
    for (const listener of this.#listeners) listener(event);
  }

  /** Returns the retained events after `cursor`, oldest first. */
  after(cursor: number): readonly JournalEvent[] {
    const first = this.#events.findIndex((event) => event.cursor > cursor);
    return first === -1
      ? []
      : this.#events.slice(Math.max(first, this.#events.length - limits.eventsMax));
  }

  /** Subscribes to new events and returns an unsubscribe function. The listener must not throw. */
  follow(listener: (event: JournalEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }
}
