import { EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { within } from '../../shared/async/within.ts';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import { orFailure, wrapError } from '../../shared/failures.ts';
import { isMarker, type TypedKey } from '../../shared/keys/value-type.ts';
import { timerMsMax } from '../connection/call-limits.ts';
import { isIncompatible } from '../connection/connection-failure.ts';
import type {
  Bytes,
  ContactListeners,
  Item,
  KeyCalls,
  RegisterOptions,
  Registration,
  WatchMessage,
} from '../kv-api.ts';
import { timeoutHint } from '../routing/call-errors.ts';
import type { ClientState } from '../routing/client-state.ts';
import { followRange } from './follow-range.ts';
import type { MapCache } from './map-cache.ts';
import type { Codec } from './value-codec.ts';
import { ContactNotifier } from './watch-reconnect.ts';

interface FollowedEvents<Value> {
  /**
   * Emitted when a key changes. `value` is undefined if the key was deleted, and `old` is undefined if it was created.
   */
  change: [key: string, value: Value | undefined, old: Value | undefined];
  /**
   * Emitted when a stored value cannot be decoded or fails the schema. The map keeps the last valid value. For the
   * initial values, it is emitted just after `follow` resolves.
   */
  invalid: [error: MokvError];
  /** Emitted when the cache file cannot be saved. The map keeps updating, and retries. */
  cacheError: [error: MokvError];
  /** Emitted when the map stops updating, e.g. because read permission was revoked. */
  error: [error: unknown];
}

/** What views need from their client. */
export interface ViewClient extends KeyCalls {
  readonly clusterId: string | undefined;
  readonly configuredCluster: string | readonly string[];
  register(key: string, value: Bytes, options: RegisterOptions): Promise<Registration>;
}

const limits = {
  timeoutMs: 30_000,
  /** How long a map with cached values waits for a server that neither responds nor fails. */
  responseMs: 3000,
} as const;

/** Options for `follow`. While disconnected, the map keeps its last values, which may be stale. */
export interface FollowOptions extends ContactListeners {
  readonly timeoutMs?: number | undefined;
  /** Closes the map, or cancels the initial load. */
  readonly signal?: AbortSignal | undefined;
  /** Saves the last valid values in this file, and starts from them, with `isInTouch` false, if the cluster is unavailable. */
  readonly cacheFile?: string | undefined;
}

/** A key and its new item, which is undefined if the key was deleted. A cached item has no revision. */
type Change = readonly [
  key: string,
  item: (TypedKey & { readonly modRevision?: number }) | undefined,
];

/**
 * A live, read-only map of the keys under a prefix. It stays up to date until it or its client is closed, and catches
 * up after an outage of any length. All changes in a revision are applied before any of their events are emitted.
 */
export class FollowedMap<Value>
  extends EventEmitter<FollowedEvents<Value>>
  implements ReadonlyMap<string, Value>, AsyncDisposable
{
  readonly #prefix: string;
  readonly #codec: Codec<Value, never>;
  readonly #values = new Map<string, Value>();
  /** The mod revision of each key in `#values`. */
  readonly #revisions = new Map<string, number | undefined>();
  readonly #closing: LinkedAbortController;
  readonly #client: ViewClient;
  readonly #contact: ContactNotifier;
  readonly #loaded = Promise.withResolvers<void>();
  #isLoaded = false;
  /** The errors of the initial values, held back until a listener can be attached. */
  #invalid: MokvError[] = [];
  #cache: MapCache | undefined;
  #initial = new Map<string, Item>();
  #isConnected = true;

  private constructor(
    client: ViewClient,
    prefix: string,
    codec: Codec<Value, never>,
    options: FollowOptions,
  ) {
    super();
    this.#closing = new LinkedAbortController(options.signal);
    this.#client = client;
    this.#prefix = prefix;
    this.#codec = codec;
    this.#contact = new ContactNotifier({
      onOutOfTouch: (reason) => {
        this.#isConnected = false;
        // A server with an untrusted certificate is a wrong cluster or a wrong setting, and not an outage.
        if (this.#cache?.isUsable && !isIncompatible(reason)) void this.#finishLoading();
        options.onOutOfTouch?.(reason);
      },
      onInTouch: () => {
        this.#isConnected = true;
        options.onInTouch?.();
      },
    });
  }

  /** Creates a map and resolves once all keys are loaded. */
  static async start<Value>(
    client: ViewClient,
    prefix: string,
    codec: Codec<Value, never>,
    { cacheFile, timeoutMs = limits.timeoutMs, ...options }: FollowOptions,
  ): Promise<FollowedMap<Value>> {
    const map = new FollowedMap(client, prefix, codec, options);
    map.#follow(cacheFile).catch((error: unknown) => {
      const wasClosed = map.#isClosed;
      void map.close();
      if (!map.#isLoaded) map.#loaded.reject(error);
      else if (!wasClosed) map.emit('error', error);
    });
    await within(Math.min(timeoutMs, timerMsMax), map.#loaded.promise);
    const failure = loadTimeoutError(client.state);
    if (!map.#isLoaded && map.#cache?.isUsable) map.#contact.onOutOfTouch(failure);
    if (map.#isLoaded) return map;
    void map.close();
    throw map.#cache?.hint ? wrapError(failure, { hint: map.#cache.hint }) : failure;
  }

  /**
   * Whether the map is receiving updates. False between `onOutOfTouch` and `onInTouch`, and after the map closes or
   * fails.
   */
  get isInTouch(): boolean {
    return this.#isConnected && !this.#isClosed;
  }

  get size(): number {
    return this.#values.size;
  }

  get(key: string): Value | undefined {
    return this.#values.get(key);
  }

  has(key: string): boolean {
    return this.#values.has(key);
  }

  keys(): MapIterator<string> {
    return this.#values.keys();
  }

  values(): MapIterator<Value> {
    return this.#values.values();
  }

  entries(): MapIterator<[string, Value]> {
    return this.#values.entries();
  }

  forEach(each: (value: Value, key: string, map: ReadonlyMap<string, Value>) => void): void {
    for (const [key, value] of this.#values) each(value, key, this);
  }

  [Symbol.iterator](): MapIterator<[string, Value]> {
    return this.#values.entries();
  }

  /** Stops updating. The map keeps its current contents. Resolves once the cache file, if any, is saved. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#cache?.saving;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted || this.#client.state === 'closed';
  }

  async #follow(cacheFile: string | undefined): Promise<void> {
    if (cacheFile !== undefined) await this.#loadCache(cacheFile);
    const range = this.#prefix === '' ? {} : { prefix: this.#prefix };
    const { signal } = this.#closing;
    const giveUp = (): void => this.#contact.onOutOfTouch(loadTimeoutError('unreachable'));
    const silence = this.#cache?.isUsable ? setTimeout(giveUp, limits.responseMs) : undefined;
    using _ = { [Symbol.dispose]: () => clearTimeout(silence) };
    for await (const message of followRange(this.#client, range, { signal }, this.#contact)) {
      clearTimeout(silence);
      await this.#handleMessage(message);
      if (message.type === 'initialEnd') await this.#finishLoading();
    }
  }

  async #finishLoading(): Promise<void> {
    this.#isLoaded = true;
    this.#loaded.resolve();
    if (this.#invalid.length > 0) await setImmediate();
    for (const error of this.#invalid.splice(0)) notify(() => this.#report('invalid', error));
  }

  /** Starts from the cached values even without an outage, so that a key with an invalid value keeps its last valid one. */
  async #loadCache(path: string): Promise<void> {
    // Loaded on demand, to keep the CLI's startup fast.
    const { MapCache } = await import('./map-cache.ts');
    const source = { cluster: this.#client.configuredCluster, prefix: this.#prefix };
    const cache = await MapCache.open(path, source, {
      client: this.#client,
      signal: this.#closing.signal,
      onError: (error) => notify(() => this.#report('cacheError', error)),
    });
    this.#cache = cache;
    await cache.load((entries) => this.#apply(entries.map((one) => [one.key, one])));
  }

  #report(event: 'invalid' | 'cacheError', error: MokvError): void {
    if (!this.emit(event, error)) process.emitWarning(error);
  }

  /** Skips keys that are not valid UTF-8, because several of them could decode to the same string. */
  async #handleMessage(message: WatchMessage): Promise<void> {
    if (message.type === 'created') this.#initial.clear();
    else if (message.type === 'initial') {
      for (const item of message.items) if (!item.rawKey) this.#initial.set(item.key, item);
    } else if (message.type === 'initialEnd') {
      const items = this.#initial;
      this.#initial = new Map();
      // Drop another cluster's cached values, even for keys whose new value is invalid.
      const isForeign = (revision: number | undefined): boolean =>
        !(revision ?? this.#cache?.isUsable);
      const gone = [...this.#revisions].flatMap(([name, revision]): Change[] =>
        items.has(this.#prefix + name) && !isForeign(revision)
          ? []
          : [[this.#prefix + name, undefined]],
      );
      await this.#apply([...gone, ...items], message.revision);
    } else if (message.type === 'changes') {
      const changes = message.events
        .filter((event) => !(event.type === 'set' ? event.item : event).rawKey)
        .map(
          (event): Change =>
            event.type === 'set' ? [event.item.key, event.item] : [event.key, undefined],
        );
      await this.#apply(changes, message.revision);
    }
  }

  async #apply(changes: readonly Change[], revision?: number): Promise<void> {
    // Decode first, so that no part of a revision is visible while an asynchronous schema runs.
    const values: (Value | MokvError | undefined)[] = [];
    for (const [key, item] of changes)
      values.push(
        item && !isMarker(item) ? await orFailure(this.#codec.decode(item.value, key)) : undefined,
      );
    if (this.#isClosed) throw new MokvError('CANCELLED', 'the map was closed');
    const events = changes.flatMap((change, index) => this.#applyOne(change, values[index]) ?? []);
    if (revision !== undefined) this.#cache?.saveSoon(revision);
    if (this.#isLoaded) events.forEach(notify);
    else this.#invalid = values.filter((value) => value instanceof MokvError);
  }

  /** Applies one change. Returns a function that emits its event, or undefined if there is nothing to emit. */
  #applyOne([key, item]: Change, value: Value | MokvError | undefined): (() => void) | undefined {
    const name = key.slice(this.#prefix.length);
    const old = this.#values.get(name);
    if (item === undefined || isMarker(item)) {
      this.#revisions.delete(name);
      this.#cache?.entries.delete(name);
      return this.#values.delete(name)
        ? () => this.emit('change', name, undefined, old)
        : undefined;
    }
    if (value instanceof MokvError) return () => this.#report('invalid', value);
    this.#cache?.entries.set(name, { key, name, value: Buffer.from(item.value) });
    const revision = this.#revisions.get(name) ?? item.modRevision;
    this.#revisions.set(name, item.modRevision);
    // A reload repeats the unchanged keys, but after a rollback the same revision may hold another value.
    if (revision === item.modRevision && isDeepStrictEqual(value, old)) return undefined;
    this.#values.set(name, value as Value);
    return () => this.emit('change', name, value, old);
  }
}

function notify(emit: () => void): void {
  try {
    emit();
  } catch (error) {
    // Surface the listener's error without stopping the map.
    throwUncaught(error);
  }
}

function loadTimeoutError(state: ClientState): MokvError {
  return state === 'ready'
    ? new MokvError('DEADLINE_EXCEEDED', 'timed out loading the keys', { hint: timeoutHint() })
    : new MokvError(
        'UNAVAILABLE',
        `timed out loading the keys: the cluster is ${state === 'idle' ? 'unreachable' : state}`,
      );
}
