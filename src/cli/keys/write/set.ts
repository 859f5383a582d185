import { fstatSync } from 'node:fs';
import { type Command, Option } from 'commander';
import type { Condition, Item, SetResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/quoted.ts';
import { shellWord } from '../../../shared/shell-word.ts';
import {
  addConnectionOptions,
  type ClientCommandOptions,
  withClient,
} from '../../arguments/connection-options.ts';
import { parseTtl, parseWholeNumber } from '../../arguments/flags.ts';
import { checkKey, checkText } from '../../arguments/key-argument.ts';
import { readValue } from '../../arguments/read-input.ts';
import {
  addRequestIdOption,
  addRevisionCondition,
  doneText,
  type RequestIdOptions,
  revisionCondition,
} from '../../arguments/write-options.ts';
import type { CommandContext, SchemasOf } from '../../command-context.ts';
import { addHelp } from '../../help/command-help.ts';
import { isJson, printNote, printResult } from '../../output/output.ts';
import { addOutputOptions } from '../../output/output-options.ts';
import { metaFields, printValue, valueFields } from '../../output/value-output.ts';

interface SetOptions extends ClientCommandOptions, RequestIdOptions {
  readonly base64?: boolean;
  readonly ttl?: number;
  readonly keepTtl?: boolean;
  readonly lease?: number;
  readonly ifAbsent?: boolean;
  readonly ifRev?: number;
  readonly ifValue?: string;
  readonly prev?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('set')
    .argument('<key>', 'key to write')
    .argument('[value]', 'the value; - or none: stdin, @file: a file, @@x: the text @x')
    .optionsGroup('Command:');
  addHelp(command, {
    sentence: 'Write a key; done when a majority of the servers has it on disk.',
    examples: [
      'mokv set cfg/a 1',
      'mokv set cfg/logo @logo.png',
      'mokv set cfg/dump < dump.bin',
      "mokv set cfg/empty ''",
      'mokv set cfg/offset -- -5',
      'mokv set session/7 alice --ttl 30m',
      'mokv set nodes/web-1 up --lease 12',
      'mokv set cfg/a 2 --if-rev 48213',
      'mokv set jobs/42 done --request-id job-42',
    ],
    exitCodes: [0, 2, 3, 4, 5, 6, 7],
  });
  addOwnOptions(command);
  addOutputOptions(command);
  addConnectionOptions(command);
  command.action((key: string, value: string | undefined, options: SetOptions) =>
    set(context, { key, value }, options),
  );
}

export const schemas: SchemasOf = ({ z, keySchema, metaShape, revisionSchema, valueShape }) => ({
  set: {
    json: z.object({
      key: keySchema,
      rev: revisionSchema.optional(),
      created: z.boolean().optional().describe('it did not exist before'),
      previous: z
        .object({ ...valueShape, ...metaShape })
        .optional()
        .describe('under --prev, what was there before'),
    }),
  },
});

function addOwnOptions(command: Command): void {
  command.option('--base64', 'the value is given as Base64');
  command.option('--ttl <duration>', 'the key ends after this time, e.g. 30s or 7d', parseTtl);
  const keepTtl = new Option('--keep-ttl', 'the key ends when it would have ended');
  command.addOption(keepTtl.conflicts(['ttl', 'lease']));
  command.option(
    '--lease <lease>',
    "the key ends with this lease; see 'mokv lease'",
    parseWholeNumber,
  );
  const ifAbsent = new Option('--if-absent', 'only when the key does not exist');
  command.addOption(ifAbsent.conflicts(['ifRev', 'ifValue']));
  addRevisionCondition(command);
  const ifValue = new Option('--if-value <value>', 'only when the key has this value');
  command.addOption(ifValue.conflicts('ifRev'));
  command.option('--prev', 'print the value that was there before, byte for byte');
  addRequestIdOption(command);
}

interface SetArguments {
  readonly key: string;
  readonly value: string | undefined;
}

async function set(
  context: CommandContext,
  { key, value: argument }: SetArguments,
  options: SetOptions,
): Promise<void> {
  checkKey(key);
  if (argument === undefined && isAssignment(key) && context.stdin.isTTY) throw noValue(key);
  const value = await readValue(context, {
    argument,
    isLiteral: isAfterDashes(context.argv),
    isBase64: options.base64 ?? false,
  });
  const isEmptyInput = argument === undefined && value.length === 0;
  // The stdin of a shell is that of all its commands, and may be used up.
  const isUnmeant = isAssignment(key) || isDevice(context.stdin) || context.clients !== undefined;
  if (isEmptyInput && isUnmeant) throw noValue(key);
  const setOptions = {
    ...(options.ttl === undefined ? {} : { ttlMs: options.ttl }),
    ...(options.keepTtl ? { keepTtl: true } : {}),
    ...(options.prev ? { returnPrevious: true } : {}),
    leaseId: options.lease,
    condition: conditionOf(options),
    requestId: options.requestId,
  };
  const result = await withClient(context, options, (client, call) =>
    client.set(key, value, { ...call, ...setOptions }),
  );
  await print(context, options, key, result);
  if (isEmptyInput) {
    const hint = `an empty value that is meant: mokv set ${shellWord(key)} '', or - for stdin`;
    await printNote(context, options, `stdin was empty, and so is ${quoted(key)} now`, hint);
  } else if (isAssignment(key) && isAssignment(argument ?? '')) {
    await printNote(
      context,
      options,
      `one key was set, ${quoted(key)}`,
      "'mokv batch' sets several",
    );
  }
}

/** Whether the text looks like `name=value`. Base64 may end with =, and a URL has a ? before its first one. */
function isAssignment(text: string): boolean {
  return /^[^=?\s]+=[^=]/.test(text);
}

/** Cron, CI and `ssh -n` give a command /dev/null. A pipe or a file was given on purpose, even an empty one. */
function isDevice(stdin: CommandContext['stdin']): boolean {
  return 'fd' in stdin && typeof stdin.fd === 'number' && fstatSync(stdin.fd).isCharacterDevice();
}

function noValue(key: string): MokvError {
  const equals = key.indexOf('=');
  const words = isAssignment(key) ? [key.slice(0, equals), key.slice(equals + 1)] : [key, 'VALUE'];
  return new MokvError('USAGE', `there is no value for the key ${quoted(key)}`, {
    hint: `mokv set ${words.map(shellWord).join(' ')}; for an empty value: mokv set ${shellWord(key)} ''`,
  });
}

function conditionOf({ ifAbsent, ifRev, ifValue }: SetOptions): Condition | undefined {
  if (ifAbsent) return { type: 'absent' };
  if (ifValue === undefined) return revisionCondition(ifRev);
  return { type: 'value', value: Buffer.from(checkText('the value', ifValue)) };
}

async function print(
  context: CommandContext,
  options: SetOptions,
  key: string,
  { revision, created, previous }: SetResult,
): Promise<void> {
  const { stdout } = context;
  if (options.prev && !isJson(options.output)) {
    if (previous === undefined) return printNote(context, options, `${quoted(key)} is new`);
    // The --base64 of this command is about its input.
    return printValue(previous.value, { ...options, base64: false }, stdout);
  }
  const known = revision === 0 ? {} : { rev: revision, created };
  const record = { key, ...known, ...previousField(previous) };
  await printResult(context, options, { text: doneText(revision), record });
}

function previousField(previous: Item | undefined): object {
  if (previous === undefined) return {};
  return { previous: { ...valueFields(previous.value), ...metaFields(previous) } };
}

/** Whether `--` precedes the value, which is the last word. Then the value is literal, even if it begins with @. */
function isAfterDashes(argv: readonly string[]): boolean {
  const dashes = argv.indexOf('--');
  return dashes >= 0 && dashes < argv.length - 1;
}
