import { prefixOfGuard } from '../../shared/guards/guard.ts';
import { type ByteString, byteStringOfText } from '../../shared/keys/byte-string.ts';

/** The keys in [start, end), in byte order. Without `end`, the range has no upper bound. */
export interface KeyRange {
  readonly start: ByteString;
  readonly end: ByteString | undefined;
}

/** A user-specified range: the keys that match every field given, or all keys if none is given. */
export interface RangeSpec {
  readonly prefix?: string | null;
  readonly start?: string | null;
  readonly end?: string | null;
}

export function resolveRangeSpec(name: RangeSpec): KeyRange {
  const prefixRange = rangeOfPrefix(byteStringOfText(name.prefix ?? ''));
  return {
    start: higher(prefixRange.start, byteStringOfText(name.start ?? '')),
    end: lower(prefixRange.end, name.end ? byteStringOfText(name.end) : undefined),
  };
}

export function rangeOfPrefix(prefix: ByteString): KeyRange {
  return { start: prefix, end: afterPrefix(prefix) };
}

/** The range that holds every key of a guard. */
export function rangeOfGuard(name: string): KeyRange {
  return resolveRangeSpec({ prefix: prefixOfGuard(name) });
}

export function rangeOfKey(key: ByteString): KeyRange {
  return { start: key, end: `${key}\0` as ByteString };
}

/** Whether the range contains only its start key. */
export function isOneKey({ start, end }: KeyRange): boolean {
  return end === `${start}\0`;
}

export function contains({ start, end }: KeyRange, key: ByteString): boolean {
  return key >= start && (end === undefined || key < end);
}

/** Whether no key can be in the range. */
export function isEmpty({ start, end }: KeyRange): boolean {
  return end !== undefined && start >= end;
}

/** Whether `outer` fully contains `inner`. */
export function covers(outer: KeyRange, inner: KeyRange): boolean {
  if (inner.start < outer.start) return false;
  return outer.end === undefined || (inner.end !== undefined && inner.end <= outer.end);
}

/** Returns undefined if the ranges do not overlap. */
export function intersection(a: KeyRange, b: KeyRange): KeyRange | undefined {
  const start = higher(a.start, b.start);
  const common = { start, end: lower(a.end, b.end) };
  return isEmpty(common) ? undefined : common;
}

function higher(a: ByteString, b: ByteString): ByteString {
  if (a > b) return a;
  return b;
}

function lower(a: ByteString | undefined, b: ByteString | undefined): ByteString | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return a < b ? a : b;
}

/** The first byte string after all strings with the prefix; undefined if there is none. */
function afterPrefix(prefix: ByteString): ByteString | undefined {
  for (let last = prefix.length - 1; last >= 0; last -= 1) {
    const byte = prefix.charCodeAt(last);
    if (byte < 0xff) return (prefix.slice(0, last) + String.fromCharCode(byte + 1)) as ByteString;
  }
  return undefined;
}
