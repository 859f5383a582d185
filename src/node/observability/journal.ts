import type { ClusterEvent, WireEvent } from '../../shared/events/cluster-event.ts';
import { encodeEvent } from '../../shared/events/event-codec.ts';

const limits = { eventsMax: 10_000 } as const;

export interface JournalEvent extends WireEvent {
  /** The position of the event, from 1. The events of earlier starts come first. */
  readonly cursor: number;
  /** The time of the event in Unix milliseconds. */
  readonly timeMs: number;
}

/** Keeps the newest events of this node, so that operators can find out what happened and why. */
export class Journal {
  readonly #now: () => number;
  readonly #events: JournalEvent[];
  readonly #followers = new Set<(event: JournalEvent) => void>();
  #cursor: number;

  /**
   * @param now Unix milliseconds.
   * @param past The events of earlier starts, oldest first.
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
    // A tenth of the events is removed at a time. Removing one for each new event would take longer than everything
    // else here.
    if (this.#events.length > limits.eventsMax * 1.1) {
      this.#events.splice(0, this.#events.length - limits.eventsMax);
    }
    for (const follower of this.#followers) follower(event);
  }

  /** The remembered events after this cursor, oldest first. */
  after(cursor: number): readonly JournalEvent[] {
    const first = this.#events.findIndex((event) => event.cursor > cursor);
    return first === -1
      ? []
      : this.#events.slice(Math.max(first, this.#events.length - limits.eventsMax));
  }

  /** Calls the follower with each new event until the returned function is called. The follower must not throw. */
  follow(follower: (event: JournalEvent) => void): () => void {
    this.#followers.add(follower);
    return () => this.#followers.delete(follower);
  }
}
