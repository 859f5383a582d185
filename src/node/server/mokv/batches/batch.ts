import type { mokv } from '../../../../api/gen/messages.js';
import { MokvError } from '../../../../shared/errors.ts';
import { failureOf, resultBytesOf, txnTooLarge } from '../response-of-outcome.ts';
import { type ExecutorOf, executeAll } from './operation-executor.ts';

const limits = {
  /** Operations of one message, in a batch and in a pipeline. */
  operationsMax: 1000,
  /** The size of an answer. Clients of gRPC accept 4 MiB by default. */
  answerBytesMax: 3.5 * 1024 * 1024,
} as const;

/** Executes the operations of a Batch request. Rejects only before the first of them, or because of a bug. */
export async function runBatch(
  executorOf: ExecutorOf,
  operations: readonly mokv.v1.IOperation[],
): Promise<mokv.v1.IOperationResult[]> {
  checkOperationCount(operations.length);
  return fitting(await executeAll(executorOf, operations), limits.answerBytesMax);
}

/** @throws INVALID_ARGUMENT */
export function checkOperationCount(count: number): void {
  if (count === 0) throw new MokvError('INVALID_ARGUMENT', 'a batch without operations');
  if (count > limits.operationsMax) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `${count} operations in a batch, at most ${limits.operationsMax} are allowed`,
    );
  }
}

/** @throws OUTCOME_UNKNOWN when the transaction was applied but its answer is too large to send. */
export function fittingTxn(response: mokv.v1.ITxnResponse): mokv.v1.ITxnResponse {
  const bytes = resultBytesOf({ txn: response });
  if (bytes <= limits.answerBytesMax) return response;
  throw txnTooLarge(bytes, response.revision ?? 0);
}

/** Replaces each result that does not fit into the answer with a failure that says so. */
export function fitting(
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
    return { failure: failureOf(tooLarge(result)) };
  });
}

function tooLarge({ get }: mokv.v1.IOperationResult): MokvError {
  const hint = 'ask for less in one batch';
  return get
    ? new MokvError('RESOURCE_EXHAUSTED', 'the answer to the batch has no room for the value', {
        hint,
      })
    : new MokvError('OUTCOME_UNKNOWN', 'it was done, but the batch has no room for the answer', {
        hint,
      });
}
