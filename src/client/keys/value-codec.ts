import { isUtf8 } from 'node:buffer';
import { isDeepStrictEqual, types } from 'node:util';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { isJson } from '../../shared/formats/json.ts';
import { findMismatch, JsonEdit } from './json-edit.ts';
import { at, type Path, parseValue, stringifyValue, valueError } from './json-values.ts';

/** The part of https://standardschema.dev that views use. Implemented by zod, valibot, ArkType and others. */
export interface StandardSchema<Input = unknown, Output = Input> {
  readonly '~standard': {
    readonly validate: (value: unknown) => Validated<Output> | Promise<Validated<Output>>;
    readonly types?: { readonly input: Input; readonly output: Output } | undefined;
  };
}

type Validated<Output> =
  | { readonly value: Output; readonly issues?: undefined }
  | { readonly issues: readonly { readonly path?: Path | undefined }[] };

/** Converts values to and from their stored bytes. */
export interface Codec<Value, Input = Value> {
  /** Returns a promise only if a schema is asynchronous. */
  encode(value: Input, key: string): string | Promise<string>;
  /** Rejects with CORRUPT if the bytes cannot be decoded. */
  decode(bytes: Uint8Array, key: string): Promise<Value>;
  /** Returns the encoder for an update of `old`, which was decoded from `bytes`. It keeps all that is unchanged. */
  edit(old: Value | undefined, bytes: Uint8Array | undefined, key: string): Promise<Encoder<Value>>;
}

type Encoder<Value> = (value: Value) => string | Promise<string>;

const schemaHint =
  'the schema gets the value as JSON has it: a date is a string, and only an integer beyond 2^53 is a bigint';

export const textCodec: Codec<string> = {
  encode: (value, key) => {
    if (typeof value !== 'string') throw mustBe('the value', 'a string', value);
    if (value.isWellFormed()) return value;
    throw valueError('USAGE', key, 'has an unpaired surrogate, which UTF-8 cannot store');
  },
  decode: async (bytes, key) => toText(bytes, key),
  edit: async (_old, _bytes, key) => (value) => textCodec.encode(value, key),
};

/** Stores values as JSON. Without a schema, they are not validated against the type that the caller specifies. */
export class JsonCodec<Value, Input> implements Codec<Value, Input> {
  readonly #schema: StandardSchema<Input, Value> | undefined;

  constructor(schema?: StandardSchema<Input, Value>) {
    this.#schema = schema;
  }

  encode(value: Input, key: string): string | Promise<string> {
    const text = stringifyValue(value);
    // Validate what a read will see, such as a string in place of a Date.
    const valid = this.#schema && this.#parse(text, key, 'USAGE');
    return types.isPromise(valid) ? valid.then(() => text) : text;
  }

  async decode(bytes: Uint8Array, key: string): Promise<Value> {
    return this.#parse(toText(bytes, key), key, 'CORRUPT');
  }

  async edit(
    old: Value | undefined,
    bytes: Uint8Array | undefined,
    key: string,
  ): Promise<Encoder<Value>> {
    const stored = bytes && toText(bytes, key);
    const before = bytes && (await this.decode(bytes, key));
    const isLossless = stored === undefined || (!this.#schema && stringifyValue(old) === stored);
    const edit = isLossless ? undefined : new JsonEdit(key, stored, before, old);
    return async (value) => {
      if (stored !== undefined && isDeepStrictEqual(value, before)) return stored;
      const text = edit?.apply(value) ?? stringifyValue(value);
      const path =
        this.#schema &&
        findMismatch(value, await this.#parse(text, key, 'USAGE'), parseValue(text));
      if (path === undefined) return text;
      const problem = `would be changed by the schema when it is read${at(path)}`;
      throw valueError('USAGE', key, problem, "use set, which takes the schema's input");
    };
  }

  #parse(text: string, key: string, code: 'USAGE' | 'CORRUPT'): Value | Promise<Value> {
    const value = parseValue(text);
    if (value === undefined)
      throw valueError(code, key, isJson(text) ? 'is nested too deeply' : 'is not JSON');
    if (this.#schema === undefined) return value as Value;
    // A schema's messages and exceptions may quote the value, so only the path is reported.
    const fail = (path: Path = []): never => {
      throw valueError(code, key, `does not match the schema${at(path)}`, schemaHint);
    };
    const unwrap = (result: Validated<Value>): Value =>
      result.issues ? fail(result.issues[0]?.path) : result.value;
    let result: Validated<Value> | Promise<Validated<Value>>;
    try {
      result = this.#schema['~standard'].validate(value);
    } catch {
      return fail();
    }
    return 'then' in result ? Promise.resolve(result).then(unwrap, () => fail()) : unwrap(result);
  }
}

function toText(bytes: Uint8Array, key: string): string {
  if (!isUtf8(bytes)) throw valueError('CORRUPT', key, 'is not valid UTF-8');
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
}
