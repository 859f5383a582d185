import { mokv } from '../../../../api/gen/messages.js';
import { MokvError } from '../../../../shared/errors.ts';
import type { Pacer } from '../../../pacer/pacer.ts';
import { unanswered } from '../../memory/call-memory.ts';
import { invalid } from '../../refusals.ts';
import type { Caller } from '../../store/key-uses.ts';
import { failureOf, itemBytesOf, resultBytesOf, txnTooLarge } from '../response-of-outcome.ts';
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
  pacer: Pacer,
  operations: readonly mokv.v1.IOperation[],
): Promise<mokv.v1.IOperationResult[]> {
  receive(operations, pacer);
  return fitting(await executeAll(executorOf, operations), limits.answerBytesMax);
}

/** Resolves when there is room to encode the response. */
export async function batchAnswer(
  { memory }: Caller,
  results: mokv.v1.IOperationResult[],
): Promise<mokv.v1.IBatchResponse> {
  const bytes = results.reduce((sum, result) => sum + resultBytesOf(result), 0);
  const room = memory.roomFor(bytes);
  await (results.every(({ get }) => get) ? room : room?.catch(unanswered));
  return { results };
}

/** Takes note of the operations of one message, and returns about how many bytes they have. @throws INVALID_ARGUMENT */
export function receive(operations: readonly mokv.v1.IOperation[], pacer: Pacer): number {
  const count = operations.length;
  if (count === 0) throw invalid('a batch without operations');
  if (count > limits.operationsMax)
    throw invalid(`${count} operations in a batch, at most ${limits.operationsMax} are allowed`);
  const bytes = operations.reduce((sum, one) => sum + requestBytesOf(one), 0);
  pacer.noteCall(bytes / count, count);
  return bytes;
}

/** Plain gets and sets are most of all operations, and are counted without the encoder. */
function requestBytesOf(operation: mokv.v1.IOperation): number {
  const plain = operation.set?.condition ? undefined : (operation.set ?? operation.get);
  return plain ? itemBytesOf(plain) : mokv.v1.Operation.encode(operation).len;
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
