import { types } from 'node:util';
import { MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { tryParseJson } from '../../shared/formats/json.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Bytes } from '../kv-api.ts';

/** Converts values to and from their stored bytes. */
export interface Codec<Value> {
  encode(value: Value): Bytes;
  /** Throws CORRUPT if the bytes cannot be decoded. */
  decode(bytes: Uint8Array, key: string): Value;
}

export const textCodec: Codec<string> = {
  encode: (value) => {
    if (typeof value === 'string') return value;
    throw mustBe('the value', 'a string', value);
  },
  decode: (bytes) => Buffer.from(bytes).toString(),
};

/** Stores values as JSON. Decoded values are not validated against the type that the caller specifies. */
export const jsonCodec: Codec<never> = {
  encode: (value: unknown) => {
    const text = isLossyInJson(value) ? undefined : tryStringify(value);
    if (text !== undefined) return text;
    throw mustBe('the value', 'JSON-serializable', value);
  },
  decode: (bytes, key) => {
    const value = tryParseJson(Buffer.from(bytes).toString());
    if (value !== undefined) return value as never;
    throw new MokvError('CORRUPT', `the value of ${quoted(key)} is not JSON`);
  },
};

/** Whether JSON.stringify would silently mangle the value, e.g. into `{}` or `null`. */
function isLossyInJson(value: unknown): boolean {
  return (
    types.isPromise(value) ||
    types.isMap(value) ||
    types.isSet(value) ||
    ArrayBuffer.isView(value) ||
    (typeof value === 'number' && !Number.isFinite(value))
  );
}

/** Returns undefined if the value cannot be serialized, e.g. a bigint or a circular structure. */
function tryStringify(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}
