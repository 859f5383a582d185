import { invariant } from '../../../shared/invariant.ts';
import { bytes, decode, encode, struct, uint } from '../../../shared/msgpack/codec.ts';
import { malformed } from '../core/codec/fields.ts';

const limits = {
  /** Messages above this size are sent uncompressed, because compressing them would block the event loop. */
  inputBytesMax: 256 * 1024,
  /** Bounds on log2 of the encoder's table size: four slots per code, or fewer for short inputs. */
  slotBitsMin: 6,
  slotBitsMax: 14,
  /** Bytes decoded per step. A step takes less than two milliseconds. */
  stepBytes: 256 * 1024,
  /** Initial output buffer size, as a multiple of the input size. */
  outputRatio: 4,
} as const;

export const compressType = 9;
const lzwAlgorithm = 0;

/** LZW parameters matching Go's compress/lzw in LSB-first order (serf-wire §1.3). */
const lzw = {
  /** The code that clears the table. */
  clear: 256,
  /** The end-of-data code. */
  end: 257,
  firstFree: 258,
  /** Minimum and maximum code width in bits. */
  widthMin: 9,
  widthMax: 12,
  /** The number of codes that fit in 12 bits. */
  tableSize: 4096,
} as const;

const record = struct({ Algo: uint, Buf: bytes });

/**
 * Encodes the message as `09 | msgpack {Algo, Buf}` (serf-wire §1.3), or returns it unchanged if that saves no space.
 */
export function compress(message: Uint8Array): Uint8Array {
  invariant(message.length > 0, 'a message must not be empty: that would crash older Serf agents');
  if (message.length > limits.inputBytesMax) return message;
  const body = encode(record, { Algo: lzwAlgorithm, Buf: compressLzw(message) });
  return body.length + 1 < message.length
    ? Buffer.concat([Buffer.of(compressType), body])
    : message;
}

/** Creates a decoder for a compressed message. Both this function and the decoder's steps can throw CORRUPT. */
export function decompressor(frame: Uint8Array, outputMax: number): LzwDecoder {
  const { Algo, Buf } = decode(record, frame.subarray(1));
  if (Algo !== lzwAlgorithm) throw malformed(`unknown compression algorithm ${Algo}`);
  return new LzwDecoder(Buf ?? Buffer.alloc(0), outputMax);
}

/** The multiplier for Knuth's multiplicative hash. */
const hashFactor = 0x9e37_79b1;

/** Matches the output of Go's encoder byte for byte. */
export function compressLzw(input: Uint8Array): Buffer {
  const bits = new BitWriter(input.length);
  const table = new CodeTable(input.length);
  bits.write(lzw.clear, table.width);
  let [prefix] = input;
  if (prefix === undefined) return bits.finish(table.width);
  for (let offset = 1; offset < input.length; offset += 1) {
    const byte = input[offset] ?? 0;
    const code = table.find(prefix, byte);
    if (code !== undefined) {
      prefix = code;
      continue;
    }
    bits.write(prefix, table.width);
    if (table.advance()) table.insert(prefix, byte);
    else restart(bits, table);
    prefix = byte;
  }
  bits.write(prefix, table.width);
  if (!table.advance()) restart(bits, table);
  return bits.finish(table.width);
}

function restart(bits: BitWriter, table: CodeTable): void {
  bits.write(lzw.clear, table.width);
  table.clear();
}

/** An open-addressing hash table that maps (prefix code, next byte) to a code. */
class CodeTable {
  readonly #slotBits: number;
  readonly #keys: Int32Array;
  readonly #codes: Uint16Array;
  #last: number = lzw.end;
  #width: number = lzw.widthMin;

  /** Sizes the table for the input: each input byte adds at most one code. */
  constructor(inputBytes: number) {
    const bits = Math.ceil(Math.log2(inputBytes + 1)) + 1;
    this.#slotBits = Math.min(limits.slotBitsMax, Math.max(limits.slotBitsMin, bits));
    this.#keys = new Int32Array(1 << this.#slotBits).fill(-1);
    this.#codes = new Uint16Array(1 << this.#slotBits);
  }

  get width(): number {
    return this.#width;
  }

  /** Advances to the next code. Returns false if the table is full. Like Go, never uses the last code. */
  advance(): boolean {
    this.#last += 1;
    if (this.#last === 1 << this.#width) this.#width += 1;
    return this.#last < lzw.tableSize - 1;
  }

  find(prefix: number, byte: number): number | undefined {
    const slot = this.#slotOf((prefix << 8) | byte);
    return this.#keys[slot] === -1 ? undefined : this.#codes[slot];
  }

  /** Maps the pair (prefix, byte) to the most recently allocated code. */
  insert(prefix: number, byte: number): void {
    const key = (prefix << 8) | byte;
    const slot = this.#slotOf(key);
    this.#keys[slot] = key;
    this.#codes[slot] = this.#last;
  }

  clear(): void {
    this.#keys.fill(-1);
    this.#last = lzw.end;
    this.#width = lzw.widthMin;
  }

  /** Returns the slot that holds the key, or the empty slot where it belongs. The load factor never exceeds 50%. */
  #slotOf(key: number): number {
    const slotMask = this.#keys.length - 1;
    let slot = Math.imul(key, hashFactor) >>> (32 - this.#slotBits);
    while (this.#keys[slot] !== -1 && this.#keys[slot] !== key) slot = (slot + 1) & slotMask;
    return slot;
  }
}

/** Packs codes into bytes, the least significant bit first. */
class BitWriter {
  readonly #bytes: Buffer;
  #length = 0;
  #pending = 0;
  #pendingBits = 0;

  constructor(inputBytes: number) {
    // At worst each byte becomes a code of 12 bits, and each full table adds a clear code.
    this.#bytes = Buffer.allocUnsafe(Math.ceil(inputBytes * 1.51) + 8);
  }

  write(code: number, width: number): void {
    this.#pending |= code << this.#pendingBits;
    this.#pendingBits += width;
    while (this.#pendingBits >= 8) {
      this.#bytes[this.#length] = this.#pending & 0xff;
      this.#length += 1;
      this.#pending >>>= 8;
      this.#pendingBits -= 8;
    }
  }

  finish(width: number): Buffer {
    this.write(lzw.end, width);
    if (this.#pendingBits > 0) this.write(0, 8 - this.#pendingBits);
    return this.#bytes.subarray(0, this.#length);
  }
}

/** Decodes in steps, so that a large push/pull does not block the event loop. */
export class LzwDecoder {
  readonly #input: Uint8Array;
  readonly #outputMax: number;
  #offset = 0;
  #pending = 0;
  #pendingBits = 0;
  #output: Buffer;
  #length = 0;
  /** Each code expands to its prefix's expansion plus one byte. The expansion's first byte and length are cached. */
  readonly #prefixes: Uint16Array;
  readonly #suffixes: Uint8Array;
  readonly #firsts: Uint8Array;
  readonly #lengths: Uint32Array;
  #next: number = lzw.firstFree;
  #width: number = lzw.widthMin;
  #previous: number | undefined;

  /** Output beyond `outputMax` bytes is rejected before memory is allocated for it. */
  constructor(input: Uint8Array, outputMax: number) {
    this.#input = input;
    this.#outputMax = outputMax;
    this.#output = Buffer.allocUnsafe(Math.min(outputMax, input.length * limits.outputRatio));
    // Size the tables to the input: zeroing full-size tables would take longer than decoding a packet.
    const codesMax = Math.ceil((input.length * 8) / lzw.widthMin);
    const tableSize = Math.min(lzw.tableSize, lzw.firstFree + codesMax);
    this.#prefixes = new Uint16Array(tableSize);
    this.#suffixes = new Uint8Array(tableSize);
    this.#firsts = new Uint8Array(tableSize);
    this.#lengths = new Uint32Array(tableSize).fill(1, 0, lzw.clear);
    for (let byte = 0; byte < lzw.clear; byte += 1) this.#firsts[byte] = byte;
  }

  /** Returns the whole output, or undefined when another step is needed. Throws CORRUPT. */
  step(): Buffer | undefined {
    const until = this.#length + limits.stepBytes;
    for (let codes = 0; codes < limits.stepBytes && this.#length < until; codes += 1) {
      const code = this.#readCode();
      if (code === lzw.end) return this.#output.subarray(0, this.#length);
      if (code === lzw.clear) this.#clear();
      else this.#expand(code);
    }
    return undefined;
  }

  #readCode(): number {
    while (this.#pendingBits < this.#width) {
      const byte = this.#input[this.#offset];
      if (byte === undefined) throw malformed('truncated compressed data');
      this.#offset += 1;
      this.#pending |= byte << this.#pendingBits;
      this.#pendingBits += 8;
    }
    const code = this.#pending & ((1 << this.#width) - 1);
    this.#pending >>>= this.#width;
    this.#pendingBits -= this.#width;
    return code;
  }

  #clear(): void {
    this.#next = lzw.firstFree;
    this.#width = lzw.widthMin;
    this.#previous = undefined;
  }

  #expand(code: number): void {
    const previous = this.#previous;
    const isKnown = code < this.#next || (code === this.#next && previous !== undefined);
    if (!isKnown) throw malformed('invalid code in compressed data');
    // A code may be used in the same step that defines it, in which case it starts with the previous code's first byte.
    if (previous !== undefined && this.#next < lzw.tableSize) {
      this.#define(previous, code < this.#next ? code : previous);
    }
    this.#append(code);
    this.#previous = code;
  }

  /** Defines the next code as the expansion of `prefix` plus the first byte of `follower`. */
  #define(prefix: number, follower: number): void {
    this.#prefixes[this.#next] = prefix;
    this.#suffixes[this.#next] = this.#firsts[follower] ?? 0;
    this.#firsts[this.#next] = this.#firsts[prefix] ?? 0;
    this.#lengths[this.#next] = (this.#lengths[prefix] ?? 0) + 1;
    this.#next += 1;
    if (this.#next === 1 << this.#width && this.#width < lzw.widthMax) this.#width += 1;
  }

  #append(code: number): void {
    const end = this.#length + (this.#lengths[code] ?? 0);
    if (end > this.#output.length) this.#grow(end);
    this.#length = end;
    let at = end - 1;
    let rest = code;
    for (; rest >= lzw.firstFree; rest = this.#prefixes[rest] ?? 0) {
      this.#output[at] = this.#suffixes[rest] ?? 0;
      at -= 1;
    }
    this.#output[at] = rest;
  }

  #grow(needed: number): void {
    if (needed > this.#outputMax) {
      throw malformed(`decompressed size exceeds ${this.#outputMax} bytes`);
    }
    const grown = Buffer.allocUnsafe(
      Math.min(this.#outputMax, Math.max(needed, this.#output.length * 2)),
    );
    this.#output.copy(grown, 0, 0, this.#length);
    this.#output = grown;
  }
}
