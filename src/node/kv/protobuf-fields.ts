import type { StoredBytes } from '../../shared/keys/stored-bytes.ts';
import { writeLatin1 } from './latin1.ts';

// Reads and writes protobuf without generated code, for messages on hot paths.

/** A varint of up to this many bytes always decodes to a safe integer. With one more byte, it depends on the value. */
const exactBytesMax = 7;
/** Up to this length, a loop copies bytes faster than a native call. */
const shortMax = 48;
/** The same limit for strings, whose characters are slower to read. */
const shortStringMax = 12;
const int32Max = 2 ** 31 - 1;

/** Writes a field with a one-byte tag and returns the end offset. */
export function writeByteString(
  buffer: Buffer,
  start: number,
  tag: number,
  bytes: StoredBytes,
): number {
  buffer[start] = tag;
  const at = writeVarint(buffer, start + 1, bytes.length);
  return writeBytes(buffer, at, bytes);
}

/** Returns the end offset. */
export function writeBytes(buffer: Buffer, start: number, bytes: StoredBytes): number {
  if (typeof bytes !== 'string') buffer.set(bytes, start);
  else if (bytes.length > shortStringMax) writeLatin1(buffer, start, bytes);
  else for (let at = 0; at < bytes.length; at += 1) buffer[start + at] = bytes.charCodeAt(at);
  return start + bytes.length;
}

/** Returns the end offset. */
export function writeVarint(buffer: Buffer, start: number, number: number): number {
  let at = start;
  let rest = number;
  while (rest > 127) {
    buffer[at] = (rest & 127) | 128;
    rest = rest > int32Max ? Math.floor(rest / 128) : rest >> 7;
    at += 1;
  }
  buffer[at] = rest;
  return at + 1;
}

export function varintBytes(number: number): number {
  let bytes = 1;
  for (let limit = 128; number >= limit; limit *= 128) bytes += 1;
  return bytes;
}

/** Encoded size of a length-delimited field with a one-byte tag. */
export function lengthDelimitedBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}

/** Sequentially writes fields. */
export class FieldWriter {
  #buffer: Buffer;
  #at = 0;

  /** `bytes` is the initial capacity. Call `reserve` to grow it. */
  constructor(bytes: number) {
    this.#buffer = Buffer.allocUnsafe(bytes);
  }

  /** Returns what was written. */
  finish(): Buffer {
    return this.#at === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#at);
  }

  /** Resets the writer. The buffer is reused, so later writes overwrite the result of `finish`. */
  clear(): void {
    this.#at = 0;
  }

  /** Ensures capacity for `bytes` more bytes. Only `lengthDelimited` calls this automatically. */
  reserve(bytes: number): void {
    if (this.#at + bytes <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafe(2 * this.#buffer.length + bytes);
    this.#buffer.copy(grown, 0, 0, this.#at);
    this.#buffer = grown;
  }

  /** Writes a varint field, or the tag and length of a length-delimited field. */
  number(tag: number, number: number): void {
    this.#at = writeVarint(this.#buffer, writeVarint(this.#buffer, this.#at, tag), number);
  }

  /** The tag must fit in one byte. */
  byteString(tag: number, bytes: StoredBytes): void {
    this.#at = writeByteString(this.#buffer, this.#at, tag, bytes);
  }

  /** Copies raw bytes from another buffer. */
  copy(source: Buffer, start: number, end: number): void {
    const buffer = this.#buffer;
    const shift = this.#at - start;
    if (end - start > shortMax) source.copy(buffer, this.#at, start, end);
    else for (let at = start; at < end; at += 1) buffer[at + shift] = source[at] as number;
    this.#at = end + shift;
  }

  lengthDelimited(tag: number, bytes: Uint8Array): void {
    this.reserve(lengthDelimitedBytes(bytes.length));
    this.number(tag, bytes.length);
    this.#buffer.set(bytes, this.#at);
    this.#at += bytes.length;
  }
}

/** Reads fields in a known order. Each method takes the end offset of the enclosing message. */
export class FieldReader {
  readonly buffer: Buffer;
  at = 0;

  constructor(buffer: Buffer) {
    this.buffer = buffer;
  }

  /** Skips the tag if it comes next, and returns whether it did. */
  consumeTag(tag: number, end: number): boolean {
    if (this.at >= end || this.buffer[this.at] !== tag) return false;
    this.at += 1;
    return true;
  }

  /** Like `consumeTag`, for a two-byte tag. */
  consumeTwoByteTag(first: number, second: number, end: number): boolean {
    if (this.at + 1 >= end || this.buffer[this.at] !== first) return false;
    if (this.buffer[this.at + 1] !== second) return false;
    this.at += 2;
    return true;
  }

  /** Reads a length prefix and returns the field's end offset, or undefined if it overruns the message. */
  fieldEnd(end: number): number | undefined {
    const length = this.varint(end);
    return length === undefined || this.at + length > end ? undefined : this.at + length;
  }

  /** Reads a varint. Returns undefined if it is truncated or not a safe integer. */
  varint(end: number): number | undefined {
    const { buffer } = this;
    let number = 0;
    // Fast path: a varint of up to four bytes fits in a V8 small integer.
    for (let at = this.at, shift = 0; shift < 28 && at < end; at += 1, shift += 7) {
      const byte = buffer[at] as number;
      number |= (byte & 127) << shift;
      if (byte > 127) continue;
      this.at = at + 1;
      return number;
    }
    return this.#longVarint(end);
  }

  #longVarint(end: number): number | undefined {
    let number = 0;
    let scale = 1;
    const last = Math.min(end, this.at + exactBytesMax);
    while (this.at < last) {
      const byte = this.buffer[this.at] ?? 0;
      this.at += 1;
      number += (byte & 127) * scale;
      if (byte < 128) return number;
      scale *= 128;
    }
    const byte = this.buffer[this.at] ?? 0;
    if (this.at === end || byte > 127) return undefined;
    this.at += 1;
    number += byte * scale;
    return number > Number.MAX_SAFE_INTEGER ? undefined : number;
  }
}
