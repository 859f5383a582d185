import type { RevisionChange } from '../../kv/history/history.ts';
import type { KeyRange } from '../../kv/key-range.ts';
import { internal } from '../actor.ts';
import { compactedError } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import { EventBatch, watchedEvent } from './event-batch.ts';

const limits = {
  /** Yield a batch, even if empty, after scanning this many events (a fraction of a millisecond). */
  stepsMax: 1024,
} as const;

/** Lazily produces event batches for a single watch, as fast as its client reads them. */
export class Replay {
  /**
   * The size of the events that this replay holds in memory, in bytes. 0 if it reads events from the store's history on
   * demand.
   */
  readonly bytes: number;
  readonly #batches: Iterator<EventBatch, EventBatch>;
  #revision: number;
  #next: IteratorResult<EventBatch, EventBatch> | undefined;

  /** Replays revisions `first` through `last`. `next` throws COMPACTED if one of them has been compacted. */
  static fromHistory(node: LocalNode, range: KeyRange, first: number, last: number): Replay {
    return new Replay(readHistory(node, first, last), range, first, 0);
  }

  /** Replays a single revision, which may have millions of events and be too large for the history. */
  static fromRevision(change: RevisionChange, range: KeyRange): Replay {
    return new Replay([change], range, change.revision, change.events.bytes);
  }

  private constructor(
    changes: Iterable<RevisionChange>,
    range: KeyRange,
    first: number,
    bytes: number,
  ) {
    this.bytes = bytes;
    this.#revision = first;
    this.#batches = this.#toBatches(changes, range);
  }

  /** The revision the replay has reached. */
  get revision(): number {
    return this.#next?.value.revision || this.#revision;
  }

  /** The size of the next batch in bytes. Throws the same errors as `next`. */
  get nextBytes(): number {
    this.#next ??= this.#batches.next();
    return this.#next.value.bytes;
  }

  /** Returns the next batch, which may be empty. `done` is set on the last batch. */
  next(): IteratorResult<EventBatch, EventBatch> {
    const next = this.#next ?? this.#batches.next();
    this.#next = undefined;
    return next;
  }

  *#toBatches(
    changes: Iterable<RevisionChange>,
    { start, end }: KeyRange,
  ): Generator<EventBatch, EventBatch> {
    let batch = new EventBatch();
    let steps = 0;
    for (const { revision, events } of changes) {
      this.#revision = revision;
      if (steps >= limits.stepsMax) {
        yield batch;
        batch = new EventBatch();
        steps = 0;
      }
      steps += events.parts.length;
      for (const event of events.between(start, end)) {
        const before = batch;
        batch = batch.add(watchedEvent(event, revision));
        if (batch !== before) yield before;
      }
    }
    return batch;
  }
}

function* readHistory(node: LocalNode, first: number, last: number): Generator<RevisionChange> {
  for (let revision = first; revision <= last; revision += 1) {
    yield changeAt(node, revision);
  }
}

/**
 * Looks up a revision in the history. This is a separate function so that a suspended generator holds no reference to
 * the history, which would keep it in memory after the store is replaced.
 */
function changeAt(node: LocalNode, revision: number): RevisionChange {
  // Like live events, these are authorized when the watch sends them.
  const { history } = node.read(internal);
  if (revision <= history.compactedRevision) throw compactedError(node, revision);
  return { revision, events: history.eventsAt(revision) };
}
