import type { MokvError } from '../../../shared/errors.ts';
import type { KeyRange } from '../../kv/key-range.ts';
import type { LocalNode } from '../local-node.ts';
import { compacted } from '../refusals.ts';
import { EventBatch } from './event-batch.ts';
import type { LargeRevision } from './large-revision.ts';
import { Replay } from './replay.ts';

const limits = {
  /** What a watch sends in one turn, in events and in KiB. */
  turnStepsMax: 1024,
} as const;

/** Takes the events of a watch to a client, in the messages of one API. What `send` or `look` throws ends the watch. */
export interface WatchEncoder {
  /** Undefined if it can take a batch of this size. Otherwise the watch waits for the promise, and ends if that rejects. */
  room(bytes: number): Promise<unknown> | undefined;
  /** Whether the client has not read anything for a long time. */
  isStalled(): boolean;
  /** Gets the events in order, without a gap. A batch may be empty. */
  send(batch: EventBatch): void;
  /** Is called twice a second. With `behind`, the watch may lack changes that other nodes have. */
  look(behind: MokvError | undefined): void;
  /** The watch cannot go on at this node, and is closed. COMPACTED means that the history lacks what is due. */
  end(reason: unknown): void;
}

/** What a watch needs of the hub. */
export interface WatchHost {
  readonly node: LocalNode;
  behind(): MokvError | undefined;
  /** How much may wait for the reader of one watch. */
  queuedBytesMax(): number;
  /** The watch is offered all changes of its range after the present revision, until the result is disposed of. */
  join(watch: Watch): Disposable;
  /** The watch gets a turn. */
  schedule(watch: Watch): void;
  forget(watch: Watch): void;
}

/** The queue of a watch is a list, because it is mostly empty: with many watches, their arrays are not in the CPU's cache. */
interface Queued {
  readonly changes: EventBatch | Replay;
  readonly kept: Disposable | undefined;
  next: Queued | undefined;
}

/**
 * What one watch has still to send. Its queue holds the batches of its group, and replays for what they do not have:
 * the past, a large revision, and what a snapshot brought. When the queue is full, the watch leaves the group. It joins
 * again when its reader has emptied the queue, with a replay of the time between.
 */
export class Watch implements Disposable {
  readonly range: KeyRange;
  /** The first revision whose changes it sends. It may be still to come. */
  readonly firstRevision: number;
  /** If the node was out of touch when the watch began, its client is told so even if that has passed. */
  readonly behindAtStart: MokvError | undefined;
  readonly #host: WatchHost;
  readonly #encoder: WatchEncoder;
  #first: Queued | undefined;
  #last: Queued | undefined;
  /** Without the last one in the queue, which may still grow. */
  #queuedBytes = 0;
  #placeInGroup: Disposable | undefined;
  /** While it is out of its group: the first revision that is not in the queue. */
  #missedRevision: number;
  /** It has a turn to come, or waits for room. */
  #isScheduled = false;
  #isClosed = false;

  constructor(host: WatchHost, range: KeyRange, firstRevision: number, encoder: WatchEncoder) {
    this.#host = host;
    this.range = range;
    this.firstRevision = firstRevision;
    this.#encoder = encoder;
    this.behindAtStart = host.behind();
    this.#missedRevision = firstRevision;
    this.#join();
  }

  /** Whether it may have something to send. */
  get isDue(): boolean {
    return this.#first !== undefined;
  }

  /** Whether it has sent every change up to the node's revision, and would go on right after that. */
  get isAtPresent(): boolean {
    return !(this.isDue || this.#isClosed) && this.firstRevision <= this.#host.node.revision + 1;
  }

  /** The revision that its replay has reached; undefined if a batch of its group is next, or nothing. */
  get replayRevision(): number | undefined {
    const next = this.#first?.changes;
    return next instanceof Replay ? next.revision : undefined;
  }

  /** The group has begun a batch. */
  offer(batch: EventBatch): void {
    if (batch.isRest || this.#staysFor(batch.revision)) this.#push(batch);
  }

  /** A revision that is too large to be shared has events in the range. */
  offerLarge(large: LargeRevision): void {
    const { change } = large;
    if (this.#staysFor(change.revision))
      this.#push(Replay.ofRevision(change, this.range), large.keepFor(this));
  }

  /** The group was not told of the changes from this revision to the present one. */
  missed(revision: number): void {
    const { node } = this.#host;
    const first = Math.max(revision, this.firstRevision);
    if (first > node.revision) return;
    this.#push(Replay.ofHistory(node, this.range, first, node.revision));
  }

  /** Sends what is next, if the reader has room. Returns a measure of the work. */
  takeTurn(): number {
    let steps = 1;
    try {
      for (let next = this.#first?.changes; next !== undefined; next = this.#nextInTurn(steps)) {
        const room = this.#encoder.room(next instanceof Replay ? next.nextBytes : next.bytes);
        if (room !== undefined) {
          room.then(
            () => this.#scheduleAgain(),
            (error: unknown) => this.end(error),
          );
          return steps;
        }
        const batch = this.#take(next);
        steps += next === batch ? batch.events.length + batch.bytes / 1024 : limits.turnStepsMax;
        this.#send(batch);
      }
    } catch (error) {
      this.end(error);
    }
    this.#scheduleAgain();
    return steps;
  }

  /** A reader that never reads may keep only what the history keeps anyway. A replay is the same on every node. */
  look(behind: MokvError | undefined): void {
    const { node } = this.#host;
    const next = this.#first?.changes;
    const due = Math.max(next?.revision ?? Number.POSITIVE_INFINITY, this.firstRevision);
    try {
      if (due <= node.history.compactedRevision && this.#encoder.isStalled()) {
        throw compacted(node, due);
      }
      this.#encoder.look(next instanceof Replay ? undefined : (behind ?? this.behindAtStart));
    } catch (error) {
      this.end(error);
    }
  }

  end(reason: unknown): void {
    if (this.#isClosed) return;
    this[Symbol.dispose]();
    this.#encoder.end(reason);
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (let queued = this.#first; queued; queued = queued.next) queued.kept?.[Symbol.dispose]();
    this.#first = undefined;
    this.#last = undefined;
    this.#leave();
    this.#host.forget(this);
  }

  #join(): void {
    this.#placeInGroup = this.#host.join(this);
    this.missed(this.#missedRevision);
  }

  #leave(): void {
    this.#placeInGroup?.[Symbol.dispose]();
    this.#placeInGroup = undefined;
  }

  /** Leaves the group if the queue has no room for this revision. */
  #staysFor(revision: number): boolean {
    const last = this.#last?.changes;
    if (!last || this.#queuedBytes + last.bytes <= this.#host.queuedBytesMax()) return true;
    this.#missedRevision = revision;
    this.#leave();
    return false;
  }

  #push(changes: EventBatch | Replay, kept?: Disposable): void {
    const before = this.#last;
    this.#last = { changes, kept, next: undefined };
    if (before === undefined) this.#first = this.#last;
    else {
      before.next = this.#last;
      this.#queuedBytes += before.changes.bytes;
    }
    if (!this.#isScheduled) this.#scheduleAgain();
  }

  #scheduleAgain(): void {
    this.#isScheduled = this.isDue;
    if (this.#isScheduled) this.#host.schedule(this);
  }

  /** A batch that is still open is left to grow until the next turn, so that all of its group get few and large ones. */
  #nextInTurn(steps: number): EventBatch | undefined {
    const next = this.#first?.changes;
    if (!(next instanceof EventBatch)) return undefined;
    return next.isRest || (next.isSealed && steps < limits.turnStepsMax) ? next : undefined;
  }

  #take(next: EventBatch | Replay): EventBatch {
    const { done, value: batch } =
      next instanceof Replay ? next.next() : { done: true, value: next };
    batch.seal();
    if (!done) return batch;
    this.#first?.kept?.[Symbol.dispose]();
    this.#first = this.#first?.next;
    if (this.isDue) this.#queuedBytes -= next.bytes;
    else {
      this.#last = undefined;
      if (this.#placeInGroup === undefined) this.#join();
    }
    return batch;
  }

  #send(batch: EventBatch): void {
    const first = this.firstRevision;
    const isEarly = batch.events.length > 0 && batch.revision < first;
    this.#encoder.send(isEarly ? batch.only(({ revision }) => revision >= first) : batch);
  }
}
