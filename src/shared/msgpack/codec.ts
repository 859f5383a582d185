import { isUtf8 } from 'node:buffer';
import { malformed } from './layout.ts';
import { Reader } from './reader.ts';
import { Writer } from './writer.ts';

/**
 * Encodes and decodes one Go type. `zero` is the value of a missing field and of nil, as in Go. Codecs are built from
 * each other:
 *
 *     const server = struct({ Address: text, ID: text, Suffrage: int });
 *     const configuration = struct({ Servers: nullable(list(server, 1000)) });
 *     encode(configuration, { Servers: null });
 *
 * HashiCorp's msgpack encodes text and bytes identically, so decoding needs a schema. Existing libraries don't fit:
 * msgpackr 2.1 decodes both as UTF-8, which corrupts log entries, and `@msgpack/msgpack` 3.1 has no depth limit, so
 * 1 MB of nested arrays uses over 200 MB.
 */
export interface Codec<T> {
  readonly zero: T;
  write(writer: Writer, value: T): void;
  read(reader: Reader): T;
  /** Whether a struct omits the field for this value. */
  isOmitted?(value: T): boolean;
}

/** Returns the exact bytes that Go would write. The caller may keep them. */
export function encode<T>(codec: Codec<T>, value: T): Buffer {
  const writer = new Writer();
  codec.write(writer, value);
  return writer.finish();
}

/** Decodes one value that spans from `start` to the end of `bytes`. Throws CORRUPT. */
export function decode<T>(codec: Codec<T>, bytes: Uint8Array, start = 0): T {
  const reader = new Reader(bytes, start);
  const value = codec.read(reader);
  if (!reader.atEnd) throw malformed('trailing bytes after the value');
  return value;
}

/** Decodes the value at the start of `bytes` and returns where it ends. Throws CORRUPT. */
export function decodePrefix<T>(
  codec: Codec<T>,
  bytes: Uint8Array,
): { readonly value: T; readonly end: number } {
  const reader = new Reader(bytes);
  const value = codec.read(reader);
  return { value, end: reader.offset };
}

/** Go's uint64, up to 2^53-1. Larger numbers are rejected. */
export const uint: Codec<number> = {
  zero: 0,
  write: (writer, value) => writer.uint(value),
  read: (reader) => (reader.nil() ? 0 : reader.uint()),
};

/** Go's uint64 in its full range. */
export const uint64: Codec<bigint> = {
  zero: 0n,
  write: (writer, value) => writer.uint64(value),
  read: (reader) => (reader.nil() ? 0n : reader.uint64()),
};

/** Go's int and int64, limited to the safe integer range. */
export const int: Codec<number> = {
  zero: 0,
  write: (writer, value) => writer.int(value),
  read: (reader) => (reader.nil() ? 0 : reader.int()),
};

/** Go's float64. */
export const float64: Codec<number> = {
  zero: 0,
  write: (writer, value) => writer.float64(value),
  read: (reader) => (reader.nil() ? 0 : reader.float()),
};

export const bool: Codec<boolean> = {
  zero: false,
  write: (writer, value) => writer.bool(value),
  read: (reader) => (reader.nil() ? false : reader.bool()),
};

/** A string, which must be UTF-8. */
export const text: Codec<string> = {
  zero: '',
  write: (writer, value) => writer.text(value),
  read: (reader) => (reader.nil() ? '' : reader.text()),
};

/** Go's []byte, with null for a nil slice. Decoded bytes are views of the input. */
export const bytes: Codec<Uint8Array | null> = {
  zero: null,
  write: (writer, value) => (value === null ? writer.nil() : writer.bytes(value)),
  read: (reader) => (reader.nil() ? null : reader.bytes()),
};

/** A Go slice of at most `countMax` elements, with null for a nil slice. */
export function list<T>(element: Codec<T>, countMax: number): Codec<readonly T[] | null> {
  return {
    zero: null,
    write(writer, values) {
      if (values === null) return writer.nil();
      writer.arrayHeader(values.length);
      for (const value of values) element.write(writer, value);
    },
    read(reader) {
      if (reader.nil()) return null;
      const count = reader.openArray();
      if (count > countMax) throw malformed(`more than ${countMax} elements`);
      const values: T[] = [];
      while (values.length < count) values.push(element.read(reader));
      reader.close();
      return values;
    },
  };
}

/**
 * A string-keyed Go map of at most `countMax` pairs, with null for a nil map. Preserves order. Skips pairs whose key is
 * not UTF-8, so that one invalid key does not fail the whole map.
 */
export function map<T>(element: Codec<T>, countMax: number): Codec<ReadonlyMap<string, T> | null> {
  return {
    zero: null,
    write(writer, pairs) {
      if (pairs === null) return writer.nil();
      writer.mapHeader(pairs.size);
      for (const [key, value] of pairs) {
        writer.text(key);
        element.write(writer, value);
      }
    },
    read(reader) {
      if (reader.nil()) return null;
      const count = reader.openMap();
      if (count > countMax) throw malformed(`more than ${countMax} pairs`);
      const pairs = new Map<string, T>();
      for (let left = count; left > 0; left -= 1) {
        const key = reader.bytes();
        const value = element.read(reader);
        if (isUtf8(key)) pairs.set(key.toString('utf8'), value);
      }
      reader.close();
      return pairs;
    },
  };
}

/** A field with Go's `omitempty`: a struct omits it when it is zero, empty or nil. */
export function omitEmpty<T extends boolean | number | string | Uint8Array | null>(
  codec: Codec<T>,
): Codec<T> {
  return {
    ...codec,
    isOmitted: (value) => (value instanceof Uint8Array ? value.length === 0 : !value),
  };
}

type Fields = Readonly<Record<string, Codec<unknown>>>;

type Struct<F extends Fields> = { readonly [Name in keyof F]: F[Name]['zero'] };

/**
 * A Go struct: a map from field names to values, in the order given here, without empty `omitEmpty`
 * fields. When decoding, any order is accepted and unknown fields are ignored, but a field must not
 * appear twice.
 */
export function struct<F extends Fields>(fields: F): Codec<Struct<F>> {
  const inOrder = Object.entries(fields).map(([name, codec]) => ({
    name,
    codec,
    key: encode(text, name),
  }));
  const optional = inOrder.filter(({ codec }) => codec.isOmitted !== undefined);
  const codecs = new Map(Object.entries(fields));
  const zero = Object.fromEntries(inOrder.map(({ name, codec }) => [name, codec.zero]));
  return {
    zero: zero as Struct<F>,
    write(writer, value) {
      let omitted = 0;
      for (const { name, codec } of optional) if (codec.isOmitted?.(value[name])) omitted += 1;
      writer.mapHeader(inOrder.length - omitted);
      for (const { name, codec, key } of inOrder) {
        if (omitted > 0 && codec.isOmitted?.(value[name])) continue;
        writer.raw(key);
        codec.write(writer, value[name]);
      }
    },
    read(reader) {
      if (reader.nil()) return zero as Struct<F>;
      const value: Record<string, unknown> = {};
      const pairs = reader.openMap();
      const seen: string[] = [];
      // Fast path: peers write the fields in this order, so try it first to avoid looking up field names.
      for (const { name, codec, key } of inOrder) {
        const isNext = seen.length < pairs && reader.literal(key);
        value[name] = isNext ? codec.read(reader) : codec.zero;
        if (isNext) seen.push(name);
      }
      if (seen.length < pairs)
        readInAnyOrder(reader, { codecs, value, seen: new Set(seen), pairs: pairs - seen.length });
      reader.close();
      return value as Struct<F>;
    },
  };
}

interface OpenStruct {
  readonly codecs: ReadonlyMap<string, Codec<unknown>>;
  readonly value: Record<string, unknown>;
  readonly seen: Set<string>;
  /** How many pairs are left to read. */
  readonly pairs: number;
}

function readInAnyOrder(reader: Reader, { codecs, value, seen, pairs }: OpenStruct): void {
  for (let left = pairs; left > 0; left -= 1) {
    const name = reader.bytes().toString('latin1');
    const codec = codecs.get(name);
    if (codec === undefined) {
      reader.skip();
      continue;
    }
    if (seen.has(name)) throw malformed(`duplicate field ${name}`);
    seen.add(name);
    value[name] = codec.read(reader);
  }
}
