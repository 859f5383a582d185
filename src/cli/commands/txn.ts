import type { AnyOperation, AnyTransaction, TxnResult } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { malformedInputError } from '../../shared/failures.ts';
import { limits } from '../../shared/keys/size-limits.ts';
import { rejectFullKeyInput } from '../advice/check-path.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import { argument } from '../framework/arguments/flags.ts';
import { readDocument } from '../framework/arguments/read-input.ts';
import { noteFlag, requestIdFlag } from '../framework/arguments/write-options.ts';
import { defineCommand, type Run } from '../framework/command-context.ts';
import { txnUnlessErasing } from '../framework/empty-values.ts';
import {
  formatResultLine,
  missingKeyNote,
  toResultRecord,
} from '../framework/output/operation-output.ts';
import {
  formatWriteResult,
  isJson,
  printJson,
  printNote,
  printWarning,
  write,
} from '../framework/output/output.ts';
import { checkSafety } from '../framework/safety.ts';
import { checkDeletes, ifExistsFlag, looksLikeMany } from './shared/keys/key-operations.ts';

const flags = [ifExistsFlag, requestIdFlag, noteFlag];

export const command = defineCommand({
  sentence: 'Run an atomic compare/then/else transaction.',
  examples: ['mokv txn move.yaml', 'mokv txn - -j < move.yaml'],
  exitCodes: [0, 2, 4, 5, 6, 7],
  notes: `File format (all three lists are optional):
  compares:                          # all must succeed
    - {key: cfg/a, rev: 48213}       # mod revision; 0 if the key does not exist
    - {key: cfg/b, exists: true}
    - {key: cfg/c, value: on, is: not-equal}
                                     # rev create_rev version value value_b64;
                                     # is: equal (the default), not-equal, less, greater
  then:                              # runs if all comparisons succeed
    - {op: set, key: cfg/a, value: two, ttl: 30s}
    - {op: delete, key: cfg/b}
    - {op: delete_range, prefix: tmp/}
    - {op: touch, key: cfg/c, ttl: 1h}
    - {op: incr, key: cfg/generation, by: 1}
  else:                              # runs otherwise, with exit code 4
    - {op: get, key: cfg/a}
Use value_b64 for binary values.`,
  arguments: [argument('[file]', 'YAML or JSON file; reads stdin if omitted or -')],
  flags,
  schema: ({ z, operationResultShape, revisionSchema }) =>
    z.object({
      succeeded: z.boolean().describe('whether all comparisons succeeded'),
      rev: revisionSchema,
      results: z
        .array(z.object(operationResultShape))
        .describe('results of the executed operations, in order'),
    }),
  checkPaths: (run) => rejectFullKeyInput(run, 'txn'),
  action: txn,
});

async function txn(run: Run<typeof flags>, file: string | undefined): Promise<void> {
  const transaction = await readTransaction(run, file);
  checkSize(transaction);
  const { requestId } = run.options;
  const result = await withClient(run, async (client, call) => {
    // A retry must get the recorded result, although its keys are gone.
    if (requestId === undefined) await checkDeletes(run, client, findSuspects(transaction), call);
    return txnUnlessErasing(client, transaction, { ...call, requestId });
  });
  await print(run, transaction, result);
  await warnAboutNoOps(run, transaction, result);
  if (result.succeeded) return;
  throw new MokvError('CONDITION_FAILED', 'transaction comparison failed', {
    hint: transaction.failure.length === 0 ? undefined : 'the "else" operations were executed',
  });
}

/** Returns the operations whose name is written like a folder or a pattern, unless a comparison treats it as a key. */
function findSuspects({ compares, success, failure }: AnyTransaction): AnyOperation[] {
  return [...success, ...failure].filter((one) => {
    const name = 'key' in one ? one.key : (one.range.prefix ?? '');
    return looksLikeMany(name) && !compares.some(({ key }) => key === name);
  });
}

/**
 * Warns about an empty transaction, or operations that had no effect. These are easy to miss, because the command still
 * exits with code 0.
 */
async function warnAboutNoOps(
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
  }
}

async function readTransaction(run: Run, file: string | undefined): Promise<AnyTransaction> {
  const text = await readDocument(run, file);
  const [{ parseYaml }, { parseTransaction }] = await Promise.all([
    import('../../trees/formats/parse-yaml.ts'),
    import('./shared/keys/parse-operation.ts'),
  ]);
  const { value, risks } = parseYaml(text, 'the transaction');
  await checkSafety(run, ...risks);
  try {
    return parseTransaction(value ?? {});
  } catch (error) {
    throw error instanceof MokvError
      ? malformedInputError(
          'the transaction is malformed',
          error,
          "see 'mokv txn --help'; for one key, use 'mokv set --if-rev'",
        )
      : error;
  }
}

/** Checks limits locally, because the server would reject a very large request with a misleading message size error. */
function checkSize({ success, failure }: AnyTransaction): void {
  if (Math.max(success.length, failure.length) > limits.txnListMax) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `a transaction branch is limited to ${limits.txnListMax} operations`,
      {
        hint: "'mokv batch' has no operation limit, but is not atomic",
      },
    );
  }
  const sizes = [...success, ...failure].map((one) => (one.type === 'set' ? one.value.length : 0));
  const sizeBytes = sizes.reduce((sum, size) => sum + size, 0);
  if (sizeBytes <= limits.txnBytesMax) return;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `transaction too large: its values total ${sizeBytes} bytes`,
    {
      hint: `the limit is ${limits.txnBytesMax} bytes per transaction and ${limits.valueBytesMax} per value`,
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
      return result === undefined ? [] : [toResultRecord(operation, result)];
    });
    return printJson(run, [{ succeeded, rev: revision, results: records }]);
  }
  if (options.quiet) return;
  for (const [index, result] of results.entries()) {
    await write(stdout, formatResultLine(result, stdout));
    const note = missingKeyNote(operations[index], result);
    if (note) await printNote(run, note);
  }
  if (succeeded && results.length === 0) await write(stdout, `${formatWriteResult(revision)}\n`);
}
