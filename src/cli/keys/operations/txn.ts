import type { Command } from 'commander';
import type { TxnResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { jsonText } from '../../../shared/quoted.ts';
import { limits } from '../../../shared/size-limits.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { readDocument } from '../../arguments/read-input.ts';
import {
  addRequestIdOption,
  doneText,
  type RequestIdOptions,
} from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { isJson, printNote, printWarnings, write } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { absenceNote, lineOfResult, recordOfResult } from './operation-output.ts';
import type { ParsedTransaction } from './parse-operation.ts';

interface TxnOptions extends ClientCommandOptions, RequestIdOptions {}

export function register(program: Command, context: CommandContext): void {
  const command = program.command('txn').argument('[file]', 'YAML or JSON; - or none: stdin');
  command.optionsGroup('Command:');
  addHelp(command, {
    sentence:
      'Compare keys, then do one of two lists of operations, at one revision or not at all.',
    examples: ['mokv txn move.yaml', 'mokv txn - -j < move.yaml'],
    exitCodes: [0, 2, 4, 5, 6, 7],
  });
  addRequestIdOption(command);
  command.addHelpText('after', `\n${formatHelp}`);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((file: string | undefined, options: TxnOptions) => txn(context, file, options));
}

export const schemas: SchemasOf = ({ z, operationResultShape, revisionSchema }) => ({
  txn: {
    json: z.object({
      succeeded: z.boolean().describe('all comparisons held'),
      rev: revisionSchema,
      results: z.array(z.object(operationResultShape)).describe('of what was done, in order'),
    }),
  },
});

const formatHelp = `The file, in which every list may be missing:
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
  else:                              # done when one does not; then the exit code is 4
    - {op: get, key: cfg/a}
A value of bytes stands under value_b64.`;

async function txn(
  context: CommandContext,
  file: string | undefined,
  options: TxnOptions,
): Promise<void> {
  const transaction = await transactionOf(context, file, options);
  checkSize(transaction);
  const { requestId } = options;
  const result = await withClient(context, options, (client, call) =>
    client.txn(transaction, { ...call, requestId }),
  );
  await print(context, options, transaction, result);
  if (result.succeeded) return;
  throw new MokvError('CONDITION_FAILED', 'a comparison does not hold', {
    hint: transaction.failure.length === 0 ? undefined : 'the operations of "else" were done',
  });
}

async function transactionOf(
  context: CommandContext,
  file: string | undefined,
  options: TxnOptions,
): Promise<ParsedTransaction> {
  const text = await readDocument(context, file);
  const [{ malformedDocument, parseYaml }, { parseTransaction }] = await Promise.all([
    import('../../arguments/parse-yaml.ts'),
    import('./parse-operation.ts'),
  ]);
  const { value, notes } = parseYaml(text, 'the transaction');
  await printWarnings(context, options, notes);
  try {
    return parseTransaction(value ?? {});
  } catch (error) {
    throw error instanceof MokvError ? malformedDocument('the transaction', error) : error;
  }
}

/** Of a request that is far too large, a server can only name the limit of all its messages. */
function checkSize({ success, failure }: ParsedTransaction): void {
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
  { stdout, stderr }: CommandContext,
  options: TxnOptions,
  { success, failure }: ParsedTransaction,
  { succeeded, revision, results }: TxnResult,
): Promise<void> {
  const operations = succeeded ? success : failure;
  if (isJson(options.output)) {
    const records = operations.flatMap((operation, index) => {
      const result = results[index];
      return result === undefined ? [] : [recordOfResult(operation, result)];
    });
    const record = { succeeded, rev: revision, results: records };
    await write(stdout, `${jsonText(record)}\n`);
    return;
  }
  if (options.quiet) return;
  for (const [index, result] of results.entries()) {
    await write(stdout, lineOfResult(result, stdout));
    const note = absenceNote(operations[index], result);
    if (note) await printNote({ stderr }, options, note);
  }
  if (succeeded && results.length === 0) await write(stdout, `${doneText(revision)}\n`);
}
