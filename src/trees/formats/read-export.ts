import { isUtf8 } from 'node:buffer';
import * as z from 'zod';
import type { ImportedItem } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { malformedInputError } from '../../shared/failures.ts';
import { parseJsonRecord } from '../../shared/formats/json.ts';
import { checkKey, checkValueSize } from '../../shared/keys/check-key.ts';
import { KeyTally } from '../../shared/keys/key-samples.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { ExportFormat } from './file-format.ts';
import { type JsonRecord, rejectFailedExport } from './json-records.ts';

const limits = {
  /** Sample size, in keys or characters, for detecting whether a Consul or etcd export is still Base64-encoded. */
  sampleKeys: 1000,
  sampleChars: 32 * 1024 * 1024,
  /**
   * Threshold for detecting that a script has already Base64-decoded an export: the ratio of plain strings to
   * Base64-looking strings must exceed this value.
   */
  plainPerEncoded: 4,
  fieldNamesMax: 10,
} as const;

/** The `ttl_ms` that every release exports for an expired key. */
const expiredTtlMs = 1;

/** Reads mokv, Consul and etcd exports, and tracks any data that can't be imported. */
export class ExportReader {
  /** Leased keys, skipped because imported copies would never expire. */
  readonly leased = new KeyTally();
  /** Keys that had expired when they were exported. Writing one would delete the live key of that name. */
  readonly #expired = new KeyTally();
  /** Non-UTF-8 keys, skipped because only the etcd API can write them. */
  readonly #binary = new KeyTally();
  readonly #flagged = new KeyTally();
  readonly #unknownFields = new Set<string>();
  /** True if etcd truncated the export because of a limit. */
  isPartial = false;
  /** The export's source ("Consul" or "etcd"). Set once any of its records has been Base64-decoded. */
  #decoded: string | undefined;
  /** Keys whose value looks like Base64 but was not decoded, because the record may not be from a Consul export. */
  readonly #undecoded = new KeyTally();
  /** Keys whose value was decoded to binary but looks like hand-edited plain text. */
  readonly #words = new KeyTally();
  /**
   * True if records were Base64-decoded on the assumption that they came from Consul, although they could also be
   * user-written NDJSON.
   */
  #isGuess = false;
  readonly #format: ExportFormat | undefined;

  /** If `format` is undefined, it is detected from the fields and values. */
  constructor(format: ExportFormat | undefined) {
    this.#format = format;
  }

  /**
   * Throws USAGE with the line number if a record is invalid. Calls `onRisk` at most once, before it yields the first
   * key whose value may have been meant differently.
   */
  async *items(
    records: AsyncIterable<JsonRecord> | Iterable<JsonRecord>,
    onRisk: (risk: Risk) => Promise<void> | void,
  ): AsyncGenerator<ImportedItem, void, void> {
    const sample = new Sample();
    let isReported = this.#format !== undefined;
    const decodeItems = async (entries: readonly Entry[]): Promise<ImportedItem[]> => {
      const items = entries.map((entry) => atLine(entry, () => this.#decodeItem(entry, sample)));
      const risk = isReported ? undefined : this.#findRisk();
      isReported ||= risk !== undefined;
      if (risk) await onRisk(risk);
      return items.filter((item) => item !== undefined);
    };
    for await (const record of records) {
      rejectFailedExport(record);
      const entry = atLine(record, () => this.#parseEntry(record));
      if (entry === undefined) continue;
      for (const item of await decodeItems(sample.add(entry, record.text.length))) yield item;
    }
    yield* await decodeItems(sample.end());
  }

  #findRisk(): Risk | undefined {
    const message =
      this.#undecoded.note('stored without decoding, although the value may be Base64') ??
      this.#words.note('decoded from Base64 to binary data, although the value may be plain text');
    if (message === undefined) return undefined;
    const hint = `use --format ${this.#decoded?.toLowerCase() ?? 'consul'} to decode all values, or --format mokv to store them as written`;
    return { check: 'ambiguous-value', message, hint };
  }

  /** Returns warnings about the keys read so far. */
  notes(): string[] {
    const fields = [...this.#unknownFields].map(quoted).join(', ');
    return [
      this.#decoded && `detected ${this.#decoded} export format; decoding Base64`,
      this.#isGuess && '--format mokv stores the values as written instead',
      this.#flagged.note('with Consul flags dropped: mokv does not support them'),
      this.leased.note('skipped: leases cannot be imported'),
      this.#expired.note('skipped: already expired'),
      fields && `ignoring unknown fields: ${fields}`,
      this.isPartial && 'the export has only some of the selected keys',
    ].flatMap((note) => note || []);
  }

  /** Throws INVALID_ARGUMENT if any non-UTF-8 keys were skipped. */
  rejectBinaryKeys(): void {
    const note = this.#binary.note('skipped: non-UTF-8 keys cannot be imported');
    if (note)
      throw new MokvError('INVALID_ARGUMENT', note, {
        hint: 'use an etcd client to write these keys to mokv',
      });
  }

  #parseEntry({ number, text, isInArray }: JsonRecord): Entry | undefined {
    if (text.startsWith('mokv snapshot ')) {
      throw new MokvError('USAGE', 'this is a snapshot, not an export', {
        hint: "use 'mokv snapshot restore' instead",
      });
    }
    const fields = parseJsonRecord(text);
    if (!('key' in fields) && ('header' in fields || 'kvs' in fields)) {
      this.isPartial ||= etcdResponseSchema.parse(fields).more === true;
      return undefined;
    }
    if (!isInArray && isMap(fields)) {
      throw new MokvError('USAGE', 'the input is a plain key-value map, not an export', {
        hint: "use 'mokv apply FILE' instead; add --dry-run to preview the changes",
      });
    }
    this.isPartial ||= fields.partial === true;
    const isLine = !isInArray && !text.includes('\n');
    const format = selectSchema(fields, this.#format);
    for (const name of Object.keys(fields)) {
      if (!Object.hasOwn(format.in.shape, name) && fields[name] !== null)
        this.#noteField(name, fields);
    }
    const mayBeConsul = isLine
      ? 'flags' in fields
      : isInArray && Object.keys(fields).join() === 'key,value';
    const isAmbiguous = this.#format === undefined && mayBeConsul;
    const isReshaped = isAmbiguous && isLine && !consulOrders.includes(fieldNames(fields).join());
    return { number, isAmbiguous, isReshaped, ...format.parse(fields) };
  }

  #noteField(name: string, fields: Readonly<Record<string, unknown>>): void {
    if (/^\s*(ttl|expires_at_ms$)/i.test(name) && 'ttl_ms' in fields) return;
    // Reject an unknown field that looks like a misspelled `ttl_ms`. Ignoring it would import the key without its TTL.
    if (/^\s*ttl/i.test(name)) {
      throw new MokvError('USAGE', `unknown field ${quoted(name)}: use ttl_ms to set a TTL`);
    }
    if (this.#unknownFields.size < limits.fieldNamesMax) this.#unknownFields.add(name);
  }

  #noteFlags({ key, hasFlags, isAmbiguous }: Entry, decodes: boolean): void {
    this.#isGuess ||= isAmbiguous && decodes;
    if (!hasFlags) return;
    if (decodes || !isAmbiguous) this.#flagged.add(key);
    else this.#unknownFields.add('flags');
  }

  #findSkipTally({ isLeased, ttlMs }: Entry, keyBytes: Buffer | undefined): KeyTally | undefined {
    if (isLeased) return this.leased;
    if (ttlMs === expiredTtlMs) return this.#expired;
    return keyBytes && !isUtf8(keyBytes) ? this.#binary : undefined;
  }

  #decodeItem(entry: Entry, sample: Sample): ImportedItem | undefined {
    const store = sample.isDecoded && this.#format === undefined ? undefined : entry.store;
    this.#decoded ??= store;
    const keyBytes = store === 'etcd' ? decode('key', entry.key) : undefined;
    const key = keyBytes?.toString() ?? entry.key;
    const skipped = this.#findSkipTally(entry, keyBytes);
    if (skipped) return void skipped.add(key);
    this.#noteFlags(entry, store !== undefined);
    checkKey(key);
    const text = entry.value ?? '';
    const value = store || entry.isBase64 ? decode('value', text) : Buffer.from(text);
    if (!store && mayBeEncoded(entry, sample)) this.#undecoded.add(key);
    if (store && isWord(text) && !looksEncoded(text)) this.#words.add(key);
    checkValueSize(key, value.length);
    return { key, value, ...(entry.ttlMs ? { ttlMs: entry.ttlMs } : {}) };
  }
}

/** A record from any export format, with the key and value not yet decoded. */
interface Fields {
  readonly store?: 'Consul' | 'etcd';
  readonly key: string;
  /** Undefined only in etcd exports, which omit empty values. */
  readonly value: string | undefined;
  readonly isBase64?: boolean;
  readonly isLeased?: boolean;
  readonly hasFlags?: boolean;
  readonly ttlMs?: number | null | undefined;
}

interface Entry extends Fields {
  readonly number: number;
  /**
   * True if the record could come from either a Consul export or a user-written file. This applies to an NDJSON line
   * with a `flags` field, and to an array item without that field.
   */
  readonly isAmbiguous: boolean;
  /**
   * True if the record is ambiguous and doesn't have Consul's layout: it has extra fields, or its fields are neither
   * sorted nor in Consul's order.
   */
  readonly isReshaped: boolean;
}

/** Schema for source-cluster metadata, which is accepted but ignored. */
const ignoredField = z.unknown().optional();

/** A record from `mokv export`. Optional fields accept null, which JSON tools often write for missing values. */
const mokvSchema = z
  .object({
    key: z.string(),
    value: z.string().nullish(),
    value_b64: z.base64().nullish(),
    ttl_ms: z.int().min(1).nullish(),
    lease_id: z.string().nullish(),
    rev: ignoredField,
    create_rev: ignoredField,
    version: ignoredField,
    age_ms: ignoredField,
    user: ignoredField,
    time_ms: ignoredField,
    note: ignoredField,
    partial: ignoredField,
  })
  .transform(({ key, value, value_b64, ttl_ms, lease_id }): Fields => {
    const isLeased = typeof lease_id === 'string';
    const isBase64 = typeof value_b64 === 'string';
    if (!isLeased && isBase64 === (typeof value === 'string')) {
      throw new MokvError('USAGE', 'expected exactly one of value and value_b64');
    }
    return { key, value: value ?? value_b64 ?? '', isBase64, isLeased, ttlMs: ttl_ms };
  });

/** A key from `consul kv export`. */
const consulSchema = z
  .object({ key: z.string(), flags: z.unknown().optional(), value: z.string().nullable() })
  .transform(
    ({ key, flags, value }): Fields => ({
      store: 'Consul',
      key,
      value: value ?? '',
      hasFlags: Number(flags ?? 0) !== 0,
    }),
  );

/** A key from Consul's `/v1/kv/?recurse`. */
const consulApiSchema = z
  .object({
    Key: z.string(),
    Flags: z.number(),
    Value: z.string().nullable(),
    Session: z.string().nullish(),
    LockIndex: ignoredField,
    CreateIndex: ignoredField,
    ModifyIndex: ignoredField,
  })
  .transform(
    ({ Key: key, Flags, Value, Session }): Fields => ({
      store: 'Consul',
      key,
      value: Value ?? '',
      hasFlags: Flags !== 0,
      isLeased: Boolean(Session),
    }),
  );

/** A key from `etcdctl get -w json`. etcd's gateway writes the numbers as strings. */
const etcdSchema = z
  .object({
    key: z.string(),
    value: z.string().nullish(),
    lease: z.union([z.number(), z.string()]).nullish(),
    create_revision: ignoredField,
    mod_revision: ignoredField,
    version: ignoredField,
  })
  .transform(
    ({ key, value, lease }): Fields => ({
      store: 'etcd',
      key,
      value: value ?? undefined,
      isLeased: Number(lease ?? 0) !== 0,
    }),
  );

/** The etcd response envelope that remains after its keys have been extracted. */
const etcdResponseSchema = z.strictObject({
  header: z.object({}).optional(),
  kvs: z.tuple([]).nullish(),
  more: z.boolean().optional(),
  count: ignoredField,
});

/**
 * Whether the object is a plain key-value map rather than an export record. Even a malformed export record has a `key`
 * or `value` field.
 */
function isMap(fields: object): boolean {
  const names = Object.keys(fields);
  return names.length > 0 && !names.some((name) => /^(key|value|value_b64)$/i.test(name));
}

function selectSchema(fields: Readonly<Record<string, unknown>>, format: ExportFormat | undefined) {
  const isConsulApi = !('key' in fields) && 'Key' in fields && 'Flags' in fields;
  if (format !== undefined)
    return {
      mokv: mokvSchema,
      etcd: etcdSchema,
      consul: isConsulApi ? consulApiSchema : consulSchema,
    }[format];
  if (['value_b64', 'ttl_ms', 'rev'].some((name) => name in fields)) return mokvSchema;
  if (typeof fields.lease_id === 'string') return mokvSchema;
  if ('create_revision' in fields || 'mod_revision' in fields) return etcdSchema;
  if (isConsulApi) return consulApiSchema;
  return /^(\d[\d.e+]*|null)$/.test(String(fields.flags)) ? consulSchema : mokvSchema;
}

/** The possible field orders in a Consul export that was converted from an array to NDJSON with `jq -c '.[]'`. */
const consulOrders = ['key,flags,value', 'flags,key,value'];

/** Returns the field names, excluding those specific to Consul Enterprise. */
function fieldNames(fields: object): string[] {
  return Object.keys(fields).filter((name) => name !== 'namespace' && name !== 'partition');
}

/**
 * Buffers the first records of a Consul or etcd export to detect whether it has already been Base64-decoded, or has no
 * values because it was created with --keys-only. A single record is not enough: for example, the plain value `8080` is
 * also valid Base64.
 */
class Sample {
  isDecoded = false;
  /** True if the values are stored as written, but could also be meant as Base64. */
  isDisputed = false;
  #buffered: Entry[] | undefined = [];
  #chars = 0;
  #hasValue = false;

  /** Adds an entry and returns the entries that are ready to process. */
  add(entry: Entry, chars: number): readonly Entry[] {
    if (this.#buffered === undefined || (this.#buffered.length === 0 && !entry.store))
      return [entry];
    this.#buffered.push(entry);
    this.#chars += chars;
    this.#hasValue ||= entry.value !== undefined;
    const isEnough = this.#hasValue && this.#buffered.length >= limits.sampleKeys;
    return isEnough || this.#chars > limits.sampleChars ? this.end() : [];
  }

  end(): readonly Entry[] {
    const buffered = this.#buffered ?? [];
    this.#buffered = undefined;
    if (!this.#hasValue && buffered.some(({ isLeased }) => !isLeased)) {
      const message = 'the export contains no values; it may come from etcdctl get --keys-only';
      throw new MokvError('USAGE', message, {
        hint: `export without --keys-only; if all values really are empty, pipe through: jq -c '.kvs[] | .value //= ""'`,
      });
    }
    const texts = buffered
      .flatMap(({ store, key, value = '' }) =>
        store === 'etcd' ? [key, value] : store ? [value] : [],
      )
      .filter((text) => text !== '');
    if (texts.length === 0) return buffered;
    const isPlain = arePlain(texts);
    this.isDisputed = !isPlain && isOwnFormat(buffered, texts);
    this.isDecoded = isPlain || this.isDisputed;
    return buffered;
  }
}

/** Whether a value that is stored as written may have been meant as Base64. */
function mayBeEncoded(entry: Entry, { isDisputed }: Sample): boolean {
  if (!entry.value || entry.isBase64) return false;
  if (isDisputed && entry.store) return isBase64(entry.value);
  return entry.isAmbiguous && looksEncoded(entry.value);
}

function arePlain(texts: readonly string[]): boolean {
  const encoded = texts.filter(looksEncoded).length;
  if (encoded === 0 && texts.every(isWord)) return true;
  return texts.filter((text) => !isBase64(text)).length > limits.plainPerEncoded * encoded;
}

/**
 * Whether records that could be from either mokv or Consul should be read as mokv's format, without Base64 decoding.
 * Decoding NDJSON needs strong evidence, because it is mokv's native format and plain values such as hex digests are
 * also valid Base64.
 */
function isOwnFormat(entries: readonly Entry[], texts: readonly string[]): boolean {
  if (!entries.some(({ isAmbiguous }) => isAmbiguous)) return false;
  const encoded = texts.filter(looksEncoded).length;
  const isReshaped = entries.some((entry) => entry.isReshaped);
  if (!texts.every(isBase64)) return isReshaped || 2 * encoded <= texts.length;
  // Consul keys rarely have nonzero `flags`. If at least half of the records do, the field is probably
  // application-defined and the file is not from Consul.
  const flagged = entries.filter(({ hasFlags }) => hasFlags).length;
  return encoded === 0 || (isReshaped && 2 * flagged >= entries.length);
}

/** Short words such as `true`, `8080` and `prod` are valid Base64, but are far more likely to be plain text. */
function isWord(text: string): boolean {
  return /^[A-Za-z0-9]{1,12}$/.test(text);
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}

/**
 * Whether the text is likely to be Base64. It must be padded or decode to valid UTF-8, which rules out most plain words
 * such as `true`.
 */
function looksEncoded(text: string): boolean {
  return isBase64(text) && (text.endsWith('=') || isUtf8(Buffer.from(text, 'base64')));
}

function decode(field: string, text: string): Buffer {
  if (isBase64(text)) return Buffer.from(text, 'base64');
  throw new MokvError('USAGE', `the ${field} is not valid Base64, unlike the rest of the export`, {
    hint: 'import the unmodified export, or use --format mokv to store keys and values as written',
  });
}

function atLine<Result>({ number }: { readonly number: number }, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    throw malformedInputError(
      `line ${number}`,
      issue ? [...issue.path, issue.message].join(': ') : error,
      "expected the output of 'mokv export', 'consul kv export' or 'etcdctl get -w json'",
    );
  }
}
