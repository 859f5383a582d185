import type { ByteString } from '../../shared/keys/byte-string.ts';

/**
 * The methods behind `toString` and `write`, which Node's types omit. For a short string, resolving the encoding and the
 * optional arguments takes a third of the time. Both methods throw if an offset is out of bounds.
 */
interface Latin1Buffer extends Buffer {
  latin1Slice(start: number, end: number): ByteString;
  latin1Write(text: string, start: number, length: number): number;
}

export function readLatin1(buffer: Buffer, start: number, end: number): ByteString {
  return (buffer as Latin1Buffer).latin1Slice(start, end);
}

/** Returns the end offset. */
export function writeLatin1(buffer: Buffer, start: number, text: string): number {
  return start + (buffer as Latin1Buffer).latin1Write(text, start, text.length);
}
