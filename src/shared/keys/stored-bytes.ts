import { type ByteString, byteStringOf, bytesOf } from './byte-string.ts';

/** Up to this length a string is cheaper than a Buffer, which has about 400 B of overhead. */
export const stringBytesMax = 2047;

/**
 * A stored value or item: a string if short, otherwise an off-heap Buffer. Buffers are shared and must not be mutated.
 */
export type StoredBytes = ByteString | Buffer;

/** Returns a slice. A long slice shares memory with its source and keeps all of it alive. */
export function sliceStored(bytes: StoredBytes, start: number, end: number): StoredBytes {
  if (typeof bytes === 'string') return bytes.slice(start, end) as ByteString;
  return end - start > stringBytesMax
    ? bytes.subarray(start, end)
    : (bytes.toString('latin1', start, end) as ByteString);
}

/** Copies a slice for long-term storage, bypassing Node's shared buffer pool. */
export function copySlice(bytes: Buffer, start: number, end: number): StoredBytes {
  if (end - start <= stringBytesMax) return bytes.toString('latin1', start, end) as ByteString;
  const copy = Buffer.allocUnsafeSlow(end - start);
  bytes.copy(copy, 0, start, end);
  return copy;
}

export function stringOf(bytes: StoredBytes): ByteString {
  return typeof bytes === 'string' ? bytes : byteStringOf(bytes);
}

/** Compares bytewise, returning a negative number, 0 or a positive number. */
export function compareStored(one: StoredBytes, other: StoredBytes): number {
  if (typeof one !== 'string' || typeof other !== 'string') {
    return bytesOf(one).compare(bytesOf(other));
  }
  return one > other ? 1 : one < other ? -1 : 0;
}
