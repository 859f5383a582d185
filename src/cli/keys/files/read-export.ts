import { isUtf8 } from 'node:buffer';
import * as z from 'zod';
import type { ImportedItem } from '../../../client/kv-api.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parseJsonRecord } from '../../../shared/formats/json.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { JsonRecord } from '../../arguments/json-records.ts';
import { checkKey, checkValueSize } from '../../arguments/key-argument.ts';
import { malformed } from '../../errors.ts';
import { KeyTally } from '../key-selection.ts';
import type { ExportFormat } from './file-format.ts';

const limits = {
  /** So many keys of another store, or so many characters, tell whether its export is still in Base64. */
  sampleKeys: 1000,
  sampleChars: 32 * 1024 * 1024,
  /** An export counts as decoded if it has more than so many plain strings for each that looks like Base64. */
  plainPerEncoded: 4,
  fieldNamesMax: 10,
} as const;

/** Reads the exports of mokv, Consul and etcd, and keeps count of what they say that mokv cannot hold. */
export class ExportReader {
  /** Left out, because they would never expire. */
  readonly leased = new KeyTally();
  /** Left out, because only etcd's API can write them. */
  readonly #binary = new KeyTally();
  readonly #flagged = new KeyTally();
  readonly #unknownFields = new Set<string>();
  /** Whether etcd cut the export off at a limit. */
  isPartial = false;
  /** The store whose Base64 is decoded. */
  #decoded: string | undefined;
  /** Ambiguous keys whose value is stored as written, although it looks like Base64. */
  readonly #undecoded = new KeyTally();
  /** Keys whose value is decoded to binary, although it looks like a word that was edited by hand. */
  readonly #words = new KeyTally();
  /** Whether lines were decoded that could also be a user's own NDJSON. */
  #isGuess = false;
  readonly #format: ExportFormat | undefined;

  /** Without a format, the fields and values decide. */
  constructor(format: ExportFormat | undefined) {
    this.#format = format;
  }

  /** Throws USAGE with the number of the line. */
  async *items(
    records: AsyncIterable<JsonRecord> | Iterable<JsonRecord>,
  ): AsyncGenerator<ImportedItem, void, void> {
    const sample = new Sample();
    for await (const record of records) {
      const entry = atLine(record, () => this.#entryOf(record));
      if (entry === undefined) continue;
      for (const item of this.#itemsOf(sample.add(entry, record.text.length), sample)) yield item;
    }
    yield* this.#itemsOf(sample.end(), sample);
  }

  /** What the user should hear about the keys that were read. */
  notes(): string[] {
    const fields = [...this.#unknownFields].map(quoted).join(', ');
    return [
      this.#decoded && `this is an export of ${this.#decoded}, so its Base64 is decoded`,
      this.#isGuess && '--format mokv stores the values as written instead',
      this.#undecoded.note('stored as written; --format consul decodes Base64'),
      this.#words.note('decoded to binary data; a value that you edited must be Base64, too'),
      this.#flagged.note('without the flags of Consul, which mokv does not have'),
      this.leased.note('left out, because a lease cannot be carried over'),
      fields && `fields that mokv does not know are left out: ${fields}`,
      this.isPartial && 'etcd has more keys than this export, which was made with --limit',
    ].flatMap((note) => note || []);
  }

  /** Throws INVALID_ARGUMENT if keys were left out that are not UTF-8. */
  refuseBinaryKeys(): void {
    const note = this.#binary.note('left out, because a key that is not UTF-8 cannot be imported');
    if (note)
      throw new MokvError('INVALID_ARGUMENT', note, {
        hint: 'a client of etcd can write such keys to mokv',
      });
  }

  #entryOf({ number, text, isInArray }: JsonRecord): Entry | undefined {
    if (text.startsWith('mokv snapshot ')) {
      throw new MokvError('USAGE', 'this is a snapshot, not an export', {
        hint: "'mokv snapshot restore' takes it",
      });
    }
    const fields = parseJsonRecord(text);
    if (!('key' in fields) && ('header' in fields || 'kvs' in fields)) {
      this.isPartial ||= answerOfEtcd.parse(fields).more === true;
      return undefined;
    }
    if (!isInArray && isMap(fields)) {
      throw new MokvError('USAGE', 'this is a map of keys and values, not an export', {
        hint: "'mokv apply FILE' sets its keys; add --dry-run to preview them",
      });
    }
    const isLine = !isInArray && !text.includes('\n');
    const format = formatOf(fields, this.#format);
    for (const name of Object.keys(fields)) {
      if (!Object.hasOwn(format.in.shape, name) && fields[name] !== null)
        this.#noteField(name, fields);
    }
    const mayBeConsul = isLine
      ? 'flags' in fields
      : isInArray && Object.keys(fields).join() === 'key,value';
    const isAmbiguous = this.#format === undefined && mayBeConsul;
    const isReshaped = isAmbiguous && isLine && !consulOrders.includes(namesOf(fields).join());
    return { number, isAmbiguous, isReshaped, ...format.parse(fields) };
  }

  #noteField(name: string, fields: Readonly<Record<string, unknown>>): void {
    if (/^\s*(ttl|expires_at_ms$)/i.test(name) && 'ttl_ms' in fields) return;
    // To leave it out would make the key last for ever.
    if (/^\s*ttl/i.test(name)) {
      throw new MokvError('USAGE', `${quoted(name)} is not known: the time to live is ttl_ms`);
    }
    if (this.#unknownFields.size < limits.fieldNamesMax) this.#unknownFields.add(name);
  }

  #noteFlags({ key, value, hasFlags, isAmbiguous, isBase64 }: Entry, decodes: boolean): void {
    this.#isGuess ||= isAmbiguous && decodes;
    if (decodes || !isAmbiguous) {
      if (hasFlags) this.#flagged.add(key);
      return;
    }
    if (hasFlags) this.#unknownFields.add('flags');
    if (value && !isBase64 && looksEncoded(value)) this.#undecoded.add(key);
  }

  #itemsOf(entries: readonly Entry[], { isDecoded }: Sample): ImportedItem[] {
    const items = entries.map((entry) => atLine(entry, () => this.#itemOf(entry, isDecoded)));
    return items.filter((item) => item !== undefined);
  }

  #itemOf(entry: Entry, isDecoded: boolean): ImportedItem | undefined {
    const store = isDecoded && this.#format === undefined ? undefined : entry.store;
    this.#decoded ??= store;
    const keyBytes = store === 'etcd' ? decode('key', entry.key) : undefined;
    const key = keyBytes?.toString() ?? entry.key;
    if (entry.isLeased) return void this.leased.add(key);
    if (keyBytes && !isUtf8(keyBytes)) return void this.#binary.add(key);
    this.#noteFlags(entry, store !== undefined);
    checkKey(key);
    const text = entry.value ?? '';
    const value = store || entry.isBase64 ? decode('value', text) : Buffer.from(text);
    if (store && isWord(text) && !looksEncoded(text)) this.#words.add(key);
    checkValueSize(key, value.length);
    return { key, value, ...(entry.ttlMs ? { ttlMs: entry.ttlMs } : {}) };
  }
}

/** A key of any export, with its key and value as they are written. */
interface Fields {
  readonly store?: 'Consul' | 'etcd';
  readonly key: string;
  /** Undefined only from etcd, which leaves out an empty value. */
  readonly value: string | undefined;
  readonly isBase64?: boolean;
  readonly isLeased?: boolean;
  readonly hasFlags?: boolean;
  readonly ttlMs?: number | null | undefined;
}

interface Entry extends Fields {
  readonly number: number;
  /** Either Consul's or the user's own: a line of NDJSON with `flags`, or an array item without. */
  readonly isAmbiguous: boolean;
  /** An ambiguous line with more fields than Consul's, or with them neither in Consul's order nor sorted. */
  readonly isReshaped: boolean;
}

/** A field that describes the old cluster, and not the key. */
const history = z.unknown().optional();

/** Tools that write JSON put null for what is absent. */
const ofMokv = z
  .object({
    key: z.string(),
    value: z.string().nullish(),
    value_b64: z.base64().nullish(),
    ttl_ms: z.int().min(1).nullish(),
    lease_id: z.string().nullish(),
    rev: history,
    create_rev: history,
    version: history,
    age_ms: history,
    user: history,
    time_ms: history,
    note: history,
  })
  .transform(({ key, value, value_b64, ttl_ms, lease_id }): Fields => {
    const isLeased = typeof lease_id === 'string';
    const isBase64 = typeof value_b64 === 'string';
    if (!isLeased && isBase64 === (typeof value === 'string')) {
      throw new MokvError('USAGE', 'there must be a value or a value_b64');
    }
    return { key, value: value ?? value_b64 ?? '', isBase64, isLeased, ttlMs: ttl_ms };
  });

/** A key from `consul kv export`. */
const ofConsul = z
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
const ofConsulApi = z
  .object({
    Key: z.string(),
    Flags: z.number(),
    Value: z.string().nullable(),
    Session: z.string().nullish(),
    LockIndex: history,
    CreateIndex: history,
    ModifyIndex: history,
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
const ofEtcd = z
  .object({
    key: z.string(),
    value: z.string().nullish(),
    lease: z.union([z.number(), z.string()]).nullish(),
    create_revision: history,
    mod_revision: history,
    version: history,
  })
  .transform(
    ({ key, value, lease }): Fields => ({
      store: 'etcd',
      key,
      value: value ?? undefined,
      isLeased: Number(lease ?? 0) !== 0,
    }),
  );

/** What is left of an answer of etcd when its keys are taken out. */
const answerOfEtcd = z.strictObject({
  header: z.object({}).optional(),
  kvs: z.tuple([]).nullish(),
  more: z.boolean().optional(),
  count: history,
});

/** Every record of an export has a key and a value, and a faulty one has at least one of them. */
function isMap(fields: object): boolean {
  const names = Object.keys(fields);
  return names.length > 0 && !names.some((name) => /^(key|value|value_b64)$/i.test(name));
}

function formatOf(fields: Readonly<Record<string, unknown>>, format: ExportFormat | undefined) {
  const isConsulApi = !('key' in fields) && 'Key' in fields && 'Flags' in fields;
  if (format !== undefined)
    return { mokv: ofMokv, etcd: ofEtcd, consul: isConsulApi ? ofConsulApi : ofConsul }[format];
  if (['value_b64', 'ttl_ms', 'rev', 'lease_id'].some((name) => name in fields)) return ofMokv;
  if ('create_revision' in fields || 'mod_revision' in fields) return ofEtcd;
  if (isConsulApi) return ofConsulApi;
  return /^(\d[\d.e+]*|null)$/.test(String(fields.flags)) ? ofConsul : ofMokv;
}

/** Consul writes an array. `jq -c '.[]'` turns it into lines, with the fields in one of these orders. */
const consulOrders = ['key,flags,value', 'flags,key,value'];

/** Without the fields that only Consul Enterprise writes. */
function namesOf(fields: object): string[] {
  return Object.keys(fields).filter((name) => name !== 'namespace' && name !== 'partition');
}

/**
 * Holds back the first keys of another store, because one key does not tell two things: whether a script has decoded
 * the export already (`8080` is Base64, too), and whether etcd was asked for the values at all.
 */
class Sample {
  isDecoded = false;
  #held: Entry[] | undefined = [];
  #chars = 0;
  #hasValue = false;

  /** Returns the entries that may be read now. */
  add(entry: Entry, chars: number): readonly Entry[] {
    if (this.#held === undefined || (this.#held.length === 0 && !entry.store)) return [entry];
    this.#held.push(entry);
    this.#chars += chars;
    this.#hasValue ||= entry.value !== undefined;
    const isEnough = this.#hasValue && this.#held.length >= limits.sampleKeys;
    return isEnough || this.#chars > limits.sampleChars ? this.end() : [];
  }

  end(): readonly Entry[] {
    const held = this.#held ?? [];
    this.#held = undefined;
    if (!this.#hasValue && held.some(({ isLeased }) => !isLeased)) {
      throw new MokvError('USAGE', 'no key has a value, as after etcdctl get --keys-only', {
        hint: `export without that flag; if the values are empty, say so: jq -c '.kvs[] | .value //= ""'`,
      });
    }
    const texts = held
      .flatMap(({ store, key, value = '' }) =>
        store === 'etcd' ? [key, value] : store ? [value] : [],
      )
      .filter((text) => text !== '');
    this.isDecoded ||= texts.length > 0 && (isOwnFormat(held, texts) || arePlain(texts));
    return held;
  }
}

function arePlain(texts: readonly string[]): boolean {
  const encoded = texts.filter(looksEncoded).length;
  if (encoded === 0 && texts.every(isWord)) return true;
  return texts.filter((text) => !isBase64(text)).length > limits.plainPerEncoded * encoded;
}

/** NDJSON is mokv's own format, so it takes more evidence to decode it: hex digests are valid Base64, too. */
function isOwnFormat(entries: readonly Entry[], texts: readonly string[]): boolean {
  if (!entries.some(({ isAmbiguous }) => isAmbiguous)) return false;
  const encoded = texts.filter(looksEncoded).length;
  const isReshaped = entries.some((entry) => entry.isReshaped);
  if (!texts.every(isBase64)) return isReshaped || 2 * encoded <= texts.length;
  // Few keys in Consul have flags, whereas a program that adds the field uses it.
  const flagged = entries.filter(({ hasFlags }) => hasFlags).length;
  return encoded === 0 || (isReshaped && 2 * flagged >= entries.length);
}

/** This could be the Base64 of a few bytes, but `true`, `8080` and `prod` are far more likely. */
function isWord(text: string): boolean {
  return /^[A-Za-z0-9]{1,12}$/.test(text);
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);
}

/** A word such as `true` is Base64 of bytes, but seldom of text, and it has no padding. */
function looksEncoded(text: string): boolean {
  return isBase64(text) && (text.endsWith('=') || isUtf8(Buffer.from(text, 'base64')));
}

function decode(field: string, text: string): Buffer {
  if (isBase64(text)) return Buffer.from(text, 'base64');
  throw new MokvError('USAGE', `the ${field} is not Base64, as others of this export are`, {
    hint: 'import the unmodified export, or use --format mokv to store keys and values as written',
  });
}

function atLine<Result>({ number }: { readonly number: number }, read: () => Result): Result {
  try {
    return read();
  } catch (error) {
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    throw malformed(
      `line ${number}`,
      issue ? [...issue.path, issue.message].join(': ') : error,
      "an export is what 'mokv export', 'consul kv export' or 'etcdctl get -w json' prints",
    );
  }
}
