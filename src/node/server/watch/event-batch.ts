import type { KeyEvent } from '../../kv/history/events.ts';

const limits = {
  /** A batch is no larger, unless its only event is. */
  bytesMax: 64 * 1024,
  /** What a batch takes in memory beside its events, about. */
  batchBytes: 512,
  /** What an event takes beside its key and values, about. */
  eventBytes: 64,
} as const;

export interface WatchedEvent extends KeyEvent {
  readonly revision: number;
}

export function watchedEvent(event: KeyEvent, revision: number): WatchedEvent {
  const { key, item, previous, expired, stamp } = event;
  return { key, item, previous, expired, stamp, revision };
}

/** Consecutive events of one range. All watches of the range share it, and its encodings. */
export class EventBatch {
  readonly events: WatchedEvent[];
  /** It has the rest of the last revision of the batch before it, and nothing else. */
  readonly isRest: boolean;
  #bytes: number = limits.batchBytes;
  #isPartial = false;
  #isSealed = false;
  #encodings: Map<symbol, Buffer> | undefined;

  constructor(events: WatchedEvent[] = [], isRest = false) {
    this.events = events;
    this.isRest = isRest;
    for (const event of events) this.#bytes += bytesOf(event);
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** The next batch has more events of the last revision. */
  get isPartial(): boolean {
    return this.#isPartial;
  }

  get isSealed(): boolean {
    return this.#isSealed;
  }

  /** 0 without events, like `lastRevision`. */
  get revision(): number {
    return this.events[0]?.revision ?? 0;
  }

  get lastRevision(): number {
    return this.events.at(-1)?.revision ?? 0;
  }

  /** Returns the batch that has taken the event: this one, or the next. */
  add(event: WatchedEvent): EventBatch {
    const bytes = this.#bytes + bytesOf(event);
    const goesOn = event.revision === this.lastRevision;
    const fits = this.events.length === 0 || (bytes <= limits.bytesMax && (goesOn || !this.isRest));
    if (fits && !this.#isSealed) {
      this.events.push(event);
      this.#bytes = bytes;
      return this;
    }
    this.#isPartial = goesOn;
    this.#isSealed = true;
    return new EventBatch([event], goesOn);
  }

  /** It takes no further events. To be called between two revisions. */
  seal(): void {
    this.#isSealed = true;
  }

  /** The same batch with fewer events, for one watch alone. */
  only(isWanted: (event: WatchedEvent) => boolean): EventBatch {
    const batch = new EventBatch(this.events.filter(isWanted), this.isRest);
    batch.#isPartial = this.#isPartial && batch.lastRevision === this.lastRevision;
    return batch;
  }

  /** Calls `encode` only for the first watch that asks for an encoding of this name. Symbols compare fastest. */
  encoded(name: symbol, encode: (batch: EventBatch) => Buffer): Buffer {
    this.#encodings ??= new Map();
    let bytes = this.#encodings.get(name);
    if (bytes === undefined) {
      bytes = encode(this);
      this.#encodings.set(name, bytes);
    }
    return bytes;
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
