import { setTimeout as delay } from 'node:timers/promises';
import { backoffMs } from '../../shared/async/backoff.ts';
import type { serialQueue } from '../../shared/async/serial-queue.ts';
import { MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { escapePattern } from '../../shared/keys/key-pattern.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import { checkKey, toValueBytes, validateOptions, validateRange } from '../check-arguments.ts';
import { withSharedDeadline } from '../connection/call-limits.ts';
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
  /** How long an update without a deadline keeps retrying on write conflicts. */
  updateMs: 30_000,
  retry: { initialMs: 1, maxMs: 64 },
} as const;

export type UpdateOptions = CallOptions & Pick<SetOptions, 'ttlMs' | 'leaseId' | keyof NoteOptions>;
export type ViewOptions = Omit<
  RangeOptions,
  'keysOnly' | 'delimiter' | 'softDelimiter' | 'valueBytesMax' | 'authors'
> & {
  /** The start of the range (inclusive), without the view's prefix. */
  readonly start?: string | undefined;
  /** The end of the range (exclusive), without the view's prefix. */
  readonly end?: string | undefined;
};

type UpdateQueue = ReturnType<typeof serialQueue>;

/** A typed view of the keys under a prefix. Keys are passed and returned without the prefix. */
export class KvView<Value> {
  readonly prefix: string;
  readonly #client: KeyCalls;
  readonly #updateQueue: UpdateQueue;
  readonly #codec: Codec<Value>;

  /** `updateQueue` serializes update retries per key, and is shared by all of a client's views. */
  constructor(client: KeyCalls, prefix: string, codec: Codec<Value>, updateQueue: UpdateQueue) {
    this.#client = client;
    this.#updateQueue = updateQueue;
    this.prefix = prefix;
    this.#codec = codec;
  }

  /** Reads a value. Resolves with undefined if the key does not exist. */
  async get(key: string, options: ReadOptions = {}): Promise<Value | undefined> {
    const item = await this.#client.find(this.#fullKey(key), options);
    return this.#decode(item);
  }

  async set(key: string, value: Value, options: SetOptions<Bytes> = {}): Promise<SetResult> {
    return this.#client.set(this.#fullKey(key), this.#codec.encode(value), options);
  }

  /**
   * Sets a key only if it does not exist.
   * @returns false if the key already exists.
   */
  async create(
    key: string,
    value: Value,
    options: Omit<SetOptions, 'condition'> = {},
  ): Promise<boolean> {
    try {
      await this.set(key, value, { ...options, condition: { type: 'absent' } });
      return true;
    } catch (error) {
      if (isConditionFailed(error)) return false;
      throw error;
    }
  }

  /**
   * Deletes a key.
   * @returns false if the key did not exist.
   */
  async delete(key: string, options: CallOptions & NoteOptions = {}): Promise<boolean> {
    return (await this.#client.delete(this.#fullKey(key), options)).deleted;
  }

  /**
   * Sets a key's TTL, or removes the TTL if `ttlMs` is 0.
   * @returns false if the key does not exist.
   */
  async touch(
    key: string,
    ttlMs: number,
    options: CallOptions & NoteOptions = {},
  ): Promise<boolean> {
    try {
      await this.#client.touch(this.#fullKey(key), ttlMs, options);
      return true;
    } catch (error) {
      if (error instanceof MokvError && error.code === 'NOT_FOUND') return false;
      throw error;
    }
  }

  /**
   * Atomically updates a key using compare-and-swap. `change` receives the current value (undefined if the key does not
   * exist) and returns the new value, or undefined to leave the key unchanged. It is called again if the key is
   * modified concurrently. The TTL and lease are preserved unless the options set a new one.
   * @returns the last value returned by `change`.
   */
  async update<Next extends Value | undefined>(
    key: string,
    change: (old: Value | undefined) => Next | Promise<Next>,
    given: UpdateOptions = {},
  ): Promise<Next> {
    if (typeof change !== 'function') throw mustBe('change', 'a function', change);
    const options = withSharedDeadline(given);
    const attempt = async (): Promise<{ value: Next; conflict: MokvError | undefined }> => {
      const item = await this.#client.find(this.#fullKey(key), options);
      const value = await change(this.#decode(item));
      if (value === undefined) return { value, conflict: undefined };
      return { value, conflict: await this.#replace(key, item, { value, options }) };
    };
    const perfDeadline = options.perfDeadline ?? performance.now() + limits.updateMs;
    for (let failures = 0; ; failures += 1) {
      // Serialize retries per key: if they ran concurrently, all but one would conflict again.
      const outcome = failures === 0 ? attempt() : this.#updateQueue(attempt, this.#fullKey(key));
      const { value, conflict } = await outcome;
      if (conflict === undefined) return value;
      if (performance.now() > perfDeadline) throw conflict;
      await delay(Math.random() * backoffMs(limits.retry, failures));
    }
  }

  /** Yields [key, value] pairs in key order, from a single revision. `match` applies to the key without the prefix. */
  entries(options: ViewOptions = {}): AsyncGenerator<[string, Value], void, void> {
    return stoppable(options.signal, (signal) => this.#entries({ ...options, signal }));
  }

  /**
   * Loads the view into a live map that stays up to date until it is closed. `timeoutMs` limits the initial load and
   * defaults to 30 s.
   */
  async follow(options: FollowOptions = {}): Promise<FollowedMap<Value>> {
    const checked = validateOptions('follow', options);
    return FollowedMap.start(this.#client, this.prefix, this.#codec, checked);
  }

  #decode(item: Item | undefined): Value | undefined {
    return item && !isMarker(item) ? this.#codec.decode(item.value, item.key) : undefined;
  }

  /** Prepends the prefix. Rejects undefined, which would otherwise become the key "undefined". */
  #fullKey(key: string | undefined): string {
    checkKey(key);
    return `${this.prefix}${key}`;
  }

  /**
   * Writes the new value with compare-and-swap.
   * @returns a CONDITION_FAILED error if the key has changed since `old` was read.
   */
  async #replace(
    key: string,
    old: Item | undefined,
    next: { readonly value: Value; readonly options: UpdateOptions },
  ): Promise<MokvError | undefined> {
    const { options } = next;
    const bytes = toValueBytes(this.#codec.encode(next.value));
    const keepTtl = options.ttlMs === undefined && options.leaseId === undefined;
    if (keepTtl && old && !isMarker(old) && Buffer.compare(bytes, old.value) === 0)
      return undefined;
    const condition: Condition = old
      ? { type: 'revision', revision: old.modRevision }
      : { type: 'absent' };
    try {
      await this.#client.set(this.#fullKey(key), bytes, { ...options, keepTtl, condition });
      return undefined;
    } catch (error) {
      if (isConditionFailed(error)) return error;
      throw error;
    }
  }

  async *#entries(given: ViewOptions): AsyncGenerator<[string, Value], void, void> {
    const { start, end } = validateRange(given);
    const range = {
      prefix: this.prefix || undefined,
      start: start === undefined ? undefined : this.#fullKey(start),
      end: end === undefined ? undefined : this.#fullKey(end),
    };
    const match =
      typeof given.match === 'string' ? escapePattern(this.prefix) + given.match : given.match;
    for await (const entry of this.#client.rangeAll(range, { ...given, match })) {
      if (entry.type !== 'item' || entry.rawKey || isMarker(entry)) continue;
      yield [entry.key.slice(this.prefix.length), this.#codec.decode(entry.value, entry.key)];
    }
  }
}

function isConditionFailed(error: unknown): error is MokvError {
  return error instanceof MokvError && error.code === 'CONDITION_FAILED';
}
