import type { mokv } from '../../../../api/gen/messages.js';
import type { CommandOutcome } from '../../../kv/commands/command.ts';
import type { StoreClock } from '../../local-node.ts';
import { keyAccessesOf } from '../../store/key-access.ts';
import type { KeyCommand } from '../../store/store-service.ts';
import type { WriteListener } from '../../store/store-writes.ts';
import { toOperationResult, toRecordedResult } from '../responses.ts';
import type { KeyOrder, WriteScope } from './key-order.ts';
import { Completion } from './key-order.ts';

type Result = mokv.v1.IOperationResult;

/** State shared by writes that were submitted together. */
export interface Submission {
  readonly operations: readonly mokv.v1.IOperation[];
  readonly clock: StoreClock;
  readonly order: WriteOrder;
  /** Delivers a result. If an oversized result was replaced by an error, `done` is the real result, for metrics. */
  respond(position: number, result: Result, done?: Result): void;
  /** Converts an error to an operation result. */
  failed(error: unknown): Result;
}

/** A pending write's entry in the index that orders operations on the same key (`KeyOrder`). */
interface OrderEntry {
  readonly keys: WriteScope['keys'];
  /** Resolves when earlier writes to the same keys have finished. */
  readonly earlier: Promise<void> | undefined;
  readonly finished: Completion;
}

/** A batch or pipeline write that is awaiting its result. */
export class PendingWrite implements WriteListener {
  readonly command: KeyCommand;
  orderEntry: OrderEntry | undefined;
  /** The next write in the queue of `WriteOrder`. */
  next: PendingWrite | undefined;
  readonly #position: number;
  readonly #submission: Submission;
  #done: Result | undefined;

  constructor(command: KeyCommand, position: number, submission: Submission) {
    this.command = command;
    this.#position = position;
    this.#submission = submission;
  }

  applied(outcome: CommandOutcome): void {
    const { operations, clock, order, failed } = this.#submission;
    let result: Result;
    try {
      result = toOperationResult(operations[this.#position] ?? {}, outcome, clock);
    } catch (error) {
      result = failed(error);
      // The transaction was applied, but its results are too large to return. The client gets an error, so keep the
      // real result for metrics.
      if (outcome.type === 'txn') this.#done = toRecordedResult(outcome, clock);
    }
    order.settle(this, result);
  }

  failed(error: unknown): void {
    this.#submission.order.settle(this, this.#submission.failed(error));
  }

  respond(result: Result): void {
    this.#submission.respond(this.#position, result, this.#done);
  }
}

/**
 * Delivers one caller's write results in per-key order. A plain queue is enough while there are no reads and results
 * arrive in order. Otherwise it falls back to a more expensive per-key index.
 */
export class WriteOrder {
  readonly #keys: KeyOrder;
  /** The ends of a queue of pending writes. It is a fast path, used only while the per-key index (`#keys`) is empty. */
  #oldest: PendingWrite | undefined;
  #newest: PendingWrite | undefined;

  constructor(keys: KeyOrder) {
    this.#keys = keys;
  }

  /** Adds a write. Returns a promise if it must wait for earlier reads. */
  add(write: PendingWrite): Promise<void> | undefined {
    if (!this.#keys.isEmpty) return this.#index(write);
    if (this.#newest === undefined) this.#oldest = write;
    else this.#newest.next = write;
    this.#newest = write;
    return undefined;
  }

  /**
   * Moves writes from the fast-path queue into the per-key index. Must be called before adding a read, so that the read
   * can find earlier writes to its keys.
   */
  indexAll(): void {
    while (this.#oldest !== undefined) void this.#index(this.#dequeue(this.#oldest));
  }

  /** Delivers the result once earlier writes to the same keys have finished. */
  settle(write: PendingWrite, result: Result): void {
    if (this.#oldest === write) this.#dequeue(write);
    else this.indexAll();
    const earlier = write.orderEntry?.earlier;
    if (earlier === undefined) this.#respond(write, result);
    else void earlier.then(() => this.#respond(write, result));
  }

  #dequeue(oldest: PendingWrite): PendingWrite {
    this.#oldest = oldest.next;
    if (oldest.next === undefined) this.#newest = undefined;
    oldest.next = undefined;
    return oldest;
  }

  #index(write: PendingWrite): Promise<void> | undefined {
    const scope = scopeOf(write.command);
    const before = this.#keys.beforeWrite(scope);
    const finished = new Completion();
    write.orderEntry = { keys: scope.keys, earlier: this.#keys.writesOf(scope), finished };
    this.#keys.addWrite(scope, finished);
    return before;
  }

  #respond(write: PendingWrite, result: Result): void {
    write.respond(result);
    if (write.orderEntry === undefined) return;
    const { keys, finished } = write.orderEntry;
    for (const key of keys) this.#keys.ended(key, finished);
    finished.complete();
  }
}

/**
 * Returns the keys and ranges that a command accesses. Includes keys that a transaction only reads, so that later
 * operations on them wait for the transaction.
 */
function scopeOf(command: KeyCommand): WriteScope {
  const used = [...new Set(keyAccessesOf(command).map(({ keys }) => keys))];
  return {
    keys: used.filter((keys) => typeof keys === 'string'),
    ranges: used.filter((keys) => typeof keys === 'object'),
  };
}
