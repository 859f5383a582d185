import type { mokv } from '../../../../api/gen/messages.js';
import type { CommandOutcome } from '../../../kv/commands/command.ts';
import type { StoreClock } from '../../local-node.ts';
import { usesOf } from '../../store/key-uses.ts';
import type { KeyCommand } from '../../store/store-service.ts';
import type { WriteListener } from '../../store/store-writes.ts';
import { outcomeResultOf, resultOfOutcome } from '../response-of-outcome.ts';
import type { KeyOrder, WriteScope } from './key-order.ts';
import { Completion } from './key-order.ts';

type Result = mokv.v1.IOperationResult;

/** What the writes share that a caller has submitted together. */
export interface Submission {
  readonly operations: readonly mokv.v1.IOperation[];
  readonly clock: StoreClock;
  readonly order: WriteOrder;
  /** `done` is what the metrics record, if the caller cannot be told that. */
  answer(position: number, result: Result, done?: Result): void;
  /** Makes the result of an operation that ended with this error. */
  failed(error: unknown): Result;
}

/** The place of a write in a KeyOrder. */
interface Place {
  readonly keys: WriteScope['keys'];
  /** Resolves when the earlier writes of its keys are answered. */
  readonly earlier: Promise<void> | undefined;
  readonly answered: Completion;
}

/** A write of a batch or a pipeline that is not answered yet. */
export class PendingWrite implements WriteListener {
  readonly command: KeyCommand;
  place: Place | undefined;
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
      result = resultOfOutcome(operations[this.#position] ?? {}, outcome, clock);
    } catch (error) {
      result = failed(error);
      // It was applied, and has read too much for an answer.
      if (outcome.type === 'txn') this.#done = outcomeResultOf(outcome, clock);
    }
    order.settle(this, result);
  }

  failed(error: unknown): void {
    this.#submission.order.settle(this, this.#submission.failed(error));
  }

  answer(result: Result): void {
    this.#submission.answer(this.#position, result, this.#done);
  }
}

/**
 * Keeps the writes of one caller in the order of their keys. While the caller only writes, and the results come in the
 * order of the writes, a queue does that. Only otherwise are the writes indexed by their keys, which costs more.
 */
export class WriteOrder {
  readonly #keys: KeyOrder;
  /** The oldest is first. It is empty unless `#keys` is. */
  readonly #queue: PendingWrite[] = [];

  constructor(keys: KeyOrder) {
    this.#keys = keys;
  }

  /** Resolves when the write overtakes no earlier read; undefined when it need not wait. */
  add(write: PendingWrite): Promise<void> | undefined {
    if (!this.#keys.isEmpty) return this.#index(write);
    this.#queue.push(write);
    return undefined;
  }

  /** Must be called before a read enters the order of the keys. */
  indexAll(): void {
    if (this.#queue.length === 0) return;
    for (const write of this.#queue.splice(0)) void this.#index(write);
  }

  /** Answers the write when the earlier writes of its keys are answered. */
  settle(write: PendingWrite, result: Result): void {
    if (this.#queue[0] === write) this.#queue.shift();
    else this.indexAll();
    const earlier = write.place?.earlier;
    if (earlier === undefined) this.#answer(write, result);
    else void earlier.then(() => this.#answer(write, result));
  }

  #index(write: PendingWrite): Promise<void> | undefined {
    const scope = scopeOf(write.command);
    const before = this.#keys.beforeWrite(scope);
    const answered = new Completion();
    write.place = { keys: scope.keys, earlier: this.#keys.writesOf(scope), answered };
    this.#keys.addWrite(scope, answered);
    return before;
  }

  #answer(write: PendingWrite, result: Result): void {
    write.answer(result);
    if (write.place === undefined) return;
    const { keys, answered } = write.place;
    for (const key of keys) this.#keys.ended(key, answered);
    answered.complete();
  }
}

/** Includes the keys that a transaction only reads, so that later operations on them wait for it. */
function scopeOf(command: KeyCommand): WriteScope {
  const used = [...new Set(usesOf(command).map(({ keys }) => keys))];
  return {
    keys: used.filter((keys) => typeof keys === 'string'),
    ranges: used.filter((keys) => typeof keys === 'object'),
  };
}
