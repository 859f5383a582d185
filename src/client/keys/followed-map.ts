import { EventEmitter } from 'node:events';
import { MokvError, throwUncaught } from '../../shared/errors.ts';
import type { ContactListeners, Item, KeyCalls, WatchMessage } from '../kv-api.ts';
import { lateHint } from '../routing/call-errors.ts';
import type { ClientState } from '../routing/client-state.ts';
import { followRange } from './follow-range.ts';
import type { Codec } from './value-codec.ts';

interface FollowedEvents<Value> {
  /** A key has changed. `value` is undefined when it was deleted, `old` when it is new. */
  change: [key: string, value: Value | undefined, old: Value | undefined];
  /** Somebody stored a value that cannot be decoded. The map keeps the last one that could. */
  invalid: [error: MokvError];
  /** The map is no longer updated, for instance because the caller lost the right to read these keys. */
  error: [error: unknown];
}

const limits = { timeoutMs: 30_000 } as const;

/** A map that is out of touch keeps its values, which may be outdated. */
export interface FollowOptions extends ContactListeners {
  readonly timeoutMs?: number | undefined;
  /** Closes the map, or ends the waiting for it. */
  readonly signal?: AbortSignal | undefined;
}

/** A key and its item; undefined when it was deleted. */
type Change = readonly [key: string, item: Item | undefined];

/**
 * A map of the keys with a prefix that stays up to date until it or its client is closed. After a failure, however
 * long, it catches up. All changes of one revision are in the map before the first event of them.
 */
export class FollowedMap<Value>
  extends EventEmitter<FollowedEvents<Value>>
  implements ReadonlyMap<string, Value>, AsyncDisposable
{
  readonly #prefix: string;
  readonly #codec: Codec<Value>;
  readonly #values = new Map<string, Value>();
  /** The mod revision of each key in `#values`. */
  readonly #revisions = new Map<string, number>();
  readonly #ending = new AbortController();
  readonly #end: AbortSignal;
  readonly #client: KeyCalls;
  #initial = new Map<string, Item>();
  #isInTouch = true;

  private constructor(client: KeyCalls, prefix: string, codec: Codec<Value>, signal?: AbortSignal) {
    super();
    this.#end = signal ? AbortSignal.any([signal, this.#ending.signal]) : this.#ending.signal;
    this.#client = client;
    this.#prefix = prefix;
    this.#codec = codec;
  }

  /** Resolves when the map has all keys. */
  static async start<Value>(
    client: KeyCalls,
    prefix: string,
    codec: Codec<Value>,
    { signal, timeoutMs = limits.timeoutMs, ...listeners }: FollowOptions,
  ): Promise<FollowedMap<Value>> {
    const map = new FollowedMap(client, prefix, codec, signal);
    const { promise: whole, resolve, reject } = Promise.withResolvers<void>();
    let isWhole = false;
    const ready = (): void => {
      isWhole = true;
      resolve();
    };
    map.#follow(listeners, ready).catch((error: unknown) => {
      map.#isInTouch = false;
      if (!isWhole) reject(error);
      else if (!map.#isClosed) map.emit('error', error);
    });
    const timer = setTimeout(() => {
      reject(notInTime(client.state));
      map.close();
    }, timeoutMs);
    try {
      await whole;
      return map;
    } finally {
      clearTimeout(timer);
    }
  }

  /** False from `onOutOfTouch` to `onInTouch`, and after the map has stopped following. */
  get isInTouch(): boolean {
    return this.#isInTouch && !this.#isClosed;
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

  /** Ends the updates; the map keeps what it has. */
  close(): void {
    this.#ending.abort();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  get #isClosed(): boolean {
    return this.#end.aborted || this.#client.state === 'closed';
  }

  async #follow({ onOutOfTouch, onInTouch }: ContactListeners, ready: () => void): Promise<void> {
    const range = this.#prefix === '' ? {} : { prefix: this.#prefix };
    const messages = followRange(this.#client, range, {
      signal: this.#end,
      onOutOfTouch: (reason) => {
        this.#isInTouch = false;
        onOutOfTouch?.(reason);
      },
      onInTouch: () => {
        this.#isInTouch = true;
        onInTouch?.();
      },
    });
    for await (const message of messages) {
      this.#take(message);
      if (message.type === 'initialEnd') ready();
    }
  }

  /** Keys that are not UTF-8 are left out: several of them would have one name. */
  #take(message: WatchMessage): void {
    if (message.type === 'created') this.#initial.clear();
    else if (message.type === 'initial') {
      for (const item of message.items) if (!item.rawKey) this.#initial.set(item.key, item);
    } else if (message.type === 'initialEnd') {
      const items = this.#initial;
      this.#initial = new Map();
      const gone = [...this.#values.keys()].map((name) => this.#prefix + name);
      this.#apply([
        ...gone.filter((key) => !items.has(key)).map((key): Change => [key, undefined]),
        ...items,
      ]);
    } else if (message.type === 'changes') {
      this.#apply(
        message.events
          .filter((event) => !(event.type === 'set' ? event.item : event).rawKey)
          .map((event) =>
            event.type === 'set' ? [event.item.key, event.item] : [event.key, undefined],
          ),
      );
    }
  }

  #apply(changes: readonly Change[]): void {
    const events = changes.flatMap(([key, item]) => this.#applyOne(key, item) ?? []);
    for (const emit of events) {
      try {
        emit();
      } catch (error) {
        // The listener failed. The map goes on.
        throwUncaught(error);
      }
    }
  }

  /** Returns a function that emits the event of the change, or undefined if there is no event. */
  #applyOne(key: string, item: Item | undefined): (() => void) | undefined {
    const name = key.slice(this.#prefix.length);
    const old = this.#values.get(name);
    if (item === undefined) {
      this.#revisions.delete(name);
      return this.#values.delete(name)
        ? () => this.emit('change', name, undefined, old)
        : undefined;
    }
    if (this.#revisions.get(name) === item.modRevision) return undefined;
    try {
      const value = this.#codec.decode(item.value, key);
      this.#values.set(name, value);
      this.#revisions.set(name, item.modRevision);
      return () => this.emit('change', name, value, old);
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      return () => this.emit('invalid', error) || process.emitWarning(error);
    }
  }
}

function notInTime(state: ClientState): MokvError {
  return state === 'ready'
    ? new MokvError('DEADLINE_EXCEEDED', 'the keys did not come in time', { hint: lateHint() })
    : new MokvError('UNAVAILABLE', `the keys did not come in time: the cluster is ${state}`);
}
