import type { AnyTransaction, TxnResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { withClient } from '../../arguments/connection-options.ts';
import { argument } from '../../arguments/flags.ts';
import { rangeText } from '../../arguments/key-argument.ts';
import { readDocument } from '../../arguments/read-input.ts';
import { doneText, noteFlag, requestIdFlag } from '../../arguments/write-options.ts';
import { defineCommand, type Run } from '../../command-context.ts';
import { malformed } from '../../errors.ts';
import { isJson, printJson, printNote, printWarning, write } from '../../output/output.ts';
import { txnWithMarkers } from './marker-keys.ts';
import { absenceNote, lineOfResult, recordOfResult } from './operation-output.ts';

export const command = defineCommand({
  sentence: 'Compare keys, then do one of two lists of operations, at one revision or not at all.',
  examples: ['mokv txn move.yaml', 'mokv txn - -j < move.yaml'],
  exitCodes: [0, 2, 4, 5, 6, 7],
  notes: `The file, in which every list may be missing:
  compares:                          # all must hold
    - {key: cfg/a, rev: 48213}       # its last change; 0: it does not exist
    - {key: cfg/b, exists: true}
    - {key: cfg/c, value: on, is: not-equal}
                                     # rev create_rev version value value_b64;
                                     # is: equal (the default), not-equal, less, greater
  then:                              # done when they do
    - {op: set, key: cfg/a, value: two, ttl: 30s}
    - {op: delete, key: cfg/b}
    - {op: delete_range, prefix: tmp/}
    - {op: touch, key: cfg/c, ttl: 1h}
    - {op: incr, key: cfg/generation, by: 1}
  else:                              # done when one does not; then the exit code is 4
    - {op: get, key: cfg/a}
A value of bytes stands under value_b64.`,
  arguments: [argument('[file]', 'YAML or JSON; - or none: stdin')],
  flags: [requestIdFlag, noteFlag],
  schema: ({ z, operationResultShape, revisionSchema }) =>
    z.object({
      succeeded: z.boolean().describe('all comparisons held'),
      rev: revisionSchema,
      results: z.array(z.object(operationResultShape)).describe('of what was done, in order'),
    }),
  action: txn,
});

async function txn(run: Run<typeof requestIdFlag>, file: string | undefined): Promise<void> {
  const transaction = await transactionOf(run, file);
  checkSize(transaction);
  const { requestId } = run.options;
  const result = await withClient(run, (client, call) =>
    txnWithMarkers(client, transaction, { ...call, requestId }),
  );
  await print(run, transaction, result);
  await warnOfNoEffect(run, transaction, result);
  if (result.succeeded) return;
  throw new MokvError('CONDITION_FAILED', 'a comparison does not hold', {
    hint: transaction.failure.length === 0 ? undefined : 'the operations of "else" were done',
  });
}

/** These cases exit with 0, and are easy to miss among the results. */
async function warnOfNoEffect(
  run: Run,
  { compares, success, failure }: AnyTransaction,
  { succeeded, results }: TxnResult,
): Promise<void> {
  if (compares.length + success.length + failure.length === 0)
    await printWarning(run, 'the transaction is empty');
  for (const [index, operation] of (succeeded ? success : failure).entries()) {
    const result = results[index];
    if (operation.type === 'touch' && result?.type === 'failure')
      await printNote(run, `no TTL was changed: ${result.error.message}`);
    const isPattern = operation.type === 'deleteRange' && operation.range.prefix?.includes('*');
    if (isPattern && result?.type === 'deleteRange' && result.deleted === 0)
      await printNote(run, `no keys to delete ${rangeText(operation.range)}: * is not a wildcard`);
  }
}

async function transactionOf(run: Run, file: string | undefined): Promise<AnyTransaction> {
  const text = await readDocument(run, file);
  const [{ parseYaml }, { parseTransaction }] = await Promise.all([
    import('../../arguments/parse-yaml.ts'),
    import('./parse-operation.ts'),
  ]);
  const { value, notes } = parseYaml(text, 'the transaction');
  for (const note of notes) await printWarning(run, note);
  try {
    return parseTransaction(value ?? {});
  } catch (error) {
    throw error instanceof MokvError ? malformed('the transaction is malformed', error) : error;
  }
}

/** A server would refuse a far too large request by the limit of all its messages, which misleads. */
function checkSize({ success, failure }: AnyTransaction): void {
  if (Math.max(success.length, failure.length) > limits.txnListMax) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `a branch of a transaction has at most ${limits.txnListMax} operations`,
      {
        hint: "'mokv batch' runs any number, but not atomically",
      },
    );
  }
  const sizes = [...success, ...failure].map((one) => (one.type === 'set' ? one.value.length : 0));
  const sizeBytes = sizes.reduce((sum, size) => sum + size, 0);
  if (sizeBytes <= limits.txnBytesMax) return;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `the values of the transaction have ${sizeBytes} bytes`,
    {
      hint: `a transaction has at most ${limits.txnBytesMax} bytes, and a value ${limits.valueBytesMax}`,
    },
  );
}

async function print(
  run: Run,
  { success, failure }: AnyTransaction,
  { succeeded, revision, results }: TxnResult,
): Promise<void> {
  const { stdout, options } = run;
  const operations = succeeded ? success : failure;
  if (isJson(options.output)) {
    const records = operations.flatMap((operation, index) => {
      const result = results[index];
      return result === undefined ? [] : [recordOfResult(operation, result)];
    });
    return printJson(run, [{ succeeded, rev: revision, results: records }]);
  }
  if (options.quiet) return;
  for (const [index, result] of results.entries()) {
    await write(stdout, lineOfResult(result, stdout));
    const note = absenceNote(operations[index], result);
    if (note) await printNote(run, note);
  }
  if (succeeded && results.length === 0) await write(stdout, `${doneText(revision)}\n`);
}
