import type { Reader } from 'protobufjs/minimal.js';

// Reads and writes 64-bit varints as bigints, for the generated etcd message code.

/** @throws RangeError if the varint is truncated or longer than 10 bytes. */
export function readUint64(reader: Reader): bigint {
  let number = 0n;
  for (let shift = 0n; shift < 70n && reader.pos < reader.len; shift += 7n) {
    const byte = reader.buf[reader.pos] ?? 0;
    reader.pos += 1;
    number |= BigInt(byte & 127) << shift;
    if (byte < 128) return BigInt.asUintN(64, number);
  }
  throw new RangeError('unterminated varint');
}

export function readInt64(reader: Reader): bigint {
  return BigInt.asIntN(64, readUint64(reader));
}

/** Splits a bigint into the 32-bit halves that the protobufjs writer expects. */
export function toLong(number: bigint): { readonly low: number; readonly high: number } {
  // Use a DataView, because shifting would allocate bigints. This is a hot path: every etcd response header contains a
  // 64-bit cluster ID and member ID.
  scratch.setBigUint64(0, number);
  return { low: scratch.getUint32(4), high: scratch.getUint32(0) };
}

const scratch = new DataView(new ArrayBuffer(8));
