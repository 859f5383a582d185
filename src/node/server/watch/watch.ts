import type { MokvError } from '../../../shared/errors.ts';
import type { KeyRange } from '../../kv/key-range.ts';
import type { Actor } from '../actor.ts';
import { compactedError } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';
import { EventBatch } from './event-batch.ts';
import type { LargeRevision } from './large-revision.ts';
import { Replay } from './replay.ts';

const limits = {
  /** Maximum work a watch does each time it is scheduled. Each event sent and each KiB sent counts as one step. */
  sendStepsMax: 1024,
} as const;

/**
 * Delivers a watch's events to a client in one API's message format. An error from `send` or `poll` terminates the
 * watch.
 */
export interface WatchEncoder {
  /**
   * Returns undefined if a batch of this size can be sent now. Otherwise the watch awaits the promise, and fails if it
   * rejects.
   */
  waitForCapacity(bytes: number): Promise<unknown> | undefined;
  /** Whether the client has not read anything for a long time. */
  isStalled(): boolean;
  /** Called with events in order and without gaps. A batch may be empty. */
  send(batch: EventBatch): void;
  /**
   * Called twice a second. `behind` is an error if this node is stale, meaning that the watch may be missing changes
   * that other nodes have.
   */
  poll(behind: MokvError | undefined): void;
  /**
   * Called when the watch cannot continue on this node. COMPACTED means the next events are no longer in the history.
   */
  end(reason: unknown): void;
}

/** Who watches which range. It is reauthorized before each batch, and at each poll. */
export interface Watcher extends Actor {
  readonly range: KeyRange;
}

/** The hub operations that a watch depends on. */
export interface WatchHost {
  readonly node: LocalNode;
  behind(): MokvError | undefined;
  /** Maximum bytes queued per watch. */
  queuedBytesMax(): number;
  /** Subscribes the watch to changes in its range after the current revision, until the result is disposed. */
  join(watch: Watch): Disposable;
  /** Schedules the watch to send its queued events. */
  schedule(watch: Watch): void;
  forget(watch: Watch): void;
}

/**
 * An entry in a watch's send queue. The queue is a linked list because it is usually empty, and an array per watch
 * causes CPU cache misses when there are many watches.
 */
interface Queued {
  readonly changes: EventBatch | Replay;
  readonly pin: Disposable | undefined;
  next: Queued | undefined;
}

/**
 * One watch's send queue. It holds batches shared with its group (all watches on the same range), plus replays for
 * everything else: past revisions, large revisions and changes installed by a snapshot. When the queue is full, the
 * watch leaves its group. It rejoins once the client has drained the queue, and replays what it missed. It rejoins
 * before replaying so that the replay has a fixed end; otherwise it might never catch up with a busy store.
 */
export class Watch implements Disposable {
  readonly range: KeyRange;
  /** The first revision to send. May be in the future. */
  readonly firstRevision: number;
  /** Set if the node was stale when the watch started. The client is notified even if the node has since recovered. */
  readonly behindAtStart: MokvError | undefined;
  readonly #host: WatchHost;
  readonly #watcher: Watcher;
  readonly #encoder: WatchEncoder;
  #first: Queued | undefined;
  #last: Queued | undefined;
  /** Size of the queued batches, excluding the last one, which may still grow. */
  #queuedBytes = 0;
  #membership: Disposable | undefined;
  /** The first revision that was not queued. Meaningful only while the watch is unsubscribed from live events. */
  #missedRevision: number;
  /** Whether the watch is scheduled to send, or is waiting for the encoder to have capacity. */
  #isScheduled = false;
  #isClosed = false;

  constructor(host: WatchHost, watcher: Watcher, firstRevision: number, encoder: WatchEncoder) {
    this.#host = host;
    this.#watcher = watcher;
    this.range = watcher.range;
    this.firstRevision = firstRevision;
    this.#encoder = encoder;
    this.behindAtStart = host.behind();
    this.#missedRevision = firstRevision;
    this.#join();
  }

  /** Whether the queue is non-empty. */
  get isDue(): boolean {
    return this.#first !== undefined;
  }

  /** Whether the watch has sent every change up to the node's revision and will continue with the next one. */
  get isCaughtUp(): boolean {
    return (
      !(this.isDue || this.#isClosed) && this.firstRevision <= this.#host.node.summary.revision + 1
    );
  }

  /** The revision the current replay has reached. Undefined unless a replay is at the head of the queue. */
  get replayRevision(): number | undefined {
    const next = this.#first?.changes;
    return next instanceof Replay ? next.revision : undefined;
  }

  /** Queues a new batch of live events, which all watches on this range share. */
  offer(batch: EventBatch): void {
    if (batch.isContinuation || this.#admitOrPause(batch.revision)) this.#push(batch);
  }

  /**
   * Queues the events of a revision that is too large for the batches shared between watches. This watch replays the
   * revision separately instead.
   */
  offerLarge(large: LargeRevision): void {
    const { change } = large;
    if (this.#admitOrPause(change.revision))
      this.#push(Replay.fromRevision(change, this.range), large.pinFor(this));
  }

  /** Queues a replay from `revision` to the current revision, for changes that were not delivered as live events. */
  missed(revision: number): void {
    const { node } = this.#host;
    const first = Math.max(revision, this.firstRevision);
    if (first > node.summary.revision) return;
    this.#push(Replay.fromHistory(node, this.range, first, node.summary.revision));
  }

  /**
   * Sends queued batches until the encoder applies backpressure or the watch must yield. Returns the work done, in the
   * units of `sendStepsMax`.
   */
  sendQueued(): number {
    let steps = 1;
    try {
      for (
        let next = this.#first?.changes;
        next !== undefined;
        next = this.#nextReadyBatch(steps)
      ) {
        const capacity = this.#encoder.waitForCapacity(
          next instanceof Replay ? next.nextBytes : next.bytes,
        );
        if (capacity !== undefined) {
          capacity.then(
            () => this.#scheduleAgain(),
            (error: unknown) => this.end(error),
          );
          return steps;
        }
        const batch = this.#take(next);
        steps += next === batch ? batch.events.length + batch.bytes / 1024 : limits.sendStepsMax;
        this.#send(batch);
      }
    } catch (error) {
      this.end(error);
    }
    this.#scheduleAgain();
    return steps;
  }

  /**
   * Periodic health check. Terminates the watch if its client has stalled and its queued events have been compacted,
   * which frees those events. Otherwise passes `behind`, the error for a stale node, to the encoder. That error is
   * suppressed during a replay of past events, which even a stale node serves correctly.
   */
  poll(behind: MokvError | undefined): void {
    const { node } = this.#host;
    const next = this.#first?.changes;
    const due = Math.max(next?.revision ?? Number.POSITIVE_INFINITY, this.firstRevision);
    try {
      this.#watcher.reauthorize();
      if (due <= node.summary.history.compactedRevision && this.#encoder.isStalled()) {
        throw compactedError(node, due);
      }
      this.#encoder.poll(next instanceof Replay ? undefined : (behind ?? this.behindAtStart));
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
    for (let queued = this.#first; queued; queued = queued.next) queued.pin?.[Symbol.dispose]();
    this.#first = undefined;
    this.#last = undefined;
    this.#leave();
    this.#host.forget(this);
  }

  #join(): void {
    this.#membership = this.#host.join(this);
    this.missed(this.#missedRevision);
  }

  #leave(): void {
    this.#membership?.[Symbol.dispose]();
    this.#membership = undefined;
  }

  /**
   * Returns whether the queue has room for this revision. If not, unsubscribes from live events until the queue drains.
   */
  #admitOrPause(revision: number): boolean {
    const last = this.#last?.changes;
    if (!last || this.#queuedBytes + last.bytes <= this.#host.queuedBytesMax()) return true;
    this.#missedRevision = revision;
    this.#leave();
    return false;
  }

  #push(changes: EventBatch | Replay, pin?: Disposable): void {
    const before = this.#last;
    this.#last = { changes, pin, next: undefined };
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

  /**
   * Returns the next queued batch if it should be sent before yielding to other watches. A batch that is still
   * collecting events is deferred so that it can grow, which results in fewer, larger messages.
   */
  #nextReadyBatch(steps: number): EventBatch | undefined {
    const next = this.#first?.changes;
    if (!(next instanceof EventBatch)) return undefined;
    return next.isContinuation || (next.isSealed && steps < limits.sendStepsMax) ? next : undefined;
  }

  #take(next: EventBatch | Replay): EventBatch {
    const { done, value: batch } =
      next instanceof Replay ? next.next() : { done: true, value: next };
    batch.seal();
    if (!done) return batch;
    this.#first?.pin?.[Symbol.dispose]();
    this.#first = this.#first?.next;
    if (this.isDue) this.#queuedBytes -= next.bytes;
    else {
      this.#last = undefined;
      if (this.#membership === undefined) this.#join();
    }
    return batch;
  }

  #send(batch: EventBatch): void {
    this.#watcher.reauthorize();
    const first = this.firstRevision;
    const isEarly = batch.events.length > 0 && batch.revision < first;
    this.#encoder.send(isEarly ? batch.filter(({ revision }) => revision >= first) : batch);
  }
}
