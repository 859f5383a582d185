import type { api, mokv } from '../../../api/gen/messages.js';
import { keysService } from '../../../api/services.ts';
import { type ByteString, byteStringOfText, textOf } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { compileContains, compilePattern, literalPrefix } from '../../../shared/key-pattern.ts';
import type { Item, ItemEntry } from '../../kv/items.ts';
import type { StoreView } from '../../kv/store-state.ts';
import type { Pacer } from '../../pacer/pacer.ts';
import { boundsOf, boundsOfPrefix, intersection, type KeyBounds } from '../access/key-bounds.ts';
import type { ResponseStream } from '../grpc/response-stream.ts';
import type { StoreClock } from '../local-node.ts';
import type { Age } from '../store/store-reads.ts';
import { RangeItems } from './range-items.ts';
import { itemMessage } from './response-of-outcome.ts';

const limits = {
  /** A message is sent when it has reached this size. */
  chunkBytesMin: 64 * 1024,
  /** What a key takes in a message beside its bytes, about. */
  itemBytes: 32,
  patternBytesMax: 1024,
  /** V8 looks for a text of up to about this length in linear time. */
  containedBytesMax: 256,
  /** A search sends a message this often, even an empty one: its caller may give up on a silent server. */
  searchSilenceMs: 250,
  /** Matching takes up to the length of the key times that of the pattern. So much counts as a step of a slice. */
  comparisonsPerStep: 4096,
} as const;

/** What a list is made of. */
export interface ListSource {
  readonly view: StoreView;
  readonly age: Age;
  readonly pacer: Pacer;
  readonly clock: StoreClock;
  /** Decides about each key when its turn comes, so that a revoked right counts at once. */
  readonly allows: (key: string) => boolean;
}

export interface RangeQuery extends ListSource {
  /** Whether the user may read every key that the range can have. */
  readonly allowsAll: boolean;
  readonly request: mokv.v1.IRangeRequest;
}

export type ListStream<Response> = Pick<
  ResponseStream<Response>,
  'cancelled' | 'write' | 'drained'
>;

/** Answers a List request with all allowed keys in byte order, with pauses for other calls. */
export async function listKeys(
  { view, age, clock, pacer, allows }: ListSource,
  stream: ListStream<api.IGetResponse>,
): Promise<void> {
  const slices = pacer.slices('bulk');
  for (const [keyBytes, item] of view.entries()) {
    const key = textOf(keyBytes);
    if (allows(key)) {
      const sizeBytes = keyBytes.length + item.value.length;
      const response = { ...itemMessage(key, item, clock), ...age };
      if (!stream.write(response, sizeBytes)) await stream.drained();
    }
    if (slices.isOver()) await slices.next();
    if (stream.cancelled) return;
  }
}

/** Answers a Range request in encoded messages, with pauses for other calls. */
export async function rangeKeys(query: RangeQuery, stream: ListStream<Buffer>): Promise<void> {
  const { request, pacer, allows } = query;
  const page = new Page(query);
  const slices = pacer.slices('bulk');
  const { entries, matches } = searchOf(query, page);
  const contains = valueTestOf(request);
  const stepsOf = (key: ByteString, item: Item): number =>
    (key.length * (request.match?.length ?? 0) + (request.valueContains ? item.value.length : 0)) /
    limits.comparisonsPerStep;
  for (const [key, item, keys = 1] of entries) {
    const text = textOf(key);
    // The right comes first: the time that a pattern takes would tell something about the name of a hidden key.
    const isCandidate = allows(text) && matches(text);
    if (isCandidate && contains(item) && !page.add(key, item, keys)) break;
    const isOver = slices.isOver(keys + stepsOf(key, item));
    const isDue = page.isChunkFull || (isOver && page.isOverdue);
    if (isDue && !stream.write(...page.takeChunk())) await stream.drained();
    if (isOver) await slices.next();
    if (stream.cancelled) return;
  }
  stream.write(...page.takeLast());
}

/** With `keys`, the entry stands for so many keys, of which it is the first. */
type CountedEntry = readonly [key: ByteString, item: Item, keys?: number];

interface Search {
  /** Those of the range that begin as the pattern does. */
  readonly entries: Iterable<CountedEntry>;
  readonly matches: (key: string) => boolean;
}

function searchOf(query: RangeQuery, page: Page): Search {
  const { view, request } = query;
  const { range, reverse, match, ignoreCase } = request;
  const within = (bounds: KeyBounds | undefined) =>
    bounds ? entriesOf(view, bounds, reverse ?? false) : [];
  if (typeof match !== 'string')
    return { entries: countedEntries(query, page), matches: () => true };
  checkLength('the pattern', match, limits.patternBytesMax);
  const options = { ignoreCase: ignoreCase ?? false };
  const prefix = literalPrefix(match, options);
  return {
    entries: within(intersection(boundsOf(range), boundsOf({ prefix }))),
    matches: compilePattern(match, options),
  };
}

function valueTestOf({
  valueContains,
  ignoreCase,
}: mokv.v1.IRangeRequest): (item: Item) => boolean {
  if (!valueContains) return () => true;
  checkLength('the text to find', valueContains, limits.containedBytesMax);
  const contains = compileContains(valueContains, { ignoreCase: ignoreCase ?? false });
  return ({ value }) => contains(textOf(value));
}

function checkLength(what: string, text: string, bytesMax: number): void {
  const bytes = Buffer.byteLength(text);
  if (bytes <= bytesMax) return;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `${what} has ${bytes} bytes, at most ${bytesMax} are allowed`,
  );
}

/**
 * Skips the keys that are only counted, if the user may read all of them. To walk through a million keys takes a
 * second, and a tree of keys asks for that again and again.
 */
function* countedEntries(
  { view, request, allowsAll }: RangeQuery,
  page: Page,
): Generator<CountedEntry> {
  const reverse = request.reverse ?? false;
  let rest: KeyBounds | undefined = boundsOf(request.range);
  if (!allowsAll || request.valueContains) return yield* entriesOf(view, rest, reverse);
  while (rest !== undefined) {
    const bounds: KeyBounds = rest;
    rest = undefined;
    for (const [key, item] of entriesOf(view, bounds, reverse)) {
      const prefix = page.countedPrefixOf(key);
      const group = prefix === undefined ? undefined : intersection(bounds, boundsOfPrefix(prefix));
      yield [key, item, group ? view.count(group.lo, group.hi) : 1];
      if (group === undefined) continue;
      rest = beyond(bounds, group, reverse);
      break;
    }
  }
}

/** What comes after a group in the direction of the walk; undefined when nothing can. */
function beyond(bounds: KeyBounds, group: KeyBounds, reverse: boolean): KeyBounds | undefined {
  if (reverse) return intersection(bounds, { lo: bounds.lo, hi: group.lo });
  return group.hi === undefined ? undefined : intersection(bounds, { lo: group.hi, hi: undefined });
}

/** The items of a range, in byte order of their keys or against it. */
export function entriesOf(
  view: StoreView,
  bounds: KeyBounds,
  reverse: boolean,
): Iterable<ItemEntry> {
  return reverse ? reversedEntries(view, bounds) : view.entries(bounds.lo, bounds.hi);
}

function* reversedEntries(view: StoreView, { lo, hi }: KeyBounds): Generator<ItemEntry> {
  for (const entry of view.entriesReversed(hi)) {
    if (entry[0] < lo) return;
    yield entry;
  }
}

/** Collects the answer to a Range request. */
class Page {
  readonly #request: mokv.v1.IRangeRequest;
  readonly #common: mokv.v1.IRangeResponse;
  readonly #delimiter: ByteString;
  readonly #softDelimiter: ByteString;
  readonly #prefixLength: number;
  readonly #limit: number;
  readonly #items: RangeItems;
  #groups: mokv.v1.IKeyGroup[] = [];
  /** The group that is being counted. */
  #open: { readonly prefix: ByteString; readonly first: ItemEntry; keys: number } | undefined;
  #bytes = 0;
  /** The number of items and groups so far. */
  #listed = 0;
  #count = 0;
  #more = false;
  #takenAt = performance.now();

  constructor({ request, view, age, clock }: RangeQuery) {
    this.#request = request;
    this.#common = { revision: view.revision, ...age };
    if (typeof request.match === 'string') this.#common.matched = true;
    if (request.valueContains) this.#common.valueMatched = true;
    this.#items = new RangeItems(request.keysOnly ?? false, clock);
    this.#delimiter = byteStringOfText(request.delimiter ?? '');
    this.#softDelimiter = byteStringOfText(request.softDelimiter ?? '');
    this.#prefixLength = byteStringOfText(request.range?.prefix ?? '').length;
    this.#limit = request.limit || Number.POSITIVE_INFINITY;
  }

  get isChunkFull(): boolean {
    return this.#bytes >= limits.chunkBytesMin;
  }

  get isOverdue(): boolean {
    return (
      Boolean(this.#common.matched || this.#common.valueMatched) &&
      performance.now() - this.#takenAt >= limits.searchSilenceMs
    );
  }

  /** Returns false when the limit was reached before this key. */
  add(key: ByteString, item: Item, keys: number): boolean {
    if (this.#open !== undefined && key.startsWith(this.#open.prefix)) {
      this.#open.keys += 1;
      this.#count += 1;
      return true;
    }
    this.#closeGroup();
    if (this.#listed >= this.#limit) {
      this.#more = true;
      return false;
    }
    this.#listed += 1;
    this.#count += keys;
    const group = this.#groupOf(key);
    if (group !== undefined) this.#open = { prefix: group, first: [key, item], keys };
    else if (!this.#request.countOnly) this.#list(key, item);
    return true;
  }

  /** The prefix of the keys that are only counted together with this one; undefined for a key on its own. */
  countedPrefixOf(key: ByteString): ByteString | undefined {
    const isOneCount = this.#request.countOnly && !this.#request.limit;
    return isOneCount ? ('' as ByteString) : this.#groupOf(key);
  }

  takeChunk(summary?: mokv.v1.IRangeResponse): [response: Buffer, sizeBytes: number] {
    const rest = { ...this.#common, groups: this.#groups, ...summary };
    const response = Buffer.concat([this.#items.take(), keysService.range.responseSerialize(rest)]);
    const bytes = this.#bytes;
    this.#groups = [];
    this.#bytes = 0;
    this.#takenAt = performance.now();
    return [response, bytes];
  }

  takeLast(): [response: Buffer, sizeBytes: number] {
    this.#closeGroup();
    return this.takeChunk({ count: this.#count, more: this.#more, last: true });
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
    if (this.#request.countOnly) return;
    if (keys === 1 && this.#upTo(this.#softDelimiter, prefix)) this.#list(...first);
    else {
      this.#groups.push({ prefix: textOf(prefix), keys });
      this.#bytes += prefix.length + limits.itemBytes;
    }
  }

  #list(key: ByteString, item: Item): void {
    const whole = this.#request.keysOnly ? 0 : item.value.length;
    const sent = Math.min(whole, this.#request.valueBytesMax || whole);
    if (sent < whole) this.#items.addCut(key, item, sent);
    else this.#items.add(key, item);
    this.#bytes += key.length + sent + limits.itemBytes;
  }
}
