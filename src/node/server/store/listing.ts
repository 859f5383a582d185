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
import type { StoreView } from '../../kv/store-state.ts';
import { type ItemCursor, ItemRange } from '../../kv/tree/item-range.ts';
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
}

/** Encodes and sends list results for one API. */
export interface ListEncoder {
  /** Called before an item with a large value. Return a promise to apply backpressure. */
  waitForCapacity(bytes: number): Promise<void> | undefined;
  /** The cursor is valid only during this call. */
  item(item: ItemCursor): void;
  group?(prefix: ByteString, keys: number): void;
  /** Called after each scanned key. Return a promise to apply backpressure. */
  flush(isSliceOver: boolean): Promise<void> | undefined;
  isCancelled(): boolean;
}

interface ListSummary {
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
  const { entries, isWanted, countOf } = options.predecessorOf
    ? await planPredecessor(listing, options, options.predecessorOf)
    : planSearch(listing, options);
  const groups = new Groups(listing.permission.range, entries, options, encoder);
  const slices = listing.pacer.slices('bulk');
  const stepsOf = ({ keyBytes, valueBytes }: ItemCursor): number =>
    (keyBytes * (options.match?.length ?? 0) + (options.valueContains ? valueBytes : 0)) /
    limits.comparisonsPerStep;
  const item = entries.cursor();
  for (let position = 0, keys = 0; position < entries.length; position += keys) {
    keys = countOf(groups.countedPrefixOf(item.moveTo(position)));
    const isListed = isWanted(item);
    if (isListed && item.valueBytes > pacing.smallBytesMax)
      await encoder.waitForCapacity(item.valueBytes);
    if (isListed && !groups.add(item, keys)) return { count: groups.finish(), more: true };
    const isOver = slices.isOver(keys + stepsOf(item));
    const flushed = encoder.flush(isOver);
    if (flushed !== undefined) await flushed;
    if (isOver) await slices.next();
    if (encoder.isCancelled()) return undefined;
  }
  return { count: groups.finish(), more: false };
}

/** Whether the results may be incomplete because the user lacks read permission for part of the searched range. */
export function isRestricted({ permission }: Listing, { match, ignoreCase }: ListOptions): boolean {
  if (permission.allowsAll) return false;
  const prefix = literalPrefix(match ?? '*', { ignoreCase: ignoreCase ?? false });
  const searched = intersection(permission.range, resolveRangeSpec({ prefix }));
  return searched !== undefined && !permission.covers(searched);
}

type ItemTest = (item: ItemCursor) => boolean;

const anyItem: ItemTest = () => true;

interface Search {
  /** The entries that start with the pattern's literal prefix, in list order. */
  readonly entries: ItemRange;
  readonly isWanted: ItemTest;
  /**
   * Returns how many keys the scan can count without visiting each one. If no filter or permission can exclude a key,
   * this is the number of keys under `prefix`. Otherwise it is 1, the current key.
   */
  readonly countOf: (prefix: ByteString | undefined) => number;
}

function planSearch({ view, permission }: Listing, options: ListOptions): Search {
  const [literal, matches] = compileKeyFilter(options);
  const contains = compileValueFilter(options);
  const entriesIn = (range: KeyRange): ItemRange => {
    const common = intersection(permission.range, range);
    return common ? view.entries(common.start, common.end) : ItemRange.of([]);
  };
  const entries = entriesIn(resolveRangeSpec({ prefix: literal }));
  const wantsAll = permission.allowsAll && matches === anyItem && contains === anyItem;
  return {
    entries: options.reverse ? entries.reversed() : entries,
    // Check permission first, so that match timing cannot leak anything about forbidden key names.
    isWanted: (item) =>
      (permission.allowsAll || permission.allows(item.key())) && matches(item) && contains(item),
    countOf: (prefix) =>
      wantsAll && prefix !== undefined ? entriesIn(rangeOfPrefix(prefix)).length : 1,
  };
}

/** Selects the two readable keys that were created last, up to `revision`. Other filters apply to those two. */
async function planPredecessor(
  listing: Listing,
  options: ListOptions,
  revision: number,
): Promise<Search> {
  const { entries, isWanted } = planSearch(listing, options);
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
  return { entries: entries.pick(positions.sort((a, b) => a - b)), isWanted, countOf: () => 1 };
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
   * The current group of keys with a common prefix: the prefix, the position of its first key, and the key count so
   * far.
   */
  #open: { readonly prefix: ByteString; readonly first: number; keys: number } | undefined;
  /** How many more items and groups the limit allows. */
  #left: number;
  #count = 0;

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
  add(item: ItemCursor, keys: number): boolean {
    if (this.#open !== undefined && item.key().startsWith(this.#open.prefix)) {
      this.#open.keys += 1;
      this.#count += 1;
      return true;
    }
    this.#closeGroup();
    if (this.#left === 0) return false;
    this.#left -= 1;
    this.#count += keys;
    const group = this.#groupOf(item);
    if (group !== undefined) this.#open = { prefix: group, first: item.position, keys };
    else if (!this.#options.countOnly) this.#encoder.item(item);
    return true;
  }

  /**
   * Returns the prefix of the group whose key count includes this item, or undefined if the item is listed
   * individually. A count-only request without a limit treats all keys as one group with an empty prefix.
   */
  countedPrefixOf(item: ItemCursor): ByteString | undefined {
    const isOneCount = this.#options.countOnly && !this.#options.limit;
    return isOneCount ? ('' as ByteString) : this.#groupOf(item);
  }

  /** Returns how many keys were added. */
  finish(): number {
    this.#closeGroup();
    return this.#count;
  }

  #groupOf(item: ItemCursor): ByteString | undefined {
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
    if (this.#open === undefined) return;
    const { prefix, first, keys } = this.#open;
    this.#open = undefined;
    if (this.#options.countOnly) return;
    if (keys === 1 && this.#upTo(this.#softDelimiter, prefix))
      this.#encoder.item(this.#first.moveTo(first));
    else this.#encoder.group?.(prefix, keys);
  }
}
