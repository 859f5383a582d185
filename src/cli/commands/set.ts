import { isUtf8 } from 'node:buffer';
import { fstatSync } from 'node:fs';
import { retryConflicts } from '../../client/keys/retry-conflicts.ts';
import type { Condition, Item, SetResult } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import type { DocumentField } from '../../shared/formats/field-document.ts';
import { isMask, mask, Secrets } from '../../shared/guards/secrets.ts';
import { bufferOf } from '../../shared/keys/byte-string.ts';
import { checkKey, checkText } from '../../shared/keys/check-key.ts';
import { metaFields, valueFields } from '../../shared/keys/key-json.ts';
import { advice, type Hint, mokvCommand, sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { withClient } from '../framework/arguments/connection-options.ts';
import {
  argument,
  flag,
  type OptionsOf,
  parseTtl,
  parseWholeNumber,
} from '../framework/arguments/flags.ts';
import { keysNotFound } from '../framework/arguments/key-selection.ts';
import { isInline, readValue, valueArgument } from '../framework/arguments/read-input.ts';
import { hasFlag, type Words } from '../framework/arguments/split-words.ts';
import {
  ifRevFlag,
  noteFlag,
  requestIdFlag,
  revisionCondition,
} from '../framework/arguments/write-options.ts';
import { type CommandContext, defineCommand, type Run } from '../framework/command-context.ts';
import { erasedValueError, setUnlessErasing } from '../framework/empty-values.ts';
import { relativeKeyPath } from '../framework/output/key-to-paste.ts';
import { formatWriteResult, isJson, printNote, printResult } from '../framework/output/output.ts';
import { printValue } from '../framework/output/value-output.ts';
import { isLiteral, warnOrRefuse } from '../framework/safety.ts';
import { loadFieldFinder } from './shared/keys/field-finder.ts';

const flags = [
  // A request ID identifies one write, but each retry after a conflict is a different write.
  flag(
    '--field <field>',
    'change one field of a JSON or YAML value, e.g. db.pool or hosts[0]',
  ).conflicts('requestId'),
  flag('--base64', 'decode the value from Base64'),
  flag('--ttl <duration>', 'expire the key after this duration, e.g. 30s or 7d', parseTtl),
  flag('--keep-ttl', "keep the key's existing expiry").conflicts(['ttl', 'lease']),
  flag('--lease <lease>', "attach the key to this lease; see 'mokv lease'", parseWholeNumber),
  flag('--if-absent', 'write only if the key does not exist').conflicts(['ifRev', 'ifValue']),
  ifRevFlag,
  flag('--if-value <value>', 'write only if the key has this value').conflicts('ifRev'),
  flag('--allow-empty', 'let stdin or a file that is blank or null erase the value'),
  flag('--prev', 'print the previous value, byte for byte'),
  requestIdFlag,
  noteFlag,
];

export const command = defineCommand({
  sentence: 'Write a key and wait until a majority of servers have persisted it.',
  examples: [
    'mokv set cfg/a 1',
    'mokv set cfg/logo @logo.png',
    'mokv set cfg/dump < dump.bin',
    "mokv set cfg/empty ''",
    'mokv set cfg/offset -- -5',
    'mokv set cfg/app --field db.pool 20',
    'mokv set cfg/app --field db.tls true --if-absent',
    'mokv set session/7 alice --ttl 30m',
    'mokv set nodes/web-1 up --lease 12',
    'mokv set cfg/a 2 --if-rev 48213',
    'mokv set jobs/42 done --request-id job-42',
  ],
  exitCodes: [0, 2, 3, 4, 5, 6, 7],
  notes: `--field keeps the field's type, the rest of the value and the key's expiry, and retries if the
key changes concurrently. --if-absent, --if-value and --prev then apply to the field. A new or
null field takes a JSON value, and any other text as a string. Quote a name that has a dot:
--field 'labels."a.b"'.`,
  arguments: [argument('<key>', 'key to write'), valueArgument],
  flags,
  schema: ({ z, keySchema, metaShape, revisionSchema, valueShape }) =>
    z.object({
      key: keySchema,
      rev: revisionSchema.optional(),
      created: z.boolean().optional().describe('whether the key was created'),
      previous: z
        .object({ ...valueShape, ...metaShape })
        .optional()
        .describe('previous value and metadata (with --prev)'),
    }),
  traits: { excessHint },
  transaction: {
    flags: ['--base64', '--ttl', '--keep-ttl', '--lease', '--allow-empty'],
    operations: async (run, key: string, typed?: string) => [await toOperation(run, key, typed)],
  },
  action: set,
});

type SetRun = Run<typeof flags>;

async function set(run: SetRun, key: string, typed: string | undefined): Promise<void> {
  if (run.options.field !== undefined)
    return print(run, key, await setField(run, key, run.options.field, typed));
  const operation = await toOperation(run, key, typed);
  const result = await withClient(run, (client, call) => setUnlessErasing(client, operation, call));
  await print(run, key, result);
}

async function setField(
  run: SetRun,
  key: string,
  path: string,
  typed?: string,
): Promise<SetResult> {
  const fieldOf = await loadFieldFinder(run, path);
  const { value, ifEmpty, ttlMs, leaseId } = await toOperation(run, key, typed);
  if (!isUtf8(value)) throw new MokvError('USAGE', 'the value of a field must be valid UTF-8');
  const text = `${bufferOf(value)}`;
  // echo, jq and editors end even a single line with a newline, which would corrupt a host name.
  const textFor = ({ field }: DocumentField): string =>
    text === typed || field?.text.endsWith('\n') ? text : text.replace(/^(.*)\r?\n$/, '$1');
  const expiry = { ttlMs, leaseId, keepTtl: ttlMs === undefined && leaseId === undefined };
  const perfDeadline = performance.now() + run.options.timeout;
  return withClient(run, (client, call) =>
    retryConflicts(async () => {
      const item = await client.find(key, call);
      if (item === undefined) throw keysNotFound(run, 'get', [key]);
      const field = fieldOf(item);
      checkConditions(run, item, field);
      if (ifEmpty && !field.isBlank) throw erasedValueError([key]);
      const old = run.options.prev ? field.read() : undefined;
      const condition = revisionCondition(item.modRevision);
      const edited = field.write(textFor(field));
      const write = { ...call, ...expiry, valueType: item.valueType, condition };
      const result = await orFailure(client.set(key, edited, write), ['CONDITION_FAILED']);
      if (result instanceof MokvError) return { conflict: result };
      return { value: { ...result, previous: old && { ...item, value: old } } };
    }, perfDeadline),
  );
}

function checkConditions(run: SetRun, { key, modRevision }: Item, target: DocumentField): void {
  const { ifAbsent, ifRev = modRevision, ifValue } = run.options;
  const failure = (message: string): MokvError => new MokvError('CONDITION_FAILED', message);
  if (modRevision === 0)
    throw new MokvError('UNIMPLEMENTED', '--field needs conditional writes, which mökv lacks');
  if (ifRev !== modRevision) throw failure(`key ${quoted(key)} is at revision ${modRevision}`);
  if (target.field && ifAbsent) throw failure(`${target.name} already exists`);
  if (!target.field && !ifAbsent)
    throw target.notFound(target.parent && 'to add the field, use --if-absent');
  if (!target.parent) throw target.notFound(`add its parent first, with the value '{}' or '[]'`);
  if (ifValue !== undefined && `${target.read()}` !== ifValue)
    throw failure(`${target.name} has a different value`);
}

async function toOperation(run: SetRun, key: string, typed: string | undefined) {
  const { options } = run;
  checkKey(key);
  if (typed === undefined && isAssignment(key) && run.stdin.isTTY) throw noValueError(run, key);
  const hasLiterals = Boolean(run.parsed?.literals?.length);
  const input = { argument: typed, isLiteral: hasLiterals, isBase64: options.base64 ?? false };
  const value = await readValue(run, input);
  // In `get KEY | FILTER | set KEY`, a failing filter prints nothing, and jq prints a line of null for a missing field.
  const ifEmpty =
    !options.allowEmpty && !isInline(input) && /^(\s*|null\r?\n)$/.test(`${bufferOf(value)}`);
  // Reject empty stdin if the user probably forgot the value: the key looks like `name=value`, stdin is a device such
  // as /dev/null, or this is the REPL, where an earlier command may have consumed stdin.
  if (ifEmpty && typed === undefined && value.length === 0) {
    if (isAssignment(key) || isDevice(run.stdin) || run.host.name !== 'shell')
      throw noValueError(run, key);
  }
  if (!isLiteral(run) && isAssignment(key) && isAssignment(typed ?? '')) {
    const hint = "use 'mokv batch' to set multiple keys, or put -- before the key if you mean it";
    const message = `this sets a single key named ${quoted(key)}`;
    warnOrRefuse(run, { check: 'assignment', message, hint });
  }
  if (!isLiteral(run) && isMaskedCopy(run, key, bufferOf(value))) {
    const hint =
      'copy the value from a listing with --reveal, or put -- before the key if you mean it';
    const message = `the value has ${mask} in place of a secret`;
    warnOrRefuse(run, { check: 'masked-value', message, hint });
  }
  return {
    type: 'set',
    key,
    value,
    ifEmpty,
    ttlMs: options.ttl,
    keepTtl: options.keepTtl,
    returnPrevious: options.prev,
    leaseId: options.lease,
    condition: buildCondition(options),
    requestId: options.requestId,
  } as const;
}

/** Whether the value has the mask exactly where a listing would put it. */
function isMaskedCopy({ options }: SetRun, key: string, value: Buffer): boolean {
  if (!value.includes(mask)) return false;
  if (options.field && isMask(`${value}`.trim())) return true;
  return value.equals(Secrets.builtIn.mask(key, Buffer.from(`${value}`.replaceAll(mask, 'x'))));
}

/** Whether the text looks like `name=value`, excluding Base64 padding and URL query strings. */
function isAssignment(text: string): boolean {
  return /^[^=?\s]+=[^=]/.test(text);
}

/**
 * Whether stdin is a character device, such as the /dev/null provided by cron, CI and `ssh -n`. Empty input from a
 * device suggests a forgotten value, even for a new key.
 */
function isDevice(stdin: CommandContext['stdin']): boolean {
  return 'fd' in stdin && typeof stdin.fd === 'number' && fstatSync(stdin.fd).isCharacterDevice();
}

function noValueError(place: Run, key: string): MokvError {
  if (place.scriptLine) return new MokvError('USAGE', 'missing value: expected set KEY VALUE');
  const path = relativeKeyPath(place, key);
  const equals = path.indexOf('=');
  const [name, value] = isAssignment(path)
    ? [path.slice(0, equals), path.slice(equals + 1)]
    : [path, 'VALUE'];
  const shown = name === path ? value : unlessSecret(name, value);
  const hint = suggest(place.parsed, name, shown);
  if (shown !== value)
    return new MokvError(
      'USAGE',
      `missing value: separate it from ${quoted(name)} with a space, not =`,
      { hint },
    );
  return new MokvError('USAGE', `missing value for key ${quoted(key)}`, {
    hint: advice`${hint}; for an empty value: ${suggest(place.parsed, path, '')}`,
  });
}

function buildCondition({
  ifAbsent,
  ifRev,
  ifValue,
}: OptionsOf<typeof flags>): Condition | undefined {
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
    if (previous === undefined)
      return printNote(run, run.options.field ? 'added the field' : `created ${quoted(key)}`);
    // For `set`, --base64 applies to the input, not the output.
    return printValue(previous.value, { ...run.options, base64: false }, stdout);
  }
  const known = revision === 0 ? {} : { rev: revision, created };
  const before = previous && { ...valueFields(previous.value), ...metaFields(previous) };
  const record = { key, ...known, previous: before };
  await printResult(run, { text: formatWriteResult(revision), record });
}

/** Keeps the flags, which choose the cluster and the conditions. */
function suggest(given: Words | undefined, ...operands: string[]): Hint {
  const flags = (given?.flags ?? []).flatMap(({ option, value }) => [
    option.long ?? [],
    value && option.long === '--if-value' ? 'OLD' : (value ?? []),
  ]);
  return advice`${mokvCommand(['set', ...flags.flat()])} ${sh`${operands}`}`;
}

function excessHint(given: Words): Hint {
  const [key = '', ...words] = given.operands;
  // Quoting `db.pool 20` would replace the whole document.
  const [field = ''] = words;
  if (
    words.length === 2 &&
    !hasFlag(given, '--field') &&
    /^\.[a-z]|^[a-z_][\w-]*(\.[a-z]|\[\d)/i.test(field)
  )
    return advice`to change one field: ${suggest(given, key)} --field FIELD VALUE; to replace the whole value, put it in quotes`;
  // If the value looks like JSON, use a fixed example in the hint. The user's own text is no longer valid JSON, because
  // the shell has stripped its double quotes.
  const value = /^[[{]|^[\w-]+:/.test(words[0] ?? '') ? '{"a": 1}' : words.join(' ');
  const shown = hasFlag(given, '--field') ? 'THE VALUE' : unlessSecret(key, value);
  return advice`put the value in quotes, as in: ${suggest(given, key, shown)}`;
}

/** An error may end up in a CI log. */
function unlessSecret(key: string, value: string): string {
  const bytes = Buffer.from(value);
  return Secrets.builtIn.mask(key, bytes) === bytes ? value : 'THE VALUE';
}
