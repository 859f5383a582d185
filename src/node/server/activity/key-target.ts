import { type ByteString, copyOf } from '../../../shared/keys/byte-string.ts';
import { commonPrefixLength } from '../../../shared/text/common-prefix.ts';
import { isOneKey, type KeyRange, rangeOfPrefix } from '../../kv/key-range.ts';

const limits = {
  /** A longer key or range bound is recorded as a prefix of at most this length. */
  nameBytesMax: 200,
} as const;

/** An operation and the keys that it uses. */
export interface Access {
  readonly operation: string;
  readonly keys?: ByteString | KeyRange;
  readonly writes?: boolean;
}

/** An access in a form that is small enough to keep. */
export interface KeyTarget {
  readonly operation: string;
  readonly kind: 'key' | 'prefix' | 'range';
  readonly start: ByteString;
  /** Empty unless this is a range with an upper bound. */
  readonly end: ByteString;
}

const none = '' as ByteString;

export function targetOf({ operation, keys = none }: Access): KeyTarget {
  if (typeof keys !== 'string' && isOneKey(keys)) return targetOf({ operation, keys: keys.start });
  const { kind, start, end } = classify(keys);
  if (Math.max(start.length, end.length) <= limits.nameBytesMax)
    return { operation, kind, start, end };
  const shared = kind === 'range' ? commonPrefixLength(start, end) : start.length;
  const prefix = start.slice(0, Math.min(shared, limits.nameBytesMax)) as ByteString;
  return { operation, kind: 'prefix', start: copyOf(prefix), end: none };
}

function classify(keys: ByteString | KeyRange): Omit<KeyTarget, 'operation'> {
  if (typeof keys === 'string') return { kind: 'key', start: keys, end: none };
  // etcd clients spell "all keys" as the range that starts at a NUL byte.
  const start = keys.start === '\0' ? none : keys.start;
  return keys.end === rangeOfPrefix(start).end
    ? { kind: 'prefix', start, end: none }
    : { kind: 'range', start, end: keys.end ?? none };
}

/** Equal for equal targets. */
export function targetId({ operation, kind, start, end }: KeyTarget): string {
  return `${operation} ${kind} ${start.length} ${start}${end}`;
}
