import { type Command, Option } from 'commander';
import type { CallOptions, KeyRange, RangeOptions, ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { mayBeInexact } from '../../shared/byte-string.ts';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import {
  addConnectionOptions,
  type ConnectionOptions,
  withClient,
} from '../arguments/connection-options.ts';
import {
  addConsistencyOption,
  ageField,
  type ConsistencyOptions,
  consistencyOf,
} from '../arguments/consistency-option.ts';
import { parseWholeNumber } from '../arguments/parse-argument.ts';
import type { CommandContext, OutputStream, SchemasOf } from '../command-context.ts';
import { addHelp } from '../help/command-help.ts';
import { escapeLine } from '../output/escape-control.ts';
import { BufferedOutput, isJson } from '../output/output.ts';
import { addOutputOptions } from '../output/output-options.ts';
import {
  addValueOutputOptions,
  expiryText,
  type ItemMeta,
  keyFields,
  metaFields,
  renderValue,
  type ValueOutputOptions,
  valueFields,
} from '../output/value-output.ts';
import { namesNoKeys } from './named-keys.ts';

interface ListOptions extends ConnectionOptions, ConsistencyOptions, ValueOutputOptions {
  readonly values?: boolean;
  readonly meta?: boolean;
  readonly limit?: number;
  readonly after?: string;
  readonly from?: string;
  readonly to?: string;
  readonly delimiter?: string;
  readonly reverse?: boolean;
  readonly null?: boolean;
}

export function register(program: Command, context: CommandContext): void {
  const command = program
    .command('list')
    .argument('[prefix]', 'only keys that start with this', '')
    .optionsGroup('Command:');
  addHelp(command, {
    sentence: 'List keys in byte order, all from one point in time.',
    examples: [
      'mokv list',
      'mokv list cfg/ --values',
      'mokv list --delimiter /',
      'mokv list cfg/ --limit 100 --after cfg/k99',
      'mokv list log/ -r --limit 1',
      'mokv list tmp/ -0 | xargs -0 mokv delete',
    ],
    exitCodes: [0, 2, 5, 6],
  });
  addOwnOptions(command);
  addConsistencyOption(command);
  addOutputOptions(command, ['plain', 'json', 'ndjson', 'raw']);
  addValueOutputOptions(command);
  command.option('-0, --null', 'end each record with a NUL byte in place of a line end');
  addConnectionOptions(command);
  command.action((prefix: string, options: ListOptions) => list(context, prefix, options));
}

/** One document for each key or, under --delimiter, for each group. */
export const schemas: SchemasOf = ({ z, keyValueSchema, rawKeyShape }) => {
  const groupSchema = z.object({
    prefix: z.string().describe('what its keys start with, up to and with the delimiter'),
    keys: z.number().describe('how many'),
  });

  return {
    list: { json: z.union([keyValueSchema.extend(rawKeyShape), groupSchema]) },
  };
};

function addOwnOptions(command: Command): void {
  const keysOnly = new Option('--keys-only', 'print keys (the default)');
  command.addOption(keysOnly.conflicts(['values', 'meta']));
  command.option('--values', 'print each key, a tab and its value');
  const meta = new Option('--meta', 'print key, revision, version and expiry between tabs');
  command.addOption(meta.conflicts('values'));
  command.option('--limit <n>', 'print at most n keys', parseWholeNumber);
  command.option('--after <key>', 'start behind this key (before it with -r)');
  command.addOption(new Option('--from <key>', 'start at this key').conflicts('after'));
  command.option('--to <key>', 'end before this key');
  const delimiter = '--delimiter <text>';
  command.option(delimiter, 'print keys with this text behind the prefix as one group');
  command.option('-r, --reverse', 'the last key first');
}

async function list(context: CommandContext, prefix: string, options: ListOptions): Promise<void> {
  const { stdout } = context;
  const read = { ...consistencyOf(options), keysOnly: !options.values };
  const output = new BufferedOutput(stdout);
  try {
    await withClient(context, options, async (client, call) => {
      const entries = listEntries(client, prefix, { ...options, ...read, ...call });
      for await (const entry of entries) await output.add(renderEntry(entry, options, stdout));
    });
  } finally {
    await output.flush();
  }
}

function renderEntry(
  entry: ListedEntry,
  options: ListOptions,
  stdout: OutputStream,
): string | Uint8Array {
  if (isJson(options.output)) return `${JSON.stringify(recordOf(entry, options))}\n`;
  const isExact = !stdout.isTTY || options.output === 'raw';
  const name = entry.type === 'item' ? entry.key : entry.prefix;
  const shown = isExact ? name : escapeLine(name);
  const end = options.null ? '\0' : '\n';
  if (entry.type === 'group') return `${shown}${end}`;
  if (options.meta && entry.meta !== undefined) {
    const { modRevision, version } = entry.meta;
    return `${[shown, modRevision, version, expiryText(entry.meta, Date.now())].join('\t')}${end}`;
  }
  if (!options.values) return `${shown}${end}`;
  return Buffer.concat([
    Buffer.from(`${shown}\t`),
    Buffer.from(renderValue(entry.value, options, stdout)),
    Buffer.from(end),
  ]);
}

function recordOf(entry: ListedEntry, { values, meta }: ListOptions): object {
  if (entry.type === 'group') return { prefix: entry.prefix, keys: entry.keys };
  return {
    ...keyFields(entry),
    ...(values ? valueFields(entry.value) : {}),
    ...(meta && entry.meta !== undefined ? metaFields(entry.meta) : {}),
    ...ageField(entry.ageMs),
  };
}

type ListedEntry =
  | {
      readonly type: 'item';
      readonly key: string;
      readonly rawKey?: Uint8Array | undefined;
      readonly value: Uint8Array;
      /** Undefined if the server is mökv, which has no revisions. */
      readonly meta: ItemMeta | undefined;
      readonly ageMs: number | undefined;
    }
  | { readonly type: 'group'; readonly prefix: string; readonly keys: number };

interface ListRequest extends CallOptions, Pick<ReadOptions, 'consistency' | 'maxLagMs'> {
  readonly limit?: number;
  readonly after?: string;
  readonly from?: string;
  readonly to?: string;
  readonly delimiter?: string;
  readonly reverse?: boolean;
  readonly meta?: boolean;
  readonly keysOnly: boolean;
}

/** Appended to a prefix, it sorts after every key with that prefix. */
const lastCharacter = '\u{10ffff}';

/**
 * Lists the requested keys under `prefix` in order. A server that has only api.KV lists all keys; the client then filters
 * them.
 */
async function* listEntries(
  client: KvClient,
  prefix: string,
  request: ListRequest,
): AsyncGenerator<ListedEntry, void, void> {
  const { limit, reverse, delimiter, keysOnly, consistency, maxLagMs, deadline, signal } = request;
  const options: RangeOptions = {
    ...{ limit, reverse, delimiter, keysOnly, consistency, maxLagMs, deadline, signal },
  };
  try {
    await checkAfter(client, request);
    for await (const entry of client.rangeAll(rangeOf(prefix, request), options)) {
      if (entry.type === 'group') yield entry;
      else {
        const { type, key, rawKey, value, ...meta } = entry;
        yield { type, key, rawKey, value, meta, ageMs: undefined };
      }
    }
    return;
  } catch (error) {
    if (!isUnsupported(error) || !canFilterLocally(request)) throw error;
  }
  yield* filterAllKeys(client, prefix, request);
}

/** A page after the text of a key that is not UTF-8 would leave keys out, or be the last page again. */
async function checkAfter(
  client: KvClient,
  { after = '', consistency, deadline, signal }: ListRequest,
): Promise<void> {
  if (!mayBeInexact(after)) return;
  const prefix = after.slice(0, after.indexOf('\ufffd'));
  for await (const entry of client.rangeAll(
    { prefix },
    { keysOnly: true, consistency, deadline, signal },
  )) {
    if (entry.type === 'group' || !entry.rawKey || !entry.key.startsWith(after)) continue;
    throw new MokvError(
      'INVALID_ARGUMENT',
      `--after cannot name ${quoted(after)}, which is not UTF-8`,
      {
        hint: 'go on after an earlier key, or list without --limit',
      },
    );
  }
}

function rangeOf(prefix: string, { after, from, to, delimiter, reverse }: ListRequest): KeyRange {
  const isGroup = after !== undefined && delimiter && after.endsWith(delimiter);
  const start = after === undefined ? from : `${after}${isGroup ? lastCharacter : '\0'}`;
  return {
    ...(prefix === '' ? {} : { prefix }),
    ...(reverse ? edge('start', from) : edge('start', start)),
    ...(reverse ? edge('end', after ?? to) : edge('end', to)),
  };
}

function edge(name: 'start' | 'end', key: string | undefined): KeyRange {
  return key === undefined ? {} : { [name]: key };
}

function isUnsupported(error: unknown): boolean {
  return error instanceof MokvError && error.code === 'UNIMPLEMENTED';
}

/** Whether the client can filter a list of all keys for this request. */
function canFilterLocally({ from, to, delimiter, reverse, meta }: ListRequest): boolean {
  return from === undefined && to === undefined && delimiter === undefined && !reverse && !meta;
}

/** Filters a list of all keys, and ends the call after the last requested key. */
async function* filterAllKeys(
  client: KvClient,
  prefix: string,
  { after, limit = Number.POSITIVE_INFINITY, consistency, deadline, signal }: ListRequest,
): AsyncGenerator<ListedEntry, void, void> {
  const first = Buffer.from(prefix);
  const bound = after === undefined ? undefined : Buffer.from(after);
  let remaining = limit;
  for await (const item of client.list({ consistency, deadline, signal })) {
    if (item.key === '') throw namesNoKeys();
    const key = Buffer.from(item.key);
    const isUnder = key.subarray(0, first.length).equals(first);
    if (!isUnder && key.compare(first) > 0) return;
    if (!isUnder || (bound !== undefined && key.compare(bound) <= 0)) continue;
    yield { type: 'item', key: item.key, value: item.value, meta: undefined, ageMs: item.ageMs };
    remaining -= 1;
    if (remaining === 0) return;
  }
}
