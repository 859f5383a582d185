import { types } from 'node:util';
import { serialQueue } from '../../shared/async/serial-queue.ts';
import { MokvError } from '../../shared/errors.ts';
import { mustBe } from '../../shared/formats/check-fields.ts';
import { escapePattern } from '../../shared/keys/key-pattern.ts';
import { isMarker, type ValueType } from '../../shared/keys/value-type.ts';
import { checkKey, toValueBytes, validateOptions, validateRange } from '../check-arguments.ts';
import { withSharedDeadline } from '../connection/call-limits.ts';
import type {
  Bytes,
  CallOptions,
  Condition,
  Item,
  NoteOptions,
  RangeOptions,
  ReadOptions,
  RegisterOptions,
  Registration,
  SetOptions,
  SetResult,
} from '../kv-api.ts';
import { FollowedMap, type FollowOptions, type ViewClient } from './followed-map.ts';
import { retryConflicts } from './retry-conflicts.ts';
import { stoppable } from './stoppable.ts';
import type { Codec } from './value-codec.ts';

export type UpdateOptions = CallOptions & Pick<SetOptions, 'ttlMs' | 'leaseId' | keyof NoteOptions>;
export type ViewOptions = Omit<
  RangeOptions,
  | 'keysOnly'
  | 'delimiter'
  | 'softDelimiter'
  | 'sizes'
  | 'retainedSizes'
  | 'valueBytesMax'
  | 'authors'
> & {
  /** The start of the range (inclusive), without the view's prefix. */
  readonly start?: string | undefined;
  /** The end of the range (exclusive), without the view's prefix. */
  readonly end?: string | undefined;
};

type UpdateQueue = ReturnType<typeof serialQueue>;

/**
 * A typed view of the keys under a prefix. Keys are passed and returned without the prefix. `Input` is the type of a
 * value before its schema applies defaults and transforms.
 */
export class KvView<Value, Input = Value> {
  readonly prefix: string;
  readonly #client: ViewClient;
  readonly #updateQueue: UpdateQueue;
  readonly #codec: Codec<Value, Input>;
  /** Keeps the writes to each key in call order, once the schema has proved to be asynchronous. */
  #writeQueue: UpdateQueue | undefined;

  /** `updateQueue` serializes update retries per key, and is shared by all of a client's views. */
  constructor(
    client: ViewClient,
    prefix: string,
    codec: Codec<Value, Input>,
    updateQueue: UpdateQueue,
  ) {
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

  async set(key: string, value: Input, options: SetOptions<Bytes> = {}): Promise<SetResult> {
    const fullKey = this.#fullKey(key);
    const text = this.#codec.encode(value, fullKey);
    if (!types.isPromise(text))
      return this.#inOrder(key, () => this.#client.set(fullKey, text, options));
    this.#writeQueue ??= serialQueue();
    // A rejection is handled when the write's turn comes.
    text.catch(() => undefined);
    return this.#inOrder(key, async () => this.#client.set(fullKey, await text, options));
  }

  /**
   * Sets a key only if it does not exist.
   * @returns false if the key already exists.
   */
  async create(
    key: string,
    value: Input,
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
    return (await this.#inOrder(key, () => this.#client.delete(this.#fullKey(key), options)))
      .deleted;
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
      await this.#inOrder(key, () => this.#client.touch(this.#fullKey(key), ttlMs, options));
      return true;
    } catch (error) {
      if (error instanceof MokvError && error.code === 'NOT_FOUND') return false;
      throw error;
    }
  }

  /**
   * Atomically updates a key using compare-and-swap. `change` receives the current value (undefined if the key does not
   * exist) and returns the new value, or undefined to leave the key unchanged. It is called again if the key is
   * modified concurrently. The TTL and lease are preserved unless the options set a new one, and so are the fields
   * that the schema strips.
   * @returns the last value returned by `change`.
   */
  async update<Next extends Value | undefined>(
    key: string,
    change: (old: Value | undefined) => Next | Promise<Next>,
    given: UpdateOptions = {},
  ): Promise<Next> {
    if (typeof change !== 'function') throw mustBe('change', 'a function', change);
    const options = withSharedDeadline(given);
    const attempt = async (): Promise<{ value: Next } | { conflict: MokvError }> => {
      const item = await this.#client.find(this.#fullKey(key), options);
      const old = await this.#decode(item);
      const stored = item && !isMarker(item) ? item.value : undefined;
      const encode = await this.#codec.edit(old, stored, this.#fullKey(key));
      const value = await change(old);
      if (value === undefined) return { value };
      const conflict = await this.#replace(key, item, await encode(value), options);
      return conflict ? { conflict } : { value };
    };
    return retryConflicts(
      // Serialize retries per key: if they ran concurrently, all but one would conflict again.
      (failures) => (failures === 0 ? attempt() : this.#updateQueue(attempt, this.#fullKey(key))),
      options.perfDeadline,
    );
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

  /** Holds a key under a lease until the result is closed, and restores it after an outage. */
  async register(key: string, value: Input, options: RegisterOptions = {}): Promise<Registration> {
    const fullKey = this.#fullKey(key);
    return this.#client.register(fullKey, await this.#codec.encode(value, fullKey), options);
  }

  #inOrder<Result>(key: string, write: () => Promise<Result>): Promise<Result> {
    return this.#writeQueue?.(write, key) ?? write();
  }

  #decode(item: Item | undefined): Promise<Value> | undefined {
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
    text: string,
    options: UpdateOptions,
  ): Promise<MokvError | undefined> {
    const bytes = toValueBytes(text);
    const keepTtl = options.ttlMs === undefined && options.leaseId === undefined;
    if (keepTtl && old && !isMarker(old) && Buffer.compare(bytes, old.value) === 0)
      return undefined;
    const condition: Condition = old
      ? { type: 'revision', revision: old.modRevision }
      : { type: 'absent' };
    try {
      const write = { valueType: keptType(old, text), ...options, keepTtl, condition };
      await this.#client.set(this.#fullKey(key), bytes, write);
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
      yield [entry.key.slice(this.prefix.length), await this.#codec.decode(entry.value, entry.key)];
    }
  }
}

/** Returns the old item's type if it also fits the new value. A literal is a number, a boolean, a date or empty. */
function keptType(old: Item | undefined, text: string): ValueType | undefined {
  const isLiteral = /^(true|false|yes|no|on|off|[-+]?\.?\d[\d.:+etz-]*|)$/i.test(text);
  if (old === undefined || isMarker(old)) return undefined;
  return old.valueType !== 'literal' || isLiteral ? old.valueType : undefined;
}

function isConditionFailed(error: unknown): error is MokvError {
  return error instanceof MokvError && error.code === 'CONDITION_FAILED';
}
