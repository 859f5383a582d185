import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../shared/async/backoff.ts';
import type { serialQueue } from '../../shared/async/serial-queue.ts';
import { MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { escapePattern } from '../../shared/keys/key-pattern.ts';
import { bytesOf, checkedOptions, checkedRange, checkKey } from '../check-arguments.ts';
import { withOneDeadline } from '../connection/call-limits.ts';
import type {
  Bytes,
  CallOptions,
  Condition,
  Item,
  KeyCalls,
  NoteOptions,
  RangeOptions,
  ReadOptions,
  SetOptions,
  SetResult,
} from '../kv-api.ts';
import { FollowedMap, type FollowOptions } from './followed-map.ts';
import { stoppable } from './stoppable.ts';
import type { Codec } from './value-codec.ts';

const limits = {
  /** How long an update without a deadline is repeated while others write the same key. */
  updateMs: 30_000,
  retry: { initialMs: 1, maxMs: 64 },
} as const;

export type UpdateOptions = CallOptions & Pick<SetOptions, 'ttlMs' | 'leaseId' | keyof NoteOptions>;
export type ViewOptions = Omit<
  RangeOptions,
  'keysOnly' | 'delimiter' | 'softDelimiter' | 'valueBytesMax' | 'authors'
> & {
  /** The range begins at this name. */
  readonly start?: string | undefined;
  /** The range ends before this name. */
  readonly end?: string | undefined;
};

type Turns = ReturnType<typeof serialQueue>;

/** The keys with one prefix, and values of one kind. Names are given and returned without the prefix. */
export class KvView<Value> {
  readonly prefix: string;
  readonly #client: KeyCalls;
  readonly #turns: Turns;
  readonly #codec: Codec<Value>;

  /** `turns` is shared by all views of a client. */
  constructor(client: KeyCalls, prefix: string, codec: Codec<Value>, turns: Turns) {
    this.#client = client;
    this.#turns = turns;
    this.prefix = prefix;
    this.#codec = codec;
  }

  /** Reads a value. Resolves with undefined if the key is absent. */
  async get(key: string, options: ReadOptions = {}): Promise<Value | undefined> {
    const item = await this.#client.find(this.#nameOf(key), options);
    return item && this.#codec.decode(item.value, item.key);
  }

  async set(key: string, value: Value, options: SetOptions<Bytes> = {}): Promise<SetResult> {
    return this.#client.set(this.#nameOf(key), this.#codec.encode(value), options);
  }

  /** Sets a key that is absent. @returns false when it exists; then it stays as it is. */
  async create(
    key: string,
    value: Value,
    options: Omit<SetOptions, 'condition'> = {},
  ): Promise<boolean> {
    try {
      await this.set(key, value, { ...options, condition: { type: 'absent' } });
      return true;
    } catch (error) {
      if (isRefused(error)) return false;
      throw error;
    }
  }

  /**
   * Deletes a key.
   * @returns false if it was absent.
   */
  async delete(key: string, options: CallOptions & NoteOptions = {}): Promise<boolean> {
    return (await this.#client.delete(this.#nameOf(key), options)).deleted;
  }

  /**
   * Gives a key a new time to live, or none with 0.
   * @returns false if it is absent.
   */
  async touch(
    key: string,
    ttlMs: number,
    options: CallOptions & NoteOptions = {},
  ): Promise<boolean> {
    try {
      await this.#client.touch(this.#nameOf(key), ttlMs, options);
      return true;
    } catch (error) {
      if (error instanceof MokvError && error.code === 'NOT_FOUND') return false;
      throw error;
    }
  }

  /**
   * Sets the key to what `change` returns for its value. The value is undefined when the key is absent; when `change`
   * returns undefined, the key stays as it is. `change` is called again when somebody else writes the key meanwhile.
   * Time to live and lease stay as they are unless others are given.
   * @returns what `change` returned last.
   */
  async update<Next extends Value | undefined>(
    key: string,
    change: (old: Value | undefined) => Next | Promise<Next>,
    given: UpdateOptions = {},
  ): Promise<Next> {
    if (typeof change !== 'function') throw mustBe('change', 'a function', change);
    const options = withOneDeadline(given);
    const attempt = async (): Promise<{ value: Next; refusal: MokvError | undefined }> => {
      const item = await this.#client.find(this.#nameOf(key), options);
      const value = await change(item && this.#codec.decode(item.value, item.key));
      if (value === undefined) return { value, refusal: undefined };
      return { value, refusal: await this.#replace(key, item, { value, options }) };
    };
    const endsAt = options.deadline ?? Date.now() + limits.updateMs;
    for (let failures = 0; ; failures += 1) {
      // Updates of one key take turns after a refusal: at the same time, all but one would be refused again.
      const outcome = failures === 0 ? attempt() : this.#turns(attempt, this.#nameOf(key));
      const { value, refusal } = await outcome;
      if (refusal === undefined) return value;
      if (Date.now() > endsAt) throw refusal;
      await delay(Math.random() * backoffMs(limits.retry, failures));
    }
  }

  /** Yields names and values in the order of the names, from one revision. `match` is a pattern for the name. */
  entries(options: ViewOptions = {}): AsyncGenerator<[string, Value], void, void> {
    return stoppable(options.signal, (signal) => this.#entries({ ...options, signal }));
  }

  /**
   * Resolves with a map of all names and values, which stays up to date until it is closed. `timeoutMs` limits the time
   * until it resolves, by default 30 s.
   */
  async follow(options: FollowOptions = {}): Promise<FollowedMap<Value>> {
    const checked = checkedOptions('follow', options);
    return FollowedMap.start(this.#client, this.prefix, this.#codec, checked);
  }

  /** Refuses undefined, which would else become the key "undefined". */
  #nameOf(key: string | undefined): string {
    checkKey(key);
    return `${this.prefix}${key}`;
  }

  /** @returns CONDITION_FAILED when the key has changed since `old` was read. */
  async #replace(
    key: string,
    old: Item | undefined,
    next: { readonly value: Value; readonly options: UpdateOptions },
  ): Promise<MokvError | undefined> {
    const { options } = next;
    const bytes = bytesOf(this.#codec.encode(next.value));
    const keepTtl = options.ttlMs === undefined && options.leaseId === undefined;
    if (keepTtl && old && Buffer.compare(bytes, old.value) === 0) return undefined;
    const condition: Condition = old
      ? { type: 'revision', revision: old.modRevision }
      : { type: 'absent' };
    try {
      await this.#client.set(this.#nameOf(key), bytes, { ...options, keepTtl, condition });
      return undefined;
    } catch (error) {
      if (isRefused(error)) return error;
      throw error;
    }
  }

  async *#entries(given: ViewOptions): AsyncGenerator<[string, Value], void, void> {
    const { start, end } = checkedRange(given);
    const range = {
      prefix: this.prefix || undefined,
      start: start === undefined ? undefined : this.#nameOf(start),
      end: end === undefined ? undefined : this.#nameOf(end),
    };
    const match =
      typeof given.match === 'string' ? escapePattern(this.prefix) + given.match : given.match;
    for await (const entry of this.#client.rangeAll(range, { ...given, match })) {
      if (entry.type !== 'item' || entry.rawKey) continue;
      yield [entry.key.slice(this.prefix.length), this.#codec.decode(entry.value, entry.key)];
    }
  }
}

function isRefused(error: unknown): error is MokvError {
  return error instanceof MokvError && error.code === 'CONDITION_FAILED';
}
