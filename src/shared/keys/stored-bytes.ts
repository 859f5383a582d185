import { type ByteString, byteStringOf, bytesOf } from './byte-string.ts';

/** Up to this length a string is cheaper than a Buffer, which takes about 400 B beside its bytes. */
export const stringBytesMax = 2047;

/**
 * A value or an item of the store: a string when it is short, and else a Buffer, which lies outside of V8's heap. Many
 * may share the Buffer, so nobody writes to it.
 */
export type StoredBytes = ByteString | Buffer;

/** A long part shares the memory of the whole, and keeps all of it from being freed. */
export function partOf(bytes: StoredBytes, start: number, end: number): StoredBytes {
  if (typeof bytes === 'string') return bytes.slice(start, end) as ByteString;
  return end - start > stringBytesMax
    ? bytes.subarray(start, end)
    : (bytes.toString('latin1', start, end) as ByteString);
}

/** A part to keep. It has memory of its own, also outside of Node's pool for small buffers. */
export function copyOfPart(bytes: Buffer, start: number, end: number): StoredBytes {
  if (end - start <= stringBytesMax) return bytes.toString('latin1', start, end) as ByteString;
  const copy = Buffer.allocUnsafeSlow(end - start);
  bytes.copy(copy, 0, start, end);
  return copy;
}

export function stringOf(bytes: StoredBytes): ByteString {
  return typeof bytes === 'string' ? bytes : byteStringOf(bytes);
}

/** Their byte order: below 0, 0 or above 0. */
export function compareStored(one: StoredBytes, other: StoredBytes): number {
  if (typeof one !== 'string' || typeof other !== 'string') {
    return bytesOf(one).compare(bytesOf(other));
  }
  return one > other ? 1 : one < other ? -1 : 0;
}
