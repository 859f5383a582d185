import { type ByteString, byteStringOfText, textOf } from '../../../shared/byte-string.ts';
import { compileContains, compilePattern, literalPrefix } from '../../../shared/key-pattern.ts';
import { stringOf } from '../../../shared/stored-bytes.ts';
import { intersection, type KeyRange, rangeOfName, rangeOfPrefix } from '../../kv/key-range.ts';
import type { StoreView } from '../../kv/store-state.ts';
import type { ItemEntry } from '../../kv/tree/items.ts';
import type { Item } from '../../kv/tree/packed-item.ts';
import { type Pacer, pacing } from '../../pacer/pacer.ts';
import { invalid } from '../refusals.ts';
import type { ReadRight } from './key-rights.ts';
import type { NamedRange } from './key-uses.ts';
import type { Age } from './store-reads.ts';

const limits = {
  patternBytesMax: 1024,
  /** V8 looks for a string of up to about this length in linear time. */
  containedBytesMax: 256,
  /** Matching takes up to the length of the key times that of the pattern. So much counts as a step of a slice. */
  comparisonsPerStep: 4096,
} as const;

/** One state of a range, and the right of a user to read it. */
export interface Listing {
  readonly view: StoreView;
  readonly age: Age;
  readonly right: Pick<ReadRight, 'range' | 'allowsAll' | 'allows'>;
  readonly pacer: Pacer;
}

/** Which keys a list has, and how it groups them. RangeRequest in proto/mokv/v1/kv.proto explains the fields. */
export interface ListOptions {
  readonly reverse?: boolean | null;
  readonly limit?: number | null;
  readonly countOnly?: boolean | null;
  readonly delimiter?: string | null;
  readonly softDelimiter?: string | null;
  readonly match?: string | null;
  readonly valueContains?: string | null;
  readonly ignoreCase?: boolean | null;
}

/** Takes a list to its caller, in the messages of one API. */
export interface ListEncoder {
  /** Is called before an item with a large value. The list waits for the promise, if there is one. */
  room(bytes: number): Promise<void> | undefined;
  item(key: ByteString, item: Item): void;
  group?(prefix: ByteString, keys: number): void;
  /** Is called after each key that was looked at. The list waits for the promise, if there is one. */
  flush(isSliceOver: boolean): Promise<void> | undefined;
  isCancelled(): boolean;
}

interface ListSummary {
  /** The keys in all items and groups. */
  readonly count: number;
  /** Whether the limit has left some out. */
  readonly more: boolean;
}

/** Goes through a range as bulk work. Resolves with undefined if the caller has left. Rejects with INVALID_ARGUMENT. */
export async function walk(
  listing: Listing,
  options: ListOptions,
  encoder: ListEncoder,
): Promise<ListSummary | undefined> {
  const { right, pacer } = listing;
  const groups = new Groups(right.range, options, encoder);
  const slices = pacer.slices('bulk');
  const { entries, matches } = searchOf(listing, options, groups);
  const contains = valueTestOf(options);
  const stepsOf = (key: ByteString, item: Item): number =>
    (key.length * (options.match?.length ?? 0) + (options.valueContains ? item.value.length : 0)) /
    limits.comparisonsPerStep;
  for (const [key, item, keys = 1] of entries) {
    // The right comes first: the time that a pattern takes would tell something about the name of a forbidden key.
    const isWanted = right.allows(key) && matches(key) && contains(item);
    if (isWanted && item.value.length > pacing.smallBytesMax) await encoder.room(item.value.length);
    if (isWanted && !groups.add(key, item, keys)) return { count: groups.finish(), more: true };
    const isOver = slices.isOver(keys + stepsOf(key, item));
    const flushed = encoder.flush(isOver);
    if (flushed !== undefined) await flushed;
    if (isOver) await slices.next();
    if (encoder.isCancelled()) return undefined;
  }
  return { count: groups.finish(), more: false };
}

/** With `keys`, the entry stands for so many keys, of which it is the first. */
type CountedEntry = readonly [key: ByteString, item: Item, keys?: number];

interface Search {
  /** The entries of the range that begin as the pattern does. */
  readonly entries: Iterable<CountedEntry>;
  readonly matches: (key: ByteString) => boolean;
}

function searchOf({ view, right }: Listing, options: ListOptions, groups: Groups): Search {
  const { match, valueContains } = options;
  const reverse = options.reverse ?? false;
  if (typeof match !== 'string') {
    const entries =
      right.allowsAll && !valueContains
        ? countedEntries(view, right.range, reverse, groups)
        : entriesOf(view, right.range, reverse);
    return { entries, matches: () => true };
  }
  checkLength('the pattern', match, limits.patternBytesMax);
  const flags = { ignoreCase: options.ignoreCase ?? false };
  const range = intersection(right.range, rangeOfName({ prefix: literalPrefix(match, flags) }));
  const matches = compilePattern(match, flags);
  return {
    entries: range ? entriesOf(view, range, reverse) : [],
    matches: (key) => matches(textOf(key)),
  };
}

function valueTestOf({ valueContains, ignoreCase }: ListOptions): (item: Item) => boolean {
  if (!valueContains) return () => true;
  checkLength('the text to find', valueContains, limits.containedBytesMax);
  const contains = compileContains(valueContains, { ignoreCase: ignoreCase ?? false });
  return ({ value }) => contains(textOf(stringOf(value)));
}

function checkLength(what: string, text: string, bytesMax: number): void {
  const bytes = Buffer.byteLength(text);
  if (bytes <= bytesMax) return;
  throw invalid(`${what} has ${bytes} bytes, at most ${bytesMax} are allowed`);
}

/**
 * Skips the keys that are only counted, if the user may read all of them. To walk through a million keys takes a
 * second, and a tree of keys asks for that again and again.
 */
function* countedEntries(
  view: StoreView,
  whole: KeyRange,
  reverse: boolean,
  groups: Groups,
): Generator<CountedEntry> {
  let rest: KeyRange | undefined = whole;
  while (rest !== undefined) {
    const range: KeyRange = rest;
    rest = undefined;
    for (const [key, item] of entriesOf(view, range, reverse)) {
      const prefix = groups.countedPrefixOf(key);
      const group = prefix === undefined ? undefined : intersection(range, rangeOfPrefix(prefix));
      yield [key, item, group ? view.count(group.start, group.end) : 1];
      if (group === undefined) continue;
      rest = beyond(range, group, reverse);
      break;
    }
  }
}

/** What comes after a group in the direction of the walk; undefined when nothing can. */
function beyond(range: KeyRange, group: KeyRange, reverse: boolean): KeyRange | undefined {
  if (reverse) return intersection(range, { start: range.start, end: group.start });
  return group.end === undefined
    ? undefined
    : intersection(range, { start: group.end, end: undefined });
}

/** The items of a range, in byte order of their keys or against it. */
function entriesOf(view: StoreView, range: KeyRange, reverse: boolean): Iterable<ItemEntry> {
  return reverse ? reversedEntries(view, range) : view.entries(range.start, range.end);
}

function* reversedEntries(view: StoreView, { start, end }: KeyRange): Generator<ItemEntry> {
  for (const entry of view.entriesReversed(end)) {
    if (entry[0] < start) return;
    yield entry;
  }
}

/** Joins the keys that are equal up to a delimiter, and counts items and groups against the limit. */
class Groups {
  readonly #options: ListOptions;
  readonly #encoder: ListEncoder;
  readonly #delimiter: ByteString;
  readonly #softDelimiter: ByteString;
  readonly #prefixLength: number;
  /** The group that is being counted. */
  #open: { readonly prefix: ByteString; readonly first: ItemEntry; keys: number } | undefined;
  /** How many more items and groups the limit allows. */
  #left: number;
  #count = 0;

  constructor({ name }: NamedRange, options: ListOptions, encoder: ListEncoder) {
    this.#options = options;
    this.#encoder = encoder;
    this.#delimiter = byteStringOfText(options.delimiter ?? '');
    this.#softDelimiter = byteStringOfText(options.softDelimiter ?? '');
    this.#prefixLength = byteStringOfText(name?.prefix ?? '').length;
    this.#left = options.limit || Number.POSITIVE_INFINITY;
  }

  /** Returns false when the limit was reached before this key. */
  add(key: ByteString, item: Item, keys: number): boolean {
    if (this.#open !== undefined && key.startsWith(this.#open.prefix)) {
      this.#open.keys += 1;
      this.#count += 1;
      return true;
    }
    this.#closeGroup();
    if (this.#left === 0) return false;
    this.#left -= 1;
    this.#count += keys;
    const group = this.#groupOf(key);
    if (group !== undefined) this.#open = { prefix: group, first: [key, item], keys };
    else if (!this.#options.countOnly) this.#encoder.item(key, item);
    return true;
  }

  /** The prefix of the keys that are only counted together with this one; undefined for a key on its own. */
  countedPrefixOf(key: ByteString): ByteString | undefined {
    const isOneCount = this.#options.countOnly && !this.#options.limit;
    return isOneCount ? ('' as ByteString) : this.#groupOf(key);
  }

  /** Returns how many keys were added. */
  finish(): number {
    this.#closeGroup();
    return this.#count;
  }

  #groupOf(key: ByteString): ByteString | undefined {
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
    if (keys === 1 && this.#upTo(this.#softDelimiter, prefix)) this.#encoder.item(...first);
    else this.#encoder.group?.(prefix, keys);
  }
}
