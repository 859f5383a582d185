import { InvariantViolation } from '../invariant.ts';

const limits = {
  /** Enough for an AppendEntries request with one small write. */
  initialBytes: 512,
  /** Extra capacity when growing, so that short fields after a long one don't force another copy. */
  spareBytes: 256,
  /** Up to this length, copying byte by byte is faster than a call into the runtime. */
  shortBytes: 48,
} as const;

/**
 * Writes values in the msgpack dialect of hashicorp's Go programs (raft-wire §2): the raw family
 * for all strings, the shortest form of each integer, and never bin, str8 or float32.
 */
export class Writer {
  #buffer = Buffer.allocUnsafe(limits.initialBytes);
  #length = 0;

  /** Returns a view of the written bytes. It is valid until the next write. */
  finish(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  byte(value: number): void {
    const at = this.#reserve(1);
    this.#buffer[at] = value;
  }

  /** Writes bytes without a header. */
  raw(bytes: Uint8Array): void {
    const { length } = bytes;
    const at = this.#reserve(length);
    const buffer = this.#buffer;
    if (length > limits.shortBytes) buffer.set(bytes, at);
    else for (let index = 0; index < length; index += 1) buffer[at + index] = bytes[index] ?? 0;
  }

  nil(): void {
    this.byte(0xc0);
  }

  bool(value: boolean): void {
    this.byte(value ? 0xc3 : 0xc2);
  }

  /** An unsigned integer up to 2^53-1. */
  uint(value: number): void {
    if (!Number.isSafeInteger(value) || value < 0)
      throwUnencodable(value, 'not an unsigned integer');
    if (value <= 0x7f) this.byte(value);
    else if (value <= 0xff) this.#header(0xcc, value, 1);
    else if (value <= 0xffff) this.#header(0xcd, value, 2);
    else if (value <= 0xffff_ffff) this.#header(0xce, value, 4);
    else this.uint64(BigInt(value));
  }

  uint64(value: bigint): void {
    if (value < 0n || value >= 1n << 64n) throwUnencodable(value, 'not an unsigned 64-bit integer');
    if (value <= 0xffff_ffffn) {
      this.uint(Number(value));
    } else {
      this.byte(0xcf);
      const at = this.#reserve(8);
      this.#buffer.writeBigUInt64BE(value, at);
    }
  }

  /** Writes a signed integer. Like Go, uses the signed encodings even for values above 127. */
  int(value: number): void {
    if (!Number.isSafeInteger(value)) throwUnencodable(value, 'not an integer');
    if (value >= -32 && value <= 0x7f) this.byte(value & 0xff);
    else if (value >= -0x80 && value < 0) this.#header(0xd0, value & 0xff, 1);
    else if (value >= -0x8000 && value <= 0x7fff) this.#header(0xd1, value & 0xffff, 2);
    else if (value >= -0x8000_0000 && value <= 0x7fff_ffff) this.#header(0xd2, value >>> 0, 4);
    else {
      this.byte(0xd3);
      const at = this.#reserve(8);
      this.#buffer.writeBigInt64BE(BigInt(value), at);
    }
  }

  float64(value: number): void {
    this.byte(0xcb);
    const at = this.#reserve(8);
    this.#buffer.writeDoubleBE(value, at);
  }

  bytes(value: Uint8Array): void {
    this.#rawHeader(value.length);
    this.raw(value);
  }

  text(value: string): void {
    if (value.length < limits.shortBytes && this.#shortAscii(value)) return;
    const length = Buffer.byteLength(value);
    this.#rawHeader(length);
    const at = this.#reserve(length);
    this.#buffer.write(value, at, 'utf8');
  }

  arrayHeader(count: number): void {
    if (count < 16) this.byte(0x90 | count);
    else this.#sizedHeader(0xdc, count);
  }

  mapHeader(count: number): void {
    if (count < 16) this.byte(0x80 | count);
    else this.#sizedHeader(0xde, count);
  }

  /** Fast path for short ASCII strings such as names and addresses. Returns false, writing nothing, for non-ASCII. */
  #shortAscii(value: string): boolean {
    const { length } = value;
    const start = this.#length;
    this.#rawHeader(length);
    const at = this.#reserve(length);
    const buffer = this.#buffer;
    for (let index = 0; index < length; index += 1) {
      const code = value.charCodeAt(index);
      if (code > 0x7f) {
        this.#length = start;
        return false;
      }
      buffer[at + index] = code;
    }
    return true;
  }

  #rawHeader(length: number): void {
    if (length < 32) this.byte(0xa0 | length);
    else this.#sizedHeader(0xda, length);
  }

  /** Writes a 16-bit length with `tag`, or a 32-bit length with `tag + 1`. */
  #sizedHeader(tag: number, length: number): void {
    if (length <= 0xffff) this.#header(tag, length, 2);
    else this.#header(tag + 1, length, 4);
  }

  #header(tag: number, value: number, width: 1 | 2 | 4): void {
    const at = this.#reserve(1 + width);
    const buffer = this.#buffer;
    buffer[at] = tag;
    let rest = value;
    for (let place = at + width; place > at; place -= 1) {
      buffer[place] = rest & 0xff;
      rest >>>= 8;
    }
  }

  /** Reserves `bytes`, growing the buffer if needed, and returns their offset. */
  #reserve(bytes: number): number {
    const at = this.#length;
    this.#length += bytes;
    if (this.#length > this.#buffer.length) {
      const grown = Buffer.allocUnsafe(
        Math.max(this.#length + limits.spareBytes, this.#buffer.length * 2),
      );
      this.#buffer.copy(grown, 0, 0, at);
      this.#buffer = grown;
    }
    return at;
  }
}

function throwUnencodable(value: number | bigint, what: string): never {
  throw new InvariantViolation(`${value} is ${what}`);
}
