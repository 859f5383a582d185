import { isUtf8 } from 'node:buffer';
import * as z from 'zod';
import type { ImportedItem } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { malformedInputError } from '../../shared/failures.ts';
import { parseJsonRecord } from '../../shared/formats/json.ts';
import { checkKey, checkValueSize } from '../../shared/keys/check-key.ts';
import { KeyTally } from '../../shared/keys/key-samples.ts';
import { type ValueType, valueTypes } from '../../shared/keys/value-type.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { ExportFormat } from './file-format.ts';
import { type JsonRecord, type RecordBatches, rejectFailedExport } from './json-records.ts';

const limits = {
  /** Sample size, in keys or characters, for detecting whether a Consul or etcd export is still Base64-encoded. */
  sampleKeys: 1000,
  sampleChars: 32 * 1024 * 1024,
  /** A script has already decoded an export if it has more plain strings than this per Base64-looking one. */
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
  /** True once a key has been read, which shows that the input is an export. */
  hasKeys = false;
  /** The export's source ("Consul" or "etcd"). Set once any of its records has been Base64-decoded. */
  #decoded: string | undefined;
  /** Keys whose value looks like Base64 but was not decoded, because the record may not be from a Consul export. */
  readonly #undecoded = new KeyTally();
  /** Keys whose value was decoded to binary but looks like hand-edited plain text. */
  readonly #words = new KeyTally();
  readonly #format: ExportFormat | undefined;

  /** If `format` is undefined, it is detected from the fields and values. */
  constructor(format: ExportFormat | undefined) {
    this.#format = format;
  }

  /**
   * Yields the keys in batches. Throws USAGE with the line number if a record is invalid. Calls `onRisk` at most once,
   * before it yields the first key whose value may have been meant differently.
   */
  async *items(
    batches: RecordBatches | readonly Iterable<JsonRecord>[],
    onRisk: (risk: Risk) => Promise<void> | void,
  ): AsyncGenerator<ImportedItem[], void, void> {
    const sample = new Sample();
    const items: ImportedItem[] = [];
    let isReported = this.#format !== undefined;
    const add = (entry: Entry): void => {
      const item = atLine(entry, () => this.#decodeItem(entry, sample));
      if (item !== undefined) items.push(item);
    };
    const takeItems = async (): Promise<ImportedItem[]> => {
      const risk = isReported ? undefined : this.#findRisk();
      isReported ||= risk !== undefined;
      if (risk) await onRisk(risk);
      return items.splice(0);
    };
    for await (const records of batches) {
      for (const record of records) {
        rejectFailedExport(record);
        const entry = atLine(record, () => this.#parseEntry(record));
        if (entry !== undefined) sample.add(entry, record.text.length).forEach(add);
      }
      yield await takeItems();
    }
    sample.end().forEach(add);
    yield await takeItems();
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
    const format = selectSchema(fields, this.#format);
    for (const name of Object.keys(fields)) {
      if (!Object.hasOwn(format.in.shape, name) && fields[name] !== null)
        this.#noteField(name, fields);
    }
    const isDetected = this.#format === undefined;
    const isAmbiguous = isDetected && format === consulSchema && !isInArray && !text.includes('\n');
    const isBare = isDetected && format === mokvSchema && !hasMokvFields(fields);
    return { number, isAmbiguous, isBare, ...format.parse(fields) };
  }

  #noteField(name: string, fields: Readonly<Record<string, unknown>>): void {
    if (/^\s*(ttl|expires_at_ms$)/i.test(name) && 'ttl_ms' in fields) return;
    // Reject an unknown field that looks like a misspelled `ttl_ms`. Ignoring it would import the key without its TTL.
    if (/^\s*ttl/i.test(name)) {
      throw new MokvError('USAGE', `unknown field ${quoted(name)}: use ttl_ms to set a TTL`);
    }
    if (this.#unknownFields.size < limits.fieldNamesMax) this.#unknownFields.add(name);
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
    if (entry.hasFlags) this.#flagged.add(key);
    checkKey(key);
    const text = entry.value ?? '';
    const value = store || entry.isBase64 ? decode('value', text) : Buffer.from(text);
    if (!store && sample.isDisputed && mayBeEncoded(entry) && text && isBase64(text))
      this.#undecoded.add(key);
    if (store && isWord(text) && !looksEncoded(text)) this.#words.add(key);
    checkValueSize(key, value.length);
    this.hasKeys = true;
    return { key, value, valueType: entry.valueType, ttlMs: entry.ttlMs ?? undefined };
  }
}

/** A record from any export format, with the key and value not yet decoded. */
interface Fields {
  readonly store?: 'Consul' | 'etcd';
  readonly key: string;
  /** Undefined only in etcd exports, which omit empty values. */
  readonly value: string | undefined;
  readonly valueType?: ValueType | undefined;
  readonly isBase64?: boolean;
  readonly isLeased?: boolean;
  readonly hasFlags?: boolean;
  readonly ttlMs?: number | null | undefined;
}

interface Entry extends Fields {
  readonly number: number;
  /** True for an NDJSON line with `flags`, which may be from Consul or user-written. */
  readonly isAmbiguous: boolean;
  /** True if no field tells the format. `consul kv import` accepts such a record, because `flags` is optional. */
  readonly isBare: boolean;
}

/** Schema for source-cluster metadata, which is accepted but ignored. */
const ignoredField = z.unknown().optional();

/** A record from `mokv export`. Optional fields accept null, which JSON tools often write for missing values. */
const mokvSchema = z
  .object({
    key: z.string(),
    value: z.string().nullish(),
    value_b64: z.base64().nullish(),
    value_type: z.enum(valueTypes).nullish(),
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
  .transform(({ key, value, value_b64, value_type, ttl_ms, lease_id }): Fields => {
    const isLeased = typeof lease_id === 'string';
    const isBase64 = typeof value_b64 === 'string';
    if (!isLeased && isBase64 === (typeof value === 'string')) {
      throw new MokvError('USAGE', 'expected exactly one of value and value_b64');
    }
    const valueType = value_type ?? undefined;
    return { key, value: value ?? value_b64 ?? '', valueType, isBase64, isLeased, ttlMs: ttl_ms };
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
  if (hasMokvFields(fields)) return mokvSchema;
  if ('create_revision' in fields || 'mod_revision' in fields) return etcdSchema;
  if (isConsulApi) return consulApiSchema;
  return /^(\d[\d.e+]*|null)$/.test(String(fields.flags)) ? consulSchema : mokvSchema;
}

function hasMokvFields(fields: Readonly<Record<string, unknown>>): boolean {
  const names = ['value_b64', 'value_type', 'ttl_ms', 'rev', 'create_rev'];
  return names.some((name) => name in fields) || typeof fields.lease_id === 'string';
}

/**
 * Buffers the first records that may be from Consul or etcd, to detect whether they are Base64, or have no values because
 * of --keys-only. A single record is not enough: for example, the plain value `8080` is also valid Base64.
 */
class Sample {
  isDecoded = false;
  /** True if values that are stored as written could also be meant as Base64. */
  isDisputed = false;
  #buffered: Entry[] | undefined = [];
  #chars = 0;
  #hasValue = false;

  /** Adds an entry and returns the entries that are ready to process. */
  add(entry: Entry, chars: number): readonly Entry[] {
    if (this.#buffered === undefined || (this.#buffered.length === 0 && !mayBeEncoded(entry)))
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
    const sourced = buffered.filter(({ store }) => store);
    const texts = textsOf(sourced);
    const isPlain = arePlain(texts);
    // NDJSON is mokv's own format, and `flags` may mean something else if it is often nonzero, which is rare in Consul.
    const isLikely =
      areEncoded(texts) && 2 * sourced.filter((one) => one.hasFlags).length < sourced.length;
    const mayBeOwn = !isLikely && sourced.some(({ isAmbiguous }) => isAmbiguous);
    this.isDecoded = texts.length > 0 && (isPlain || mayBeOwn);
    this.isDisputed =
      (this.isDecoded && !isPlain) || areEncoded(textsOf(buffered.filter(mayBeEncoded)));
    return buffered;
  }
}

function mayBeEncoded({ store, isBare }: Entry): boolean {
  return store !== undefined || isBare;
}

/** Returns the strings that Consul or etcd would have encoded. */
function textsOf(entries: readonly Entry[]): string[] {
  return entries
    .flatMap(({ store, key, value = '' }) => (store === 'etcd' ? [key, value] : [value]))
    .filter((text) => text !== '');
}

/** Numbers, hex digests and words in one case, such as `1440` and `WARN`, can decode to text by chance. */
function areEncoded(texts: readonly string[]): boolean {
  const mixed = texts.filter((text) => !/^([A-Z\d]*|[a-z\d/]*)$/.test(text));
  return texts.every(isBase64) && mixed.some((text) => text.length >= 64 || looksEncoded(text));
}

function arePlain(texts: readonly string[]): boolean {
  const encoded = texts.filter(looksEncoded).length;
  if (encoded === 0 && texts.every(isWord)) return true;
  return texts.filter((text) => !isBase64(text)).length > limits.plainPerEncoded * encoded;
}

/** Short words such as `true`, `8080` and `prod` are valid Base64, but are far more likely to be plain text. */
function isWord(text: string): boolean {
  return /^[A-Za-z0-9]{1,12}$/.test(text);
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}

/** Whether the text is Base64 that is padded or decodes to valid UTF-8, unlike most plain words such as `true`. */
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
