import { toFailure } from '../../../../api/error-status.ts';
import { mokv } from '../../../../api/gen/messages.js';
import { MokvError } from '../../../../shared/errors.ts';
import type { Pacer } from '../../../runtime/pacer/pacer.ts';
import { invalid } from '../../errors.ts';
import { throwResponseLost } from '../../memory/call-memory.ts';
import type { StoreCall } from '../../store/key-access.ts';
import { itemBytesOf, resultBytesOf, txnTooLarge } from '../responses.ts';
import { type ExecutorFactory, executeAll } from './operation-executor.ts';

export const limits = {
  /** Maximum operations per Batch or Pipeline message. */
  operationsMax: 1000,
  /** Maximum response size, below the gRPC client default of 4 MiB. */
  responseBytesMax: 3.5 * 1024 * 1024,
} as const;

/**
 * Executes a Batch request. Once execution starts, failures are reported per operation; the promise rejects only on an
 * internal error.
 */
export async function runBatch(
  createExecutor: ExecutorFactory,
  pacer: Pacer,
  operations: readonly mokv.v1.IOperation[],
): Promise<mokv.v1.IOperationResult[]> {
  admitOperations(operations, pacer);
  return limitResults(await executeAll(createExecutor, operations), limits.responseBytesMax);
}

/** Resolves with the response once there is memory to encode it. */
export async function batchResponse(
  { memory }: StoreCall,
  results: mokv.v1.IOperationResult[],
): Promise<mokv.v1.IBatchResponse> {
  const bytes = results.reduce((sum, result) => sum + resultBytesOf(result), 0);
  const capacity = memory.reserveForResponse(bytes);
  await (results.every(({ get }) => get) ? capacity : capacity?.catch(throwResponseLost));
  return { results };
}

/**
 * Validates a message's operation count, reports the load to the pacer, and returns the approximate size in bytes.
 * @throws INVALID_ARGUMENT
 */
export function admitOperations(operations: readonly mokv.v1.IOperation[], pacer: Pacer): number {
  const count = operations.length;
  if (count === 0) throw invalid('the batch has no operations');
  if (count > limits.operationsMax)
    throw invalid(`the batch has ${count} operations (limit ${limits.operationsMax})`);
  const bytes = operations.reduce((sum, one) => sum + requestBytesOf(one), 0);
  pacer.noteCall(bytes / count, count);
  return bytes;
}

/** Estimates the size of plain gets and sets, the common case, without encoding them. */
function requestBytesOf(operation: mokv.v1.IOperation): number {
  const plain = operation.set?.condition ? undefined : (operation.set ?? operation.get);
  return plain ? itemBytesOf(plain) : mokv.v1.Operation.encode(operation).len;
}

/** @throws OUTCOME_UNKNOWN if the transaction was applied but its response is too large to send. */
export function checkTxnResponseSize(response: mokv.v1.ITxnResponse): mokv.v1.ITxnResponse {
  const bytes = resultBytesOf({ txn: response });
  if (bytes <= limits.responseBytesMax) return response;
  throw txnTooLarge(bytes, response.revision ?? 0);
}

/** Replaces each result that would exceed the response size limit with an error. */
export function limitResults(
  results: readonly mokv.v1.IOperationResult[],
  bytesMax: number,
): mokv.v1.IOperationResult[] {
  let bytes = 0;
  return results.map((result) => {
    const size = resultBytesOf(result);
    if (bytes + size <= bytesMax) {
      bytes += size;
      return result;
    }
    return { failure: toFailure(resultTooLargeError(result)) };
  });
}

function resultTooLargeError({ get }: mokv.v1.IOperationResult): MokvError {
  const hint = 'use smaller batches';
  return get
    ? new MokvError('RESOURCE_EXHAUSTED', 'the value does not fit in the batch response', {
        hint,
      })
    : new MokvError(
        'OUTCOME_UNKNOWN',
        'the operation was applied, but its result does not fit in the batch response',
        {
          hint,
        },
      );
}
