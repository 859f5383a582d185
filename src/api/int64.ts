import type { Reader } from 'protobufjs/minimal.js';

// Varints of 64 bits as bigints, for the generated code of etcd's messages.

/** @throws RangeError when the bytes end before the number, or it has more than ten. */
export function readUint64(reader: Reader): bigint {
  let number = 0n;
  for (let shift = 0n; shift < 70n && reader.pos < reader.len; shift += 7n) {
    const byte = reader.buf[reader.pos] ?? 0;
    reader.pos += 1;
    number |= BigInt(byte & 127) << shift;
    if (byte < 128) return BigInt.asUintN(64, number);
  }
  throw new RangeError('an integer has no end');
}

export function readInt64(reader: Reader): bigint {
  return BigInt.asIntN(64, readUint64(reader));
}

/** The two halves, as the writer of protobufjs takes them. */
export function longOf(number: bigint): { readonly low: number; readonly high: number } {
  // Every response has two ids, and shifts would make new bigints.
  scratch.setBigUint64(0, number);
  return { low: scratch.getUint32(4), high: scratch.getUint32(0) };
}

const scratch = new DataView(new ArrayBuffer(8));
