import { toFailure } from '../../api/error-status.ts';
import type { mokv } from '../../api/gen/messages.js';
import { keysService } from '../../api/services.ts';
import { errorFromFailure } from '../../api/status.ts';
import { MokvError } from '../../shared/errors.ts';
import type { CallLimits } from '../connection/call-limits.ts';
import type { Connection } from '../connection/connection.ts';
import type { CallOptions, RequestId } from '../kv-api.ts';
import { toCallError, toWriteError } from '../routing/call-errors.ts';
import { callKinds } from '../routing/call-kinds.ts';
import type { RoutedCalls } from '../routing/routed-calls.ts';
import type { Scope } from './core/call.ts';
import { Flight } from './core/flight.ts';
import { type Scheduler, limits as schedulerLimits } from './core/scheduler.ts';
import {
  joinScopes,
  messageOf,
  operationCall,
  type Request,
  type ScheduledCall,
} from './operation.ts';

const limits = {
  /** The most that a server accepts in one message. */
  operationsMax: 1000,
} as const;

/** One operation in a batch. `requestId` is set if the caller supplied one for a write. */
export interface BatchedOperation {
  readonly operation: mokv.v1.IOperation;
  readonly requestId: RequestId | undefined;
}

/** Runs operations in order, in as many Batch RPCs as their size requires. */
export class BatchTransport {
  /** The keys of all the operations. */
  readonly scope: Scope;
  readonly #calls: RoutedCalls;
  readonly #scheduler: Scheduler<Request>;
  readonly #parts: readonly ScheduledCall[];
  readonly #results: mokv.v1.IOperationResult[] = [];

  constructor(
    calls: RoutedCalls,
    scheduler: Scheduler<Request>,
    operations: readonly BatchedOperation[],
  ) {
    this.#calls = calls;
    this.#scheduler = scheduler;
    this.#parts = operations.map(({ operation, requestId }, index) => {
      const resolve = (result: mokv.v1.IOperationResult): void => {
        this.#results[index] = result;
      };
      const reject = (error: MokvError): void => resolve({ failure: toFailure(error) });
      return operationCall({ operation, options: {} }, requestId, { resolve, reject });
    });
    this.scope = joinScopes(this.#parts.map(({ scope }) => scope));
  }

  /** Resolves with a result for each operation. Rejects only if none of them can have taken effect. */
  async send(options: CallOptions): Promise<readonly mokv.v1.IOperationResult[]> {
    try {
      for (const parts of splitIntoMessages(this.#parts)) {
        await this.#calls.route(keysService.batch, callKinds.write, options, (connection, call) =>
          this.#attempt(parts, connection, call),
        );
      }
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      const open = this.#parts.filter(isOpen);
      const isUntouched = this.#parts.every((part) => isOpen(part) && part.unknown === undefined);
      for (const part of open) this.#scheduler.fail(part, error);
      if (isUntouched) throw error;
    }
    return this.#results;
  }

  async #attempt(
    parts: readonly ScheduledCall[],
    connection: Connection,
    call: CallLimits,
  ): Promise<void> {
    do {
      const flight = new Flight(parts.filter(isOpen), this.#scheduler, performance.now());
      try {
        const request = { operations: flight.calls.map(messageOf) };
        const { results } = await connection.unary(keysService.batch, request, call);
        for (const position of flight.calls.keys()) report(flight, position, results[position]);
      } catch (error) {
        const failure = toCallError(error, toWriteError);
        if (failure.code !== 'OUTCOME_UNKNOWN') throw failure;
        flight.onLost(failure, performance.now());
      }
      if (flight.failure !== undefined && parts.some(isOpen)) throw flight.failure;
    } while (parts.some(isOpen));
  }
}

/** Passes one result of a Batch or Pipeline response to its flight. */
export function report(
  flight: Flight<Request>,
  position: number,
  result: mokv.v1.IOperationResult | null | undefined,
): void {
  if (!result?.failure) flight.onResult(position, result ?? {});
  else flight.onFailure(position, errorFromFailure(result.failure), performance.now());
}

function isOpen({ state }: ScheduledCall): boolean {
  return state !== 'done';
}

function* splitIntoMessages(parts: readonly ScheduledCall[]): Generator<ScheduledCall[]> {
  let message: ScheduledCall[] = [];
  let bytes = 0;
  for (const part of parts) {
    bytes += part.scope.bytes;
    if (
      message.length === limits.operationsMax ||
      (message.length > 0 && bytes > schedulerLimits.rpcBytesMax)
    ) {
      yield message;
      message = [];
      bytes = part.scope.bytes;
    }
    message.push(part);
  }
  yield message;
}
