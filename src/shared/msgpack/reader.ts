import { isUtf8 } from 'node:buffer';
import { layoutOf, malformed } from './layout.ts';
import { limits, ValueScanner } from './value-scanner.ts';

/**
 * Reads msgpack exactly as leniently as HashiCorp's decoders (raft-wire §2): strings in raw, str8 or bin form, integers
 * of any width, and nil for any zero value. Bounds-checks every length. Throws CORRUPT.
 */
export class Reader {
  readonly #bytes: Buffer;
  #offset = 0;
  #depth = 0;

  constructor(bytes: Uint8Array, offset = 0) {
    this.#bytes = Buffer.isBuffer(bytes)
      ? bytes
      : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
    this.#offset = offset;
  }

  /** Where the next value begins. */
  get offset(): number {
    return this.#offset;
  }

  get atEnd(): boolean {
    return this.#offset === this.#bytes.length;
  }

  /** Consumes a nil if one comes next. */
  nil(): boolean {
    const isNil = this.#bytes[this.#offset] === 0xc0;
    if (isNil) this.#offset += 1;
    return isNil;
  }

  /** Consumes these bytes if they come next. */
  literal(expected: Uint8Array): boolean {
    const bytes = this.#bytes;
    const start = this.#offset;
    const { length } = expected;
    for (let index = 0; index < length; index += 1) {
      if (bytes[start + index] !== expected[index]) return false;
    }
    this.#offset = start + length;
    return true;
  }

  bool(): boolean {
    const tag = this.#take(1);
    const byte = this.#bytes[tag];
    if (byte === 0xc2 || byte === 0) return false;
    if (byte === 0xc3 || byte === 1) return true;
    throw malformed('expected a boolean');
  }

  /** Reads an integer in the safe integer range. */
  int(): number {
    const at = this.#take(1);
    const tag = this.#bytes[at] ?? 0;
    if (tag <= 0x7f) return tag;
    if (tag >= 0xe0) return tag - 0x100;
    switch (tag) {
      case 0xcc:
        return this.#bytes.readUInt8(this.#take(1));
      case 0xcd:
        return this.#unsigned(2);
      case 0xce:
        return this.#unsigned(4);
      case 0xcf:
        return toSafeInteger(this.#bytes.readBigUInt64BE(this.#take(8)));
      case 0xd0:
        return this.#bytes.readInt8(this.#take(1));
      case 0xd1:
        return this.#bytes.readInt16BE(this.#take(2));
      case 0xd2:
        return this.#bytes.readInt32BE(this.#take(4));
      case 0xd3:
        return toSafeInteger(this.#bytes.readBigInt64BE(this.#take(8)));
      default:
        throw malformed('expected an integer');
    }
  }

  uint(): number {
    return unsigned(this.int());
  }

  uint64(): bigint {
    if (this.#bytes[this.#offset] !== 0xcf) return BigInt(this.uint());
    this.#take(1);
    return this.#bytes.readBigUInt64BE(this.#take(8));
  }

  /** Reads a float of either width, or an integer, as Go does for a float64. */
  float(): number {
    const tag = this.#bytes[this.#offset];
    if (tag !== 0xca && tag !== 0xcb) return this.int();
    this.#take(1);
    return tag === 0xca
      ? this.#bytes.readFloatBE(this.#take(4))
      : this.#bytes.readDoubleBE(this.#take(8));
  }

  /** Returns a view of the input. Like Go, it also accepts an array of small integers. */
  bytes(): Buffer {
    const at = this.#offset;
    const tag = this.#bytes[at] ?? 0xc1;
    const { kind } = layoutOf(tag);
    if (kind === 'array') return this.#bytesOfArray();
    const isString = (tag >= 0xa0 && tag <= 0xbf) || (tag >= 0xd9 && tag <= 0xdb);
    if (!isString && (tag < 0xc4 || tag > 0xc6)) throw malformed('expected a string');
    const length = this.#length();
    const start = this.#take(length);
    return this.#bytes.subarray(start, start + length);
  }

  text(): string {
    const tag = this.#bytes[this.#offset] ?? 0;
    if (tag >= 0xa0 && tag <= 0xbf) {
      const start = this.#offset + 1;
      const end = start + (tag & 0x1f);
      const name = this.#shortAscii(start, end);
      if (name !== undefined) {
        this.#offset = end;
        return name;
      }
    }
    const bytes = this.bytes();
    if (!isUtf8(bytes)) throw malformed('string is not valid UTF-8');
    return bytes.toString('utf8');
  }

  /** Opens an array and returns its length. Call `close` after reading the elements. */
  openArray(): number {
    return this.#open('array', 1);
  }

  /** Opens a map and returns its size. Call `close` after reading the pairs. */
  openMap(): number {
    return this.#open('map', 2);
  }

  close(): void {
    this.#depth -= 1;
  }

  /** Skips one value of any type. */
  skip(): void {
    const scanner = new ValueScanner(this.#bytes.length - this.#offset);
    const end = scanner.scan(this.#bytes, this.#offset);
    if (end === undefined) throw malformed('truncated value');
    this.#offset = end;
  }

  #open(kind: 'array' | 'map', bytesPerElement: number): number {
    const layout = layoutOf(this.#bytes[this.#offset] ?? 0xc1);
    if (layout.kind !== kind) throw malformed(`expected ${kind} header`);
    const count = this.#length();
    if (count * bytesPerElement > this.#bytes.length - this.#offset) {
      throw malformed('element count exceeds the remaining bytes');
    }
    this.#depth += 1;
    if (this.#depth > limits.depthMax) throw malformed(`nesting depth exceeds ${limits.depthMax}`);
    return count;
  }

  #bytesOfArray(): Buffer {
    const bytes = Buffer.alloc(this.openArray());
    for (let index = 0; index < bytes.length; index += 1) {
      const byte = this.uint();
      if (byte > 0xff) throw malformed('byte value exceeds 255');
      bytes[index] = byte;
    }
    this.close();
    return bytes;
  }

  /** Consumes the header of a sized value and returns the length in it. */
  #length(): number {
    const at = this.#take(1);
    const { lengthBytes, length } = layoutOf(this.#bytes[at] ?? 0);
    return lengthBytes === 0 ? length : this.#unsigned(lengthBytes);
  }

  #unsigned(width: number): number {
    const at = this.#take(width);
    let value = 0;
    for (let index = at; index < at + width; index += 1) {
      value = value * 256 + (this.#bytes[index] ?? 0);
    }
    return value;
  }

  /** Returns an interned string, or undefined if the range is not ASCII or is out of bounds. */
  #shortAscii(start: number, end: number): string | undefined {
    let hash = 0;
    for (let index = start; index < end; index += 1) {
      const byte = this.#bytes[index] ?? 0xff;
      if (byte > 0x7f) return undefined;
      hash = (Math.imul(hash, 31) + byte) | 0;
    }
    const slot = hash & (internedStrings.length - 1);
    const known = internedStrings[slot] ?? '';
    if (known.length === end - start && this.#isText(start, known)) return known;
    const text = this.#bytes.toString('latin1', start, end);
    internedStrings[slot] = text;
    return text;
  }

  #isText(start: number, text: string): boolean {
    for (let index = 0; index < text.length; index += 1) {
      if (this.#bytes[start + index] !== text.charCodeAt(index)) return false;
    }
    return true;
  }

  /** Consumes `count` bytes and returns their offset. */
  #take(count: number): number {
    const at = this.#offset;
    if (count > this.#bytes.length - at) throw malformed('unexpected end of input');
    this.#offset = at + count;
    return at;
  }
}

/**
 * Intern table for strings of up to 31 bytes. The same names and addresses recur in every message, and comparing is
 * several times faster than allocating.
 */
const internedStrings = new Array<string>(256).fill('');

function toSafeInteger(value: bigint): number {
  const number = Number(value);
  if (!Number.isSafeInteger(number)) throw malformed('integer exceeds 2^53');
  return number;
}

function unsigned(value: number): number {
  if (value < 0) throw malformed('expected an unsigned integer, got a negative number');
  return value;
}
