import { EventEmitter } from 'node:events';
import { isDeepStrictEqual } from 'node:util';
import { LinkedAbortController } from '../../shared/async/abort.ts';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import type { ContactListeners, Item, KeyCalls, WatchMessage } from '../kv-api.ts';
import { timeoutHint } from '../routing/call-errors.ts';
import type { ClientState } from '../routing/client-state.ts';
import { followRange } from './follow-range.ts';
import type { Codec } from './value-codec.ts';

interface FollowedEvents<Value> {
  /**
   * Emitted when a key changes. `value` is undefined if the key was deleted, and `old` is undefined if it was created.
   */
  change: [key: string, value: Value | undefined, old: Value | undefined];
  /** Emitted when a stored value cannot be decoded. The map keeps the last valid value. */
  invalid: [error: MokvError];
  /** Emitted when the map stops updating, e.g. because read permission was revoked. */
  error: [error: unknown];
}

/** What views need from their client. */
export interface ViewClient extends KeyCalls {
  readonly clusterId: string | undefined;
  readonly configuredCluster: string | readonly string[];
}

const limits = { timeoutMs: 30_000 } as const;

/** Options for `follow`. While disconnected, the map keeps its last values, which may be stale. */
export interface FollowOptions extends ContactListeners {
  readonly timeoutMs?: number | undefined;
  /** Closes the map, or cancels the initial load. */
  readonly signal?: AbortSignal | undefined;
}

/** A key and its new item, which is undefined if the key was deleted. */
type Change = readonly [key: string, item: Item | undefined];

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
  readonly #revisions = new Map<string, number>();
  readonly #closing: LinkedAbortController;
  readonly #client: KeyCalls;
  #initial = new Map<string, Item>();
  #isConnected = true;

  private constructor(
    client: KeyCalls,
    prefix: string,
    codec: Codec<Value, never>,
    signal?: AbortSignal,
  ) {
    super();
    this.#closing = new LinkedAbortController(signal);
    this.#client = client;
    this.#prefix = prefix;
    this.#codec = codec;
  }

  /** Creates a map and resolves once all keys are loaded. */
  static async start<Value>(
    client: KeyCalls,
    prefix: string,
    codec: Codec<Value, never>,
    { signal, timeoutMs = limits.timeoutMs, ...listeners }: FollowOptions,
  ): Promise<FollowedMap<Value>> {
    const map = new FollowedMap(client, prefix, codec, signal);
    const { promise: loaded, resolve, reject } = Promise.withResolvers<void>();
    let isLoaded = false;
    const ready = (): void => {
      isLoaded = true;
      resolve();
    };
    map.#follow(listeners, ready).catch((error: unknown) => {
      map.#isConnected = false;
      if (!isLoaded) reject(error);
      else if (!map.#isClosed) map.emit('error', error);
    });
    const timer = setTimeout(() => {
      reject(loadTimeoutError(client.state));
      map.close();
    }, timeoutMs);
    try {
      await loaded;
      return map;
    } finally {
      clearTimeout(timer);
    }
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

  /** Stops updating. The map keeps its current contents. */
  close(): void {
    this.#closing.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  get #isClosed(): boolean {
    return this.#closing.signal.aborted || this.#client.state === 'closed';
  }

  async #follow({ onOutOfTouch, onInTouch }: ContactListeners, ready: () => void): Promise<void> {
    using closing = this.#closing;
    const range = this.#prefix === '' ? {} : { prefix: this.#prefix };
    const messages = followRange(this.#client, range, {
      signal: closing.signal,
      onOutOfTouch: (reason) => {
        this.#isConnected = false;
        onOutOfTouch?.(reason);
      },
      onInTouch: () => {
        this.#isConnected = true;
        onInTouch?.();
      },
    });
    for await (const message of messages) {
      await this.#handleMessage(message);
      if (message.type === 'initialEnd') ready();
    }
  }

  /** Skips keys that are not valid UTF-8, because several of them could decode to the same string. */
  async #handleMessage(message: WatchMessage): Promise<void> {
    if (message.type === 'created') this.#initial.clear();
    else if (message.type === 'initial') {
      for (const item of message.items) if (!item.rawKey) this.#initial.set(item.key, item);
    } else if (message.type === 'initialEnd') {
      const items = this.#initial;
      this.#initial = new Map();
      const gone = [...this.#values.keys()].map((name) => this.#prefix + name);
      await this.#apply([
        ...gone.filter((key) => !items.has(key)).map((key): Change => [key, undefined]),
        ...items,
      ]);
    } else if (message.type === 'changes') {
      await this.#apply(
        message.events
          .filter((event) => !(event.type === 'set' ? event.item : event).rawKey)
          .map((event) =>
            event.type === 'set' ? [event.item.key, event.item] : [event.key, undefined],
          ),
      );
    }
  }

  async #apply(changes: readonly Change[]): Promise<void> {
    // Decode first, so that no part of a revision is visible while an asynchronous schema runs.
    const values: (Value | MokvError | undefined)[] = [];
    for (const [key, item] of changes)
      values.push(
        item && !isMarker(item) ? await orFailure(this.#codec.decode(item.value, key)) : undefined,
      );
    const events = changes.flatMap((change, index) => this.#applyOne(change, values[index]) ?? []);
    for (const emit of events) {
      try {
        emit();
      } catch (error) {
        // Surface the listener's error without stopping the map.
        throwUncaught(error);
      }
    }
  }

  /** Applies one change. Returns a function that emits its event, or undefined if there is nothing to emit. */
  #applyOne([key, item]: Change, value: Value | MokvError | undefined): (() => void) | undefined {
    const name = key.slice(this.#prefix.length);
    const old = this.#values.get(name);
    if (item === undefined || isMarker(item)) {
      this.#revisions.delete(name);
      return this.#values.delete(name)
        ? () => this.emit('change', name, undefined, old)
        : undefined;
    }
    if (value instanceof MokvError)
      return () => this.emit('invalid', value) || process.emitWarning(value);
    // A reload repeats the unchanged keys, but after a rollback the same revision may hold another value.
    if (this.#revisions.get(name) === item.modRevision && isDeepStrictEqual(value, old))
      return undefined;
    this.#values.set(name, value as Value);
    this.#revisions.set(name, item.modRevision);
    return () => this.emit('change', name, value, old);
  }
}

function loadTimeoutError(state: ClientState): MokvError {
  return state === 'ready'
    ? new MokvError('DEADLINE_EXCEEDED', 'timed out loading the keys', { hint: timeoutHint() })
    : new MokvError('UNAVAILABLE', `timed out loading the keys: the cluster is ${state}`);
}
