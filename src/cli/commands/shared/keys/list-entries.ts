import { underPrefix } from '../../../../client/keys/key-range.ts';
import type { KeyRange, MatchOptions } from '../../../../client/kv-api.ts';
import type { KvClient } from '../../../../client/kv-client.ts';
import { isMissingMethod } from '../../../../client/unsupported-server.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { mayBeInexact, sortsBefore } from '../../../../shared/keys/byte-string.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import { flag, type OptionsOf, parseWholeNumber } from '../../../framework/arguments/flags.ts';
import type { Selection } from '../../../framework/arguments/key-selection.ts';
import type { ItemMeta } from '../../../framework/output/value-output.ts';

export type ListedEntry =
  | {
      readonly type: 'item';
      readonly key: string;
      /** Set if `key` is relative to a folder. */
      readonly fullKey?: string;
      readonly rawKey?: Uint8Array | undefined;
      readonly value: Uint8Array;
      /** Undefined for --default values and for Go mökv servers, which have no revisions. */
      readonly meta: ItemMeta | undefined;
      readonly ageMs: number | undefined;
    }
  | { readonly type: 'group'; readonly prefix: string; readonly keys: number };

export const afterFlag = flag('--after <key>', 'start after this key (before it with -r)');
export const reverseFlag = flag('-r, --reverse', 'list in descending order');
export const boundsFlags = [
  flag('--limit <n>', 'print at most n keys', parseWholeNumber),
  afterFlag,
  flag('--from <key>', 'start at this key').conflicts('after'),
  flag('--to <key>', 'stop before this key'),
  flag('--delimiter <text>', 'group keys by the first occurrence of this text after the prefix'),
  reverseFlag,
];
type Bounds = Partial<OptionsOf<typeof boundsFlags>>;

interface ListRequest extends Omit<MatchOptions, 'match'>, Bounds {
  readonly meta?: boolean | undefined;
  readonly keysOnly: boolean;
}

/** The highest code point. Append it to a prefix to sort after the keys with that prefix. */
const lastCharacter = '\u{10ffff}';

/** Lists the selected keys in order. If the server only implements api.KV, lists all keys and filters them locally. */
export async function* listEntries(
  client: KvClient,
  { range: { prefix = '' }, matching }: Selection,
  request: ListRequest,
): AsyncGenerator<ListedEntry, void, void> {
  const { limit, reverse, delimiter, keysOnly, revision, kept, meta: authors } = request;
  const { consistency, maxLagMs, signal, onRestricted, valueContains, ignoreCase } = request;
  const read = {
    consistency,
    maxLagMs,
    patienceMs: request.patienceMs,
    signal,
    revision,
    kept,
    onRestricted,
    valueContains,
    ignoreCase,
  };
  const options = { ...read, ...matching, limit, reverse, delimiter, keysOnly, authors };
  try {
    await checkAfter(client, request);
    for await (const entry of client.rangeAll(buildRange(prefix, request), options)) {
      if (entry.type === 'group') yield entry;
      else {
        const { type, key, rawKey, value } = entry;
        yield { type, key, rawKey, value, meta: entry, ageMs: undefined };
      }
    }
    return;
  } catch (error) {
    if (
      !isMissingMethod(error) ||
      (matching.match ?? valueContains) !== undefined ||
      !canFilterLocally(request)
    )
      throw error;
  }
  yield* filterAllKeys(client, prefix, request);
}

/**
 * Rejects an --after value that is a non-UTF-8 key printed with replacement characters. It sorts differently from the
 * real key, so paging from it would skip or repeat keys.
 */
async function checkAfter(
  client: KvClient,
  { after = '', consistency, patienceMs, signal }: ListRequest,
): Promise<void> {
  if (!mayBeInexact(after)) return;
  const prefix = after.slice(0, after.indexOf('\ufffd'));
  for await (const entry of client.rangeAll(
    { prefix },
    { keysOnly: true, consistency, patienceMs, signal },
  )) {
    if (entry.type === 'group' || !entry.rawKey || !entry.key.startsWith(after)) continue;
    throw new MokvError(
      'INVALID_ARGUMENT',
      `invalid --after ${quoted(after)}: the key is not UTF-8`,
      {
        hint: 'resume from an earlier key, or list without --limit',
      },
    );
  }
}

function buildRange(
  prefix: string,
  { after, from, to, delimiter, reverse }: ListRequest,
): KeyRange {
  const isGroup = after !== undefined && delimiter && after.endsWith(delimiter);
  const start = after === undefined ? from : `${after}${isGroup ? lastCharacter : '\0'}`;
  const edges = reverse ? { start: from, end: minKey(after, to) } : { start, end: to };
  return { ...underPrefix(prefix), ...edges };
}

function minKey(key: string | undefined, other: string | undefined): string | undefined {
  if (key === undefined || other === undefined) return key ?? other;
  return sortsBefore(key, other) ? key : other;
}

/** Whether the request can be served by listing all keys and filtering them on the client. */
function canFilterLocally({ from, to, delimiter, reverse, meta, revision }: ListRequest): boolean {
  return [from, to, delimiter, revision].every((one) => one === undefined) && !reverse && !meta;
}

/** Filters the full key listing locally, and cancels the call after the last requested key. */
async function* filterAllKeys(
  client: KvClient,
  prefix: string,
  request: ListRequest,
): AsyncGenerator<ListedEntry, void, void> {
  const { after, limit = Number.POSITIVE_INFINITY, consistency, patienceMs, signal } = request;
  const first = Buffer.from(prefix);
  const bound = after === undefined ? undefined : Buffer.from(after);
  let remaining = limit;
  for await (const item of client.list({ consistency, patienceMs, signal })) {
    if (item.key === '') throw keysUnavailableError();
    const key = Buffer.from(item.key);
    const isUnder = key.subarray(0, first.length).equals(first);
    if (!isUnder && key.compare(first) > 0) return;
    if (!isUnder || (bound !== undefined && key.compare(bound) <= 0)) continue;
    yield { type: 'item', key: item.key, value: item.value, meta: undefined, ageMs: item.ageMs };
    remaining -= 1;
    if (remaining === 0) return;
  }
}

export function keysUnavailableError(cause?: unknown): MokvError {
  return new MokvError('UNIMPLEMENTED', 'Go mökv servers can list values but not keys', {
    hint: "use 'mokv export --keys-from DIR' to read the keys from the server's data directory",
    cause,
  });
}
