import type { KeyEvent } from '../../kv/history/events.ts';

const limits = {
  /** Maximum batch size, exceeded only by a batch with a single event. */
  bytesMax: 64 * 1024,
  /** Approximate overhead per batch, excluding its events. */
  batchBytes: 512,
  /** Approximate overhead per event, excluding its key and values. */
  eventBytes: 64,
} as const;

export interface WatchedEvent extends KeyEvent {
  readonly revision: number;
}

export function watchedEvent(event: KeyEvent, revision: number): WatchedEvent {
  const { key, item, previous, expired, stamp } = event;
  return { key, item, previous, expired, stamp, revision };
}

/** Consecutive events for one range. All watches on the range share the batch and its encodings. */
export class EventBatch {
  readonly events: WatchedEvent[];
  /** Whether this batch holds only further events from the previous batch's last revision. */
  readonly isContinuation: boolean;
  #bytes: number = limits.batchBytes;
  #isPartial = false;
  #isSealed = false;
  #encodings: Map<symbol, Buffer> | undefined;

  constructor(events: WatchedEvent[] = [], isContinuation = false) {
    this.events = events;
    this.isContinuation = isContinuation;
    for (const event of events) this.#bytes += bytesOf(event);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Whether the last revision continues in the next batch. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  get isSealed(): boolean {
    return this.#isSealed;
  }

  /** The first event's revision, or 0 if the batch is empty. */
  get revision(): number {
    return this.events[0]?.revision ?? 0;
  }

  get lastRevision(): number {
    return this.events.at(-1)?.revision ?? 0;
  }

  /** Adds the event to this batch, or to a new one if it does not fit. Returns the batch used. */
  add(event: WatchedEvent): EventBatch {
    const bytes = this.#bytes + bytesOf(event);
    const isSameRevision = event.revision === this.lastRevision;
    const fits =
      this.events.length === 0 ||
      (bytes <= limits.bytesMax && (isSameRevision || !this.isContinuation));
    if (fits && !this.#isSealed) {
      this.events.push(event);
      this.#bytes = bytes;
      return this;
    }
    this.#isPartial = isSameRevision;
    this.#isSealed = true;
    return new EventBatch([event], isSameRevision);
  }

  /** Closes the batch to further events. Call only between revisions. */
  seal(): void {
    this.#isSealed = true;
  }

  /** Returns a filtered copy for a single watch. */
  filter(isWanted: (event: WatchedEvent) => boolean): EventBatch {
    const batch = new EventBatch(this.events.filter(isWanted), this.isContinuation);
    batch.#isPartial = this.#isPartial && batch.lastRevision === this.lastRevision;
    return batch;
  }

  /**
   * Caches the result of `encode` under `name` for other watches. The name is a symbol because symbols compare fastest.
   */
  encoded(name: symbol, encode: (batch: EventBatch) => Buffer): Buffer {
    this.#encodings ??= new Map();
    return this.#encodings.getOrInsertComputed(name, () => encode(this));
  }
}

function bytesOf({ key, item, previous, stamp }: KeyEvent): number {
  const stampBytes = (stamp?.length ?? 0) + (previous?.stamp?.length ?? 0);
  return (
    limits.eventBytes +
    stampBytes +
    key.length +
    (item?.value.length ?? 0) +
    (previous?.value.length ?? 0)
  );
}
