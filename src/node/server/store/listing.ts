import { type ByteString, byteStringOfText, textOf } from '../../../shared/keys/byte-string.ts';
import {
  compileContains,
  compilePattern,
  literalPrefix,
} from '../../../shared/keys/key-pattern.ts';
import { stringOf } from '../../../shared/keys/stored-bytes.ts';
import {
  intersection,
  type KeyRange,
  rangeOfPrefix,
  resolveRangeSpec,
} from '../../kv/key-range.ts';
import { keyOfVersion, type RetainedVersions } from '../../kv/retention/retained-versions.ts';
import type { StoreView } from '../../kv/store-state.ts';
import type { ItemCursor, ItemRange } from '../../kv/tree/item-range.ts';
import { bytesIn } from '../../kv/tree/item-tree.ts';
import { type Pacer, pacing } from '../../runtime/pacer/pacer.ts';
import { invalid } from '../errors.ts';
import type { NamedRange } from './key-access.ts';
import type { ReadPermission } from './key-permissions.ts';
import type { Age } from './store-reads.ts';

export const limits = {
  patternBytesMax: 1024,
  /**
   * Maximum length of the text to search for in values. V8's substring search is linear only up to about this length.
   */
  containedBytesMax: 256,
  /**
   * Character comparisons that count as one unit of work when deciding whether a scan should yield. Matching one key
   * costs up to key length × pattern length comparisons.
   */
  comparisonsPerStep: 4096,
} as const;

/** A consistent view of a range, and the user's permission to read it. */
export interface Listing {
  readonly view: StoreView;
  readonly age: Age;
  readonly permission: Pick<
    ReadPermission,
    'range' | 'allowsAll' | 'allows' | 'covers' | 'reauthorize'
  >;
  readonly pacer: Pacer;
}

/** Filtering and grouping options. See RangeRequest in proto/mokv/v1/kv.proto. */
export interface ListOptions {
  readonly reverse?: boolean | null;
  readonly limit?: number | null;
  readonly countOnly?: boolean | null;
  readonly delimiter?: string | null;
  readonly softDelimiter?: string | null;
  readonly match?: string | null;
  readonly valueContains?: string | null;
  readonly ignoreCase?: boolean | null;
  readonly predecessorOf?: number | null;
  readonly sizes?: boolean | null;
  readonly retainedSizes?: boolean | null;
}

/** `bytes` is valid only with `sizes`, and `retainedBytes` only with `retainedSizes`. */
export interface Sizes {
  bytes: number;
  retainedBytes: number;
}

/** Encodes and sends list results for one API. */
export interface ListEncoder {
  /** Called before an item with a large value. Return a promise to apply backpressure. */
  waitForCapacity(bytes: number): Promise<void> | undefined;
  /** The cursor is valid only during this call. */
  item(item: ItemCursor): void;
  group?(prefix: ByteString, keys: number, sizes: Sizes): void;
  /** Called after each scanned key. Return a promise to apply backpressure. */
  flush(isSliceOver: boolean): Promise<void> | undefined;
  isCancelled(): boolean;
}

interface ListSummary extends Sizes {
  /** Total number of keys in all items and groups. */
  readonly count: number;
  /** Whether the limit truncated the result. */
  readonly more: boolean;
}

/**
 * Scans a range, yielding periodically to other calls. Resolves with undefined if the client cancels. Rejects with
 * INVALID_ARGUMENT if the options are invalid.
 */
export async function walk(
  listing: Listing,
  options: ListOptions,
  encoder: ListEncoder,
): Promise<ListSummary | undefined> {
  const { entries, isWanted, countOf, bytesOf } = options.predecessorOf
    ? await planPredecessor(listing, options, options.predecessorOf)
    : planSearch(listing, options);
  const groups = new Groups(listing.permission.range, entries, options, encoder);
  const slices = listing.pacer.slices('bulk');
  const { match, valueContains } = options;
  const pause: Pause = (keys, { keyBytes, valueBytes }) => {
    const comparisons = keyBytes * (match?.length ?? 0) + (valueContains ? valueBytes : 0);
    const isOver = slices.isOver(keys + comparisons / limits.comparisonsPerStep);
    const flushed = encoder.flush(isOver);
    return isOver ? Promise.resolve(flushed).then(() => slices.next()) : flushed;
  };
  const finish = (more: boolean): ListSummary | undefined =>
    encoder.isCancelled() ? undefined : groups.finish(more);
  const addRetained = scanRetained(listing, options, groups, { pause, encoder });
  const item = entries.cursor();
  for (let position = 0, keys = 0; position < entries.length; position += keys) {
    item.moveTo(position);
    if (addRetained && !(await addRetained(item))) return finish(true);
    const prefix = groups.countedPrefixOf(item);
    keys = countOf(prefix);
    const isListed = isWanted(item);
    if (isListed && item.valueBytes > pacing.smallBytesMax)
      await encoder.waitForCapacity(item.valueBytes);
    if (isListed && !groups.add(item, keys, bytesOf(prefix, keys, item))) return finish(true);
    const paused = pause(keys, item);
    if (paused !== undefined) await paused;
    if (encoder.isCancelled()) return undefined;
  }
  return finish((await addRetained?.()) === false);
}

/** Applies backpressure and time slicing after a step of a scan. */
type Pause = (keys: number, first: ItemCursor) => Promise<void> | undefined;

/**
 * With `retainedSizes`, returns a function that adds the retained versions up to an item, or all remaining ones. It
 * resolves with false at the limit, or if the client cancels.
 */
function scanRetained(
  listing: Listing,
  options: ListOptions,
  groups: Groups,
  { pause, encoder }: { readonly pause: Pause; readonly encoder: ListEncoder },
): ((until?: Keyed) => Promise<boolean>) | undefined {
  if (!options.retainedSizes) return undefined;
  if (!options.sizes || options.valueContains)
    throw invalid('retained sizes require sizes, and cannot be filtered by value');
  const { kept } = listing.view.retention;
  const { entries, isWanted, countOf, bytesOf } = planSearch(listing, options, kept);
  const entry = entries.cursor();
  const isAfter = (key: ByteString, other: Keyed): boolean =>
    options.reverse ? key < other.key() : key > other.key();
  let position = 0;
  return async (until) => {
    while (position < entries.length && !encoder.isCancelled()) {
      const key = keyOfVersion(entry.moveTo(position));
      if (until && isAfter(key, until)) return true;
      const version = { key: () => key, value: () => entry.value() };
      const prefix = groups.countedPrefixOf(version);
      const count = countOf(prefix);
      if (isWanted(version) && !groups.addRetained(version, bytesOf(prefix, count, entry))) break;
      position += count;
      await pause(count, entry);
    }
    return position === entries.length;
  };
}

/** Whether the results may be incomplete because the user lacks read permission for part of the searched range. */
export function isRestricted({ permission }: Listing, { match, ignoreCase }: ListOptions): boolean {
  if (permission.allowsAll) return false;
  const prefix = literalPrefix(match ?? '*', { ignoreCase: ignoreCase ?? false });
  const searched = intersection(permission.range, resolveRangeSpec({ prefix }));
  return searched !== undefined && !permission.covers(searched);
}

type Keyed = Pick<ItemCursor, 'key'>;
type ItemTest = (item: Pick<ItemCursor, 'key' | 'value'>) => boolean;

const anyItem: ItemTest = () => true;
const noKeys = { start: '', end: '' } as KeyRange;

interface Search {
  /** The entries that start with the pattern's literal prefix, in list order. */
  readonly entries: ItemRange;
  readonly isWanted: ItemTest;
  /**
   * Returns how many keys the scan can count without visiting each one. If no filter or permission can exclude a key,
   * this is the number of keys under `prefix`. Otherwise it is 1, the current key.
   */
  readonly countOf: (prefix: ByteString | undefined) => number;
  /** Returns the size of the keys that `countOf` has counted. */
  readonly bytesOf: (prefix: ByteString | undefined, count: number, item: ItemCursor) => number;
}

/** The current keys or the retained versions. */
type Source = Pick<RetainedVersions, 'entries' | 'bytesIn'>;

function planSearch(
  { view, permission }: Listing,
  options: ListOptions,
  source: Source = {
    entries: ({ start, end }) => view.entries(start, end),
    bytesIn: (range) => bytesIn(view.items.root, range),
  },
): Search {
  const [literal, matches] = compileKeyFilter(options);
  const contains = compileValueFilter(options);
  const within = (range: KeyRange): KeyRange => intersection(permission.range, range) ?? noKeys;
  const entries = source.entries(within(resolveRangeSpec({ prefix: literal })));
  let lastPrefix: ByteString | undefined;
  return {
    entries: options.reverse ? entries.reversed() : entries,
    // Check permission first, so that match timing cannot leak anything about forbidden key names.
    isWanted: (item) =>
      (permission.allowsAll || permission.allows(item.key())) && matches(item) && contains(item),
    countOf: (prefix) => {
      // Decide at a group's first key, because the policy can change during the scan.
      if (prefix === undefined || prefix === lastPrefix) return 1;
      lastPrefix = prefix;
      if (matches !== anyItem || contains !== anyItem) return 1;
      if (!(permission.allowsAll || options.sizes)) return 1;
      const range = within(rangeOfPrefix(prefix));
      return permission.allowsAll || permission.covers(range) ? source.entries(range).length : 1;
    },
    bytesOf: (prefix, count, { keyBytes, valueBytes }) =>
      options.sizes && count > 1 && prefix !== undefined
        ? source.bytesIn(within(rangeOfPrefix(prefix)))
        : keyBytes + valueBytes,
  };
}

/** Selects the two readable keys that were created last, up to `revision`. Other filters apply to those two. */
async function planPredecessor(
  listing: Listing,
  options: ListOptions,
  revision: number,
): Promise<Search> {
  const { entries, ...search } = planSearch(listing, options);
  const { permission, pacer } = listing;
  const slices = pacer.slices('bulk');
  const item = entries.cursor();
  let last = { position: -1, createRevision: 0 };
  let before = last;
  for (let position = 0; position < entries.length; position += 1) {
    if (slices.isOver()) await slices.next();
    const { createRevision } = item.moveTo(position);
    if (createRevision > revision || createRevision <= before.createRevision) continue;
    if (!(permission.allowsAll || permission.allows(item.key()))) continue;
    before = { position, createRevision };
    if (createRevision > last.createRevision) [before, last] = [last, before];
  }
  const positions = [before.position, last.position].filter((position) => position >= 0);
  return { ...search, entries: entries.pick(positions.sort((a, b) => a - b)), countOf: () => 1 };
}

function compileKeyFilter({
  match,
  ignoreCase,
}: ListOptions): [literal: string, matches: ItemTest] {
  if (typeof match !== 'string') return ['', anyItem];
  checkLength('the pattern', match, limits.patternBytesMax);
  const flags = { ignoreCase: ignoreCase ?? false };
  const matches = compilePattern(match, flags);
  return [literalPrefix(match, flags), (item) => matches(textOf(item.key()))];
}

function compileValueFilter({ valueContains, ignoreCase }: ListOptions): ItemTest {
  if (!valueContains) return anyItem;
  checkLength('the search text', valueContains, limits.containedBytesMax);
  const contains = compileContains(valueContains, { ignoreCase: ignoreCase ?? false });
  return (item) => contains(textOf(stringOf(item.value())));
}

function checkLength(what: string, text: string, bytesMax: number): void {
  const bytes = Buffer.byteLength(text);
  if (bytes <= bytesMax) return;
  throw invalid(`${what} is too long: ${bytes} bytes (limit ${bytesMax})`);
}

/** Groups keys that share a prefix up to a delimiter, and counts items and groups against the limit. */
class Groups {
  readonly #first: ItemCursor;
  readonly #options: ListOptions;
  readonly #encoder: ListEncoder;
  readonly #delimiter: ByteString;
  readonly #softDelimiter: ByteString;
  readonly #prefixLength: number;
  /**
   * The current group of keys with a common prefix: the prefix, the position of its first key, and the totals so far.
   */
  #open:
    | ({ readonly prefix: ByteString; readonly first: number; keys: number } & Sizes)
    | undefined;
  /** How many more items and groups the limit allows. */
  #left: number;
  readonly #total = { count: 0, bytes: 0, retainedBytes: 0 };

  constructor(
    { name }: NamedRange,
    entries: ItemRange,
    options: ListOptions,
    encoder: ListEncoder,
  ) {
    this.#first = entries.cursor();
    this.#options = options;
    this.#encoder = encoder;
    this.#delimiter = byteStringOfText(options.delimiter ?? '');
    this.#softDelimiter = byteStringOfText(options.softDelimiter ?? '');
    this.#prefixLength = byteStringOfText(name?.prefix ?? '').length;
    this.#left = options.limit || Number.POSITIVE_INFINITY;
  }

  /** Adds an item to the results. Returns false if the limit has already been reached. */
  add(item: ItemCursor, keys: number, bytes: number): boolean {
    if (!this.#enter(item, item.position)) return false;
    this.#total.count += keys;
    this.#total.bytes += bytes;
    if (this.#open !== undefined) {
      this.#open.keys += keys;
      this.#open.bytes += bytes;
    } else if (!this.#options.countOnly) this.#encoder.item(item);
    return true;
  }

  /** Like `add`. Versions outside of any group only count toward the total. */
  addRetained(version: Keyed, bytes: number): boolean {
    const isGrouped = this.#groupOf(version) !== undefined;
    if (isGrouped && !this.#enter(version, -1)) return false;
    if (isGrouped && this.#open !== undefined) this.#open.retainedBytes += bytes;
    this.#total.retainedBytes += bytes;
    return true;
  }

  /** Makes the key's group the open one, if it has one. Returns false if the limit has already been reached. */
  #enter(item: Keyed, first: number): boolean {
    if (this.#open !== undefined && item.key().startsWith(this.#open.prefix)) return true;
    this.#closeGroup();
    if (this.#left === 0) return false;
    this.#left -= 1;
    const prefix = this.#groupOf(item);
    if (prefix !== undefined) this.#open = { prefix, first, keys: 0, bytes: 0, retainedBytes: 0 };
    return true;
  }

  /**
   * Returns the prefix of the group whose key count includes this item, or undefined if the item is listed
   * individually. A request for only the count, without a limit, treats all keys as one group with an empty prefix.
   */
  countedPrefixOf(item: Keyed): ByteString | undefined {
    const { countOnly, limit, sizes } = this.#options;
    const isOneCount = countOnly && !limit && !sizes;
    return isOneCount ? ('' as ByteString) : this.#groupOf(item);
  }

  finish(more: boolean): ListSummary {
    this.#closeGroup();
    return { ...this.#total, more };
  }

  #groupOf(item: Keyed): ByteString | undefined {
    if (this.#delimiter === '' && this.#softDelimiter === '') return undefined;
    const key = item.key();
    const group = this.#upTo(this.#delimiter, key);
    return this.#upTo(this.#softDelimiter, group ?? key) ?? group;
  }

  #upTo(delimiter: ByteString, key: ByteString): ByteString | undefined {
    const at = delimiter === '' ? -1 : key.indexOf(delimiter, this.#prefixLength);
    return at === -1 ? undefined : (key.slice(0, at + delimiter.length) as ByteString);
  }

  #closeGroup(): void {
    const group = this.#open;
    if (group === undefined) return;
    this.#open = undefined;
    const { prefix, first, keys, retainedBytes } = group;
    const { countOnly, sizes } = this.#options;
    if (keys === 1 && retainedBytes === 0 && this.#upTo(this.#softDelimiter, prefix)) {
      if (!countOnly) this.#encoder.item(this.#first.moveTo(first));
    } else if (!countOnly || sizes) this.#encoder.group?.(prefix, keys, group);
  }
}
