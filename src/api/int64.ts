import type { Reader } from 'protobufjs/minimal.js';

// Reads and writes 64-bit varints as bigints, for the generated etcd message code.

/** @throws RangeError if the varint is truncated or longer than 10 bytes. */
export function readUint64(reader: Reader): bigint {
  let low = 0;
  let high = 0;
  for (let shift = 0; shift < 70 && reader.pos < reader.len; shift += 7) {
    const byte = reader.buf[reader.pos] ?? 0;
    reader.pos += 1;
    const bits = byte & 127;
    if (shift < 32) low |= bits << shift;
    else high |= bits << (shift - 32);
    // The fifth byte spans both halves.
    if (shift === 28) high = bits >> 4;
    if (byte > 127) continue;
    scratch.setUint32(0, high);
    scratch.setUint32(4, low);
    return scratch.getBigUint64(0);
  }
  throw new RangeError('unterminated varint');
}

export function readInt64(reader: Reader): bigint {
  return BigInt.asIntN(64, readUint64(reader));
}

/** Splits a bigint into the 32-bit halves that the protobufjs writer expects. */
export function toLong(number: bigint): { readonly low: number; readonly high: number } {
  scratch.setBigUint64(0, number);
  return { low: scratch.getUint32(4), high: scratch.getUint32(0) };
}

/** Converts without bigint arithmetic, which allocates at every step. Each etcd response header has two 64-bit IDs. */
const scratch = new DataView(new ArrayBuffer(8));
