import { isUtf8 } from 'node:buffer';
import { MokvError } from '../../../../shared/errors.ts';
import { bytes, type Codec, list, text, uint, uint64 } from '../../../../shared/msgpack/codec.ts';
import type { LTime } from '../messages.ts';

const limits = {
  /** Maximum length of a node name. Serf allows 128 bytes if name validation is enabled, and has no limit otherwise. */
  nameBytesMax: 255,
} as const;

/** A node name, possibly empty. */
export const name: Codec<string> = {
  ...text,
  read(reader) {
    const value = text.read(reader);
    if (Buffer.byteLength(value) > limits.nameBytesMax) {
      throw malformed(`name exceeds ${limits.nameBytesMax} bytes`);
    }
    return value;
  },
};

/**
 * Decodes a name from a list. Returns undefined instead of throwing if it is empty, too long or not UTF-8, so that the
 * rest of the list can still be read.
 */
export function tryDecodeName(raw: Uint8Array | null): string | undefined {
  if (raw === null || raw.length === 0 || raw.length > limits.nameBytesMax) return undefined;
  return isUtf8(raw) ? Buffer.from(raw).toString('utf8') : undefined;
}

export const u32: Codec<number> = {
  ...uint,
  read(reader) {
    const value = uint.read(reader);
    if (value > 0xffff_ffff) throw malformed('number exceeds 2^32-1');
    return value;
  },
};

/** A Lamport time or a duration: a u64 on the wire, clamped to Number.MAX_SAFE_INTEGER. */
export const clampedUint64: Codec<LTime> = {
  zero: 0,
  write: (writer, value) => writer.uint(value),
  read(reader) {
    const value = uint64.read(reader);
    return value > BigInt(Number.MAX_SAFE_INTEGER) ? Number.MAX_SAFE_INTEGER : Number(value);
  },
};

/** A byte slice, which Go encodes as nil when empty. */
export const bytesOrNil: Codec<Uint8Array> = {
  zero: Buffer.alloc(0),
  write: (writer, value) => bytes.write(writer, value.length === 0 ? null : value),
  read: (reader) => bytes.read(reader) ?? Buffer.alloc(0),
};

/** A list, which Go encodes as nil when empty. */
export function listOrNil<T>(element: Codec<T>, countMax: number): Codec<readonly T[]> {
  const nullable = list(element, countMax);
  return {
    zero: [],
    write: (writer, values) => nullable.write(writer, values.length === 0 ? null : values),
    read: (reader) => nullable.read(reader) ?? [],
  };
}

/** Creates the error for input that violates the protocol. */
export function malformed(what: string): MokvError {
  return new MokvError('CORRUPT', `malformed gossip: ${what}`);
}
