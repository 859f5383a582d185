import { fstatSync } from 'node:fs';
import type { Condition, SetResult } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { metaFields, valueFields } from '../../../shared/keys/key-json.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { withClient } from '../../arguments/connection-options.ts';
import {
  argument,
  flag,
  type OptionsOf,
  parseTtl,
  parseWholeNumber,
} from '../../arguments/flags.ts';
import { checkKey, checkText } from '../../arguments/key-argument.ts';
import { readValue } from '../../arguments/read-input.ts';
import {
  doneText,
  ifRevFlag,
  noteFlag,
  requestIdFlag,
  revisionCondition,
} from '../../arguments/write-options.ts';
import { type CommandContext, defineCommand, type Run } from '../../command-context.ts';
import { isJson, printNote, printResult, printWarning } from '../../output/output.ts';
import { printValue } from '../../output/value-output.ts';
import { isAttended } from '../key-selection.ts';
import { type Place, pathHere } from '../key-to-paste.ts';
import { twinKeyHint } from '../slash-hint.ts';

const flags = [
  flag('--base64', 'the value is given as Base64'),
  flag('--ttl <duration>', 'the key ends after this time, e.g. 30s or 7d', parseTtl),
  flag('--keep-ttl', 'the key ends when it would have ended').conflicts(['ttl', 'lease']),
  flag('--lease <lease>', "the key ends with this lease; see 'mokv lease'", parseWholeNumber),
  flag('--if-absent', 'only when the key does not exist').conflicts(['ifRev', 'ifValue']),
  ifRevFlag,
  flag('--if-value <value>', 'only when the key has this value').conflicts('ifRev'),
  flag('--prev', 'print the value that was there before, byte for byte'),
  requestIdFlag,
  noteFlag,
];

export const command = defineCommand({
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
  arguments: [
    argument('<key>', 'key to write'),
    argument('[value]', 'the value; - or none: stdin, @file: a file, @@x: the text @x'),
  ],
  flags,
  schema: ({ z, keySchema, metaShape, revisionSchema, valueShape }) =>
    z.object({
      key: keySchema,
      rev: revisionSchema.optional(),
      created: z.boolean().optional().describe('it did not exist before'),
      previous: z
        .object({ ...valueShape, ...metaShape })
        .optional()
        .describe('under --prev, what was there before'),
    }),
  action: set,
});

async function set(run: Run<typeof flags>, key: string, typed: string | undefined): Promise<void> {
  const { options } = run;
  checkKey(key);
  if (typed === undefined && isAssignment(key) && run.stdin.isTTY) throw noValue(run, key);
  const value = await readValue(run, {
    argument: typed,
    isLiteral: isAfterDashes(run.argv),
    isBase64: options.base64 ?? false,
  });
  const isEmptyInput = typed === undefined && value.length === 0;
  // The stdin of a shell is that of all its commands, and may be used up.
  const isUnmeant = isAssignment(key) || isDevice(run.stdin) || run.clients !== undefined;
  if (isEmptyInput && isUnmeant) throw noValue(run, key);
  const setOptions = {
    ttlMs: options.ttl,
    keepTtl: options.keepTtl,
    returnPrevious: options.prev,
    leaseId: options.lease,
    condition: conditionOf(options),
    requestId: options.requestId,
  };
  const result = await withClient(run, (client, call) =>
    client.set(key, value, { ...call, ...setOptions }),
  );
  await print(run, key, result);
  await warnOfTwin(run, key, result);
  if (isEmptyInput) {
    const hint = `an empty value that is meant: mokv set ${shellWord(pathHere(run, key))} '', or - for stdin`;
    await printNote(run, `stdin was empty, and so is ${quoted(key)} now`, hint);
  } else if (isAssignment(key) && isAssignment(typed ?? '')) {
    await printNote(run, `one key was set, ${quoted(key)}`, "'mokv batch' sets several");
  } else if (/^\{\w+:.*\}$/.test(typed ?? '') && isAttended(run)) {
    const hint = `for JSON, use single quotes: mokv set ${shellWord(pathHere(run, key))} '{"a":1}'`;
    await printNote(
      run,
      `the shell may have removed double quotes from ${quoted(typed ?? '')}`,
      hint,
    );
  }
}

async function warnOfTwin(
  run: Run<typeof flags>,
  key: string,
  { created }: SetResult,
): Promise<void> {
  if (!created || !run.folder?.isTyped) return;
  const hint = await withClient(run, (client, call) => twinKeyHint(run, client, call, key));
  if (hint) await printWarning(run, `created a new key ${quoted(key)}`, hint);
}

/** Whether the text looks like `name=value`. Base64 may end with =, and a URL has a ? before its first one. */
function isAssignment(text: string): boolean {
  return /^[^=?\s]+=[^=]/.test(text);
}

/** Cron, CI and `ssh -n` give a command /dev/null. A pipe or a file was given on purpose, even an empty one. */
function isDevice(stdin: CommandContext['stdin']): boolean {
  return 'fd' in stdin && typeof stdin.fd === 'number' && fstatSync(stdin.fd).isCharacterDevice();
}

function noValue(place: Place, key: string): MokvError {
  const path = pathHere(place, key);
  const equals = path.indexOf('=');
  const words = isAssignment(path)
    ? [path.slice(0, equals), path.slice(equals + 1)]
    : [path, 'VALUE'];
  return new MokvError('USAGE', `there is no value for the key ${quoted(key)}`, {
    hint: `mokv set ${words.map(shellWord).join(' ')}; for an empty value: mokv set ${shellWord(path)} ''`,
  });
}

function conditionOf({ ifAbsent, ifRev, ifValue }: OptionsOf<typeof flags>): Condition | undefined {
  if (ifAbsent) return { type: 'absent' };
  if (ifValue === undefined) return revisionCondition(ifRev);
  return { type: 'value', value: Buffer.from(checkText('the value', ifValue)) };
}

async function print(
  run: Run<typeof flags>,
  key: string,
  { revision, created, previous }: SetResult,
): Promise<void> {
  const { stdout } = run;
  if (run.options.prev && !isJson(run.options.output)) {
    if (previous === undefined) return printNote(run, `${quoted(key)} is new`);
    // The --base64 of this command is about its input.
    return printValue(previous.value, { ...run.options, base64: false }, stdout);
  }
  const known = revision === 0 ? {} : { rev: revision, created };
  const before = previous && { ...valueFields(previous.value), ...metaFields(previous) };
  const record = { key, ...known, previous: before };
  await printResult(run, { text: doneText(revision), record });
}

/** Whether `--` precedes the value, which is the last word. Then the value is literal, even if it begins with @. */
function isAfterDashes(argv: readonly string[]): boolean {
  const dashes = argv.indexOf('--');
  return dashes >= 0 && dashes < argv.length - 1;
}
