import { types } from 'node:util';
import { MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Bytes } from '../kv-api.ts';

/** How values of one kind are stored. */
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

/** The caller names the type `Value`. Values that others have stored are not checked against it. */
export const jsonCodec: Codec<never> = {
  encode: (value: unknown) => {
    const text = isLost(value) ? undefined : textOf(value);
    if (text !== undefined) return text;
    throw mustBe('the value', 'something that JSON can hold', value);
  },
  decode: (bytes, key) => {
    try {
      return JSON.parse(Buffer.from(bytes).toString()) as never;
    } catch (error) {
      throw noJson(key, error);
    }
  },
};

/** Whether JSON would make an empty object or null of it. */
function isLost(value: unknown): boolean {
  return (
    types.isPromise(value) ||
    types.isMap(value) ||
    types.isSet(value) ||
    ArrayBuffer.isView(value) ||
    (typeof value === 'number' && !Number.isFinite(value))
  );
}

/** Undefined also for a bigint and for an object that contains itself. */
function textOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

function noJson(key: string, cause: unknown): MokvError {
  return new MokvError('CORRUPT', `the value of ${quoted(key)} is not JSON`, { cause });
}
