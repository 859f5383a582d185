import type {
  Consistency,
  KeyRange,
  MatchOptions,
  RangeEntry,
  RangeOptions,
} from '../../client/kv-api.ts';
import { mayBeInexact } from '../../shared/keys/byte-string.ts';
import { escapePattern } from '../../shared/keys/key-pattern.ts';
import {
  coversKey,
  delimiters,
  foldersOf,
  type KeyEntry,
  type KeysQuery,
  nameOf,
  parseSearch,
} from '../lists/keys.ts';
import { sealValue } from '../lists/sealed.ts';
import { selectedEntry } from '../state/lists.ts';
import type { FolderQuery } from '../state/subscriptions.ts';
import type { Page } from './page-cache.ts';
import {
  expiryOf,
  poll,
  type SourceClient,
  type SourceContext,
  staleSinceOf,
} from './source-context.ts';
import type { Urgency } from './update-buffer.ts';

const limits = {
  /**
   * Maximum number of entries in a listing that sorts folders before keys. Larger listings stay in name order, because
   * finding all their folders requires a full scan.
   */
  foldersFirstMax: 2000,
  previewBytes: 4096,
  /** A long timeout, because a search scans all keys and can be slow on a busy server. */
  timeoutMs: 60_000,
} as const;

type Read = (bounds: KeyRange, options: RangeOptions) => Promise<Omit<Page, 'earlier'>>;

/** Reads the page of keys for a query. */
export async function readKeys(
  client: SourceClient,
  { consistency = 'linearizable', ...query }: KeysQuery & { readonly consistency?: Consistency },
  signal: AbortSignal,
  foldersFirstMax: number = limits.foldersFirstMax,
): Promise<Page> {
  let staleSinceMs: number | undefined;
  let revision: number | undefined;
  const read: Read = async (bounds, { keysOnly = query.values === 'hidden', ...options }) => {
    const {
      entries,
      more,
      ageMs,
      revision: readAt,
    } = await client.range(
      { prefix: query.prefix, ...bounds },
      {
        ...options,
        ...searchOptions(query),
        ...(query.layout === 'tree' && { ...delimiters, sizes: true }),
        consistency,
        keysOnly,
        valueBytesMax: limits.previewBytes,
        signal,
      },
    );
    revision = Math.min(revision ?? readAt, readAt);
    if (consistency === 'stale') staleSinceMs ??= staleSinceOf({ ageMs });
    return { entries: entries.map((entry) => toKeyEntry(entry, { keysOnly })), more };
  };
  const page = await readPage(read, query, foldersFirstMax);
  return { ...page, staleSinceMs, revision };
}

async function readPage(read: Read, query: KeysQuery, foldersFirstMax: number): Promise<Page> {
  if (query.layout === 'flat') return readInNameOrder(read, query);
  const level = await read({}, { keysOnly: true, limit: foldersFirstMax });
  if (level.more) return readInNameOrder(read, query);
  const page = foldersFirst(level.entries, query);
  return query.values === 'hidden' ? page : withValues(read, page);
}

/** Returns a job that reads the selected folder's first entries, and rereads them when the folder's row changes. */
export function followFolder(
  context: SourceContext,
  { prefix, rows, values, consistency }: FolderQuery,
): (signal: AbortSignal) => Promise<number> {
  const first = { layout: 'tree', search: '', anchor: { type: 'first' } } as const;
  const query = { ...first, prefix, rows: Math.ceil(rows / 4), values, consistency };
  let shownRow: string | undefined;
  const publish = (
    { entries, more: _more, earlier: _earlier, ...freshness }: Page,
    when: Urgency,
  ): void =>
    context.updates.add({ type: 'folder', value: { prefix, entries }, ...freshness }, when);
  const known = consistency === 'stale' ? context.pages.get(query) : undefined;
  if (known !== undefined) publish(known, 'soon');
  return (signal) =>
    poll(context, 'folder', signal, async () => {
      const row = JSON.stringify(selectedEntry(context.getState()));
      if (row === shownRow && context.getState().folder.failure === undefined) return;
      const page = await readKeys(context.client, query, signal, 2 * rows);
      if (signal.aborted) return;
      publish(context.pages.keepNewest(query, page), shownRow ? 'later' : 'now');
      shownRow = row;
    });
}

/**
 * Builds the options for a substring search. In names, only `*` and `?` are wildcards, because brackets are common in
 * keys.
 */
export function searchOptions(query: KeysQuery): MatchOptions {
  const { in: where, text } = parseSearch(query.search);
  const options = { timeoutMs: limits.timeoutMs, ignoreCase: true };
  if (text === '') return options;
  if (where === 'values') return { ...options, valueContains: text };
  return { ...options, match: `*${text.replace(/[^*?]+/g, escapePattern)}*` };
}

async function readInNameOrder(read: Read, { anchor, rows }: KeysQuery): Promise<Page> {
  const { type } = anchor;
  const key = 'key' in anchor ? anchor.key : undefined;
  const limit = type === 'around' ? rows : 2 * rows;
  const [before, after] = await Promise.all([
    type === 'first' || type === 'from' ? undefined : read({ end: key }, { limit, reverse: true }),
    type === 'last' || type === 'before' ? undefined : read({ start: key }, { limit }),
  ]);
  const entries = [...(before?.entries.toReversed() ?? []), ...(after?.entries ?? [])];
  // The page is read backward and forward from an anchor key. If that key is inside a folder, both reads return the
  // folder with a partial key count, so merge the two entries.
  const [left, right] = [before?.entries[0], after?.entries[0]];
  if (left?.type === 'group' && right?.type === 'group' && left.prefix === right.prefix) {
    const bytes = left.bytes && right.bytes && left.bytes + right.bytes;
    entries.splice(entries.indexOf(left), 2, { ...left, keys: left.keys + right.keys, bytes });
  }
  return {
    entries,
    earlier: before?.more ?? type === 'from',
    more: after?.more ?? type === 'before',
  };
}

function foldersFirst(level: readonly KeyEntry[], { anchor, rows }: KeysQuery): Page {
  const all = level.toSorted(
    (one, other) => Number(one.type === 'key') - Number(other.type === 'key'),
  );
  const at = 'key' in anchor ? findPosition(all, anchor.key) : all.length;
  const before = at - 2 * rows;
  const from = Math.max(
    { first: 0, from: at, around: at - rows, before, last: before }[anchor.type],
    0,
  );
  const to = from + 2 * rows;
  return { entries: all.slice(from, to), earlier: from > 0, more: to < all.length };
}

/**
 * Returns the index of `name` in the list. If it is not listed, returns the index of the entry that contains it, such
 * as its folder, or else the index at which it would be inserted.
 */
function findPosition(all: readonly KeyEntry[], name: string): number {
  const isFolder = foldersOf(name).includes(name);
  const places = [
    all.findIndex((entry) => nameOf(entry) === name),
    all.findIndex((entry) => coversKey(entry, name)),
    all.findIndex((entry) =>
      entry.type === 'key' ? isFolder || entry.key > name : isFolder && entry.prefix > name,
    ),
  ];
  return places.find((at) => at >= 0) ?? all.length;
}

/**
 * Fetches the values for a page of keys with one range read. A key that is not valid UTF-8 cannot be sent as a range
 * bound, so in that case the bound is omitted.
 */
async function withValues(read: Read, page: Page): Promise<Page> {
  const keys = page.entries.filter(({ type }) => type === 'key').map(nameOf);
  if (keys.length === 0) return page;
  const [start, end] = [keys[0] ?? '', `${keys.at(-1)}\0`].map((key) =>
    mayBeInexact(key) ? undefined : key,
  );
  const { entries } = await read({ start, end }, { limit: limits.foldersFirstMax });
  const found = new Map(entries.map((entry) => [nameOf(entry), entry]));
  const whole = (entry: KeyEntry) => (entry.type === 'key' && found.get(entry.key)) || entry;
  return { ...page, entries: page.entries.map(whole) };
}

function toKeyEntry(entry: RangeEntry, { keysOnly }: RangeOptions): KeyEntry {
  if (entry.type === 'group') return entry;
  const { key, rawKey } = entry;
  return {
    type: 'key',
    // Append the raw bytes, because distinct non-UTF-8 keys can decode to the same text.
    key: rawKey ? `${key} (${Buffer.from(rawKey).toString('hex')})` : key,
    revision: entry.modRevision,

    expiresAtMs: expiryOf(entry),
    leaseId: entry.leaseId,
    value: keysOnly ? undefined : sealValue(entry, limits.previewBytes),
    changedAtMs: undefined,
  };
}
