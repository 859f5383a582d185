import { toFailure } from '../../api/error-status.ts';
import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { errorFromFailure } from '../../api/status.ts';
import { MokvError } from '../../shared/errors.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { CallOptions, RequestId } from '../kv-api.ts';
import { canResume, toCallError, toWriteError, toWriteFailure } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import { withRequestId } from './kv-messages.ts';
import { asRetryable, type SentWrite, type Writes } from './writes.ts';

/** One operation in a batch. `requestId` is set if the caller supplied one for a write. */
export interface BatchedOperation {
  readonly message: mokv.v1.IOperation;
  readonly requestId: RequestId | undefined;
}

/**
 * Runs the operations in order and returns a result for each. Retries operations that failed without effect, and writes
 * with an unknown outcome if they have a request ID.
 */
export async function runBatch(
  calls: RoutedCalls,
  writes: Writes,
  operations: readonly BatchedOperation[],
  options: CallOptions,
): Promise<readonly mokv.v1.IOperationResult[]> {
  const parts = operations.map((operation) => new BatchPart(operation, writes));
  const attempt = async (connection: Connection, call: CallLimits): Promise<void> => {
    const open = parts.filter((part) => part.result === undefined);
    await send(open, connection, call);
    keepOrder(open);
    const next = open.find((part) => part.result === undefined)?.next;
    if (next === 'without id') await attempt(connection, call);
    else if (next !== undefined) throw canResume(next) ? next : asRetryable(next);
  };
  try {
    await calls.run(keysService.batch, callKinds.write, options, attempt);
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    if (parts.every((part) => part.isUntouched)) {
      for (const part of parts) writes.close(part);
      throw error;
    }
    for (const part of parts) part.end(error);
  }
  return parts.map((part) => part.result ?? {});
}

async function send(
  parts: readonly BatchPart[],
  connection: Connection,
  call: CallLimits,
): Promise<void> {
  try {
    const request = { operations: parts.map((part) => part.message()) };
    const { results } = await connection.unary(keysService.batch, request, call);
    for (const [index, part] of parts.entries()) part.handleResult(results[index] ?? {});
  } catch (error) {
    const failure = toCallError(error, toWriteError);
    if (failure.code !== 'OUTCOME_UNKNOWN') throw failure;
    for (const part of parts) part.fail(failure);
  }
}

/** Keeps a retry from changing the order of the operations on a key. */
function keepOrder(parts: readonly BatchPart[]): void {
  for (const [index, part] of parts.entries()) {
    if (part.result !== undefined) continue;
    const later = parts
      .slice(index + 1)
      .filter((other) => !other.isUntouched && other.mayShareKey(part));
    if (later.some((other) => other.hasOvertaken(part))) part.abandon();
    else if (!part.isRead) for (const other of later) other.rereadAfter(part);
  }
}

/** Tracks one operation across attempts until its result is final. */
class BatchPart implements SentWrite {
  result: mokv.v1.IOperationResult | undefined;
  /** Why the last attempt produced no result, as returned by `Writes.handleFailure`. */
  next: MokvError | 'without id' | undefined;
  id: RequestId | undefined;
  readonly chosenId: RequestId | undefined;
  readonly needsId: boolean;
  hasId = false;
  unknown: MokvError | undefined;
  readonly #message: mokv.v1.IOperation;
  readonly #writes: Writes;

  constructor({ message, requestId }: BatchedOperation, writes: Writes) {
    this.#message = message;
    this.chosenId = requestId;
    this.needsId = Boolean(message.increment);
    this.#writes = writes;
  }

  /** True if no attempt so far could have taken effect. */
  get isUntouched(): boolean {
    return this.result === undefined && this.unknown === undefined;
  }

  get isRead(): boolean {
    return Boolean(this.#message.get);
  }

  mayShareKey(other: BatchPart): boolean {
    return (
      covers(this.#message, keyOf(other.#message)) || covers(other.#message, keyOf(this.#message))
    );
  }

  /** Whether this is a write that a retry of `earlier` could follow. Resent writes keep their order by request ID. */
  hasOvertaken(earlier: BatchPart): boolean {
    if (this.isRead || !earlier.isUntouched) return false;
    const failure = this.result?.failure;
    const isUnknown = this.unknown !== undefined || failure?.code === 'OUTCOME_UNKNOWN';
    return (this.result !== undefined && !failure) || (earlier.isRead && isUnknown);
  }

  abandon(): void {
    const message =
      'the operation was interrupted, and a retry would run after a later write to its key';
    const error = new MokvError('UNAVAILABLE', message, {
      hint: 'it had no effect; send it again',
    });
    this.#end({ failure: toFailure(error) });
  }

  /** Discards a read's result, which has missed `write`. A follower rejects writes, but serves reads. */
  rereadAfter(write: BatchPart): void {
    if (!this.isRead) return;
    this.result = undefined;
    this.next = write.next;
  }

  /** Builds the message for the next attempt. */
  message(): mokv.v1.IOperation {
    if (this.isRead) return this.#message;
    return withRequestId(this.#message, this.#writes.nextId(this));
  }

  handleResult(result: mokv.v1.IOperationResult): void {
    if (result.failure) this.fail(toWriteFailure(errorFromFailure(result.failure)));
    else this.#end(result);
  }

  /** Handles an attempt that failed or lost its connection before the result arrived. */
  fail(failure: MokvError): void {
    if (this.isRead && failure.code === 'OUTCOME_UNKNOWN') {
      // Reads have no side effects, so they are always safe to retry.
      this.next = failure;
      return;
    }
    const next = this.#writes.handleFailure(this, failure);
    this.next = next;
    if (next !== 'without id' && !canResume(next)) this.#end({ failure: toFailure(next) });
  }

  /** Finalizes the result once retries have stopped. `last` is the error that failed the call. */
  end(last: MokvError): void {
    if (this.result !== undefined) return;
    const failure = this.next instanceof MokvError ? this.next : last;
    const outcome = this.#writes.finalError(this, failure);
    this.result = { failure: toFailure(outcome instanceof MokvError ? outcome : failure) };
  }

  #end(result: mokv.v1.IOperationResult): void {
    this.result = result;
    this.#writes.close(this);
  }
}

/** A range counts as all keys with its prefix. */
function covers(operation: mokv.v1.IOperation, key: string): boolean {
  return operation.deleteRange ? key.startsWith(keyOf(operation)) : key === keyOf(operation);
}

function keyOf(operation: mokv.v1.IOperation): string {
  const { get, set, delete: deletion, touch, increment, deleteRange } = operation;
  return (get ?? set ?? deletion ?? touch ?? increment)?.key ?? deleteRange?.range?.prefix ?? '';
}
