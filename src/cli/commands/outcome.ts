import type { RequestId } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { count } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument } from '../framework/arguments/flags.ts';
import { parseRequestId } from '../framework/arguments/write-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { formatResult, outcomeFields } from '../framework/output/operation-output.ts';
import { formatWriteResult, isJson, printNote, printResult } from '../framework/output/output.ts';

export const command = defineCommand({
  sentence: 'Show the result of a recent write by its request ID.',
  examples: ['mokv outcome job-42', 'mokv outcome 4f0c2a61-3d2e-4c55-9a0e-51f2b8a7d0c9/1 -j'],
  exitCodes: [0, 2, 3, 4, 5, 6],
  arguments: [
    argument('<id>', 'request ID, from an error message or --request-id', parseRequestId),
  ],
  schema: ({ z, operationResultShape }) =>
    z.object({
      id: z.string().describe('request ID, as CLIENT/NUMBER'),
      ...operationResultShape,
      succeeded: z
        .boolean()
        .optional()
        .describe('whether all comparisons succeeded (transactions only)'),
      granted_ttl_ms: z
        .number()
        .optional()
        .describe('TTL of the lease in lease_id (lease grants only)'),
    }),
  action: outcome,
});

async function outcome(run: Run, request: RequestId): Promise<void> {
  const found = await withClient(run, (client, call) => client.outcome(request, call));
  const name = `${request.client}/${request.sequence}`;
  if (!found.known) {
    const quotes = request.client.startsWith('"')
      ? '; omit the quotes around an Idempotency-Key'
      : '';
    throw new MokvError('NOT_FOUND', `no write found for request ID ${quoted(name)}`, {
      hint: `the write was not applied, its result has expired, or another user sent it${quotes}`,
    });
  }
  const { result, txn, lease } = found;
  if (txn !== undefined && (txn.succeeded || isJson(run.options.output))) {
    const record = { id: name, succeeded: txn.succeeded, rev: txn.revision };
    await printResult(run, { text: formatWriteResult(txn.revision), record });
  }
  // Fail with the same error as the original write.
  if (result.type === 'failure') throw result.error;
  if (txn !== undefined) return;
  if (lease !== undefined) {
    const record = { id: name, lease_id: `${lease.id}`, granted_ttl_ms: lease.ttlMs };
    return printResult(run, { text: `${lease.id}`, record });
  }
  const text = result.type === 'get' ? 'OK' : formatResult(result);
  await printResult(run, { text, record: { id: name, ...outcomeFields(result) } });
  if (result.type === 'delete' || result.type === 'deleteRange') {
    await printNote(run, `${count(Number(result.deleted), 'key')} deleted`);
  }
}
