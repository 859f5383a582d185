import type { MokvError } from '../shared/errors.ts';
import type { HostPort } from '../shared/net/host-port.ts';
import type { ClientState } from './routing/client-state.ts';

/** The types of the client library's calls. A revision is the store's count of changes. */

/** A value that a caller gives: a string is stored as UTF-8. Values that are read are always bytes. */
export type Bytes = string | Uint8Array;

/** How long one call may take, and how to end it early. */
export interface CallOptions {
  /** How long to wait, in milliseconds; by default 5 s (30 s for streams). */
  readonly timeoutMs?: number | undefined;
  /** When to stop waiting, in Unix milliseconds. With `timeoutMs` too, the earlier one counts. */
  readonly deadline?: number | undefined;
  /** How many milliseconds a long call may go without progress. A deadline applies as well. */
  readonly patienceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A linearizable read sees every write that was acknowledged before it; a stale one may miss the latest. */
export type Consistency = 'linearizable' | 'stale';

export interface ReadOptions extends CallOptions {
  readonly consistency?: Consistency | undefined;
  /** How many milliseconds the server of a stale read may lag behind. */
  readonly maxLagMs?: number | undefined;
  /** Reads the store as it was at this revision. The call rejects with COMPACTED if the history no longer has it. */
  readonly revision?: number | undefined;
  /** Reads `revision` from the kept versions if the history no longer has it. They have no leased keys. */
  readonly kept?: boolean | undefined;
}

/** Who made a change, and when. */
export interface Author {
  /** Empty for an expiry. */
  readonly user: string;
  /** Unix milliseconds, by the clock of the leader. */
  readonly timeMs: number;
  /** Empty if the write had none. */
  readonly note: string;
  /** The changes of one user with the same ID are one action. */
  readonly changeset?: string;
}

export interface Item {
  readonly key: string;
  /**
   * The bytes of a key that is not UTF-8, as etcd's API can write one. `key` then has U+FFFD, and cannot be used in
   * calls.
   */
  readonly rawKey?: Uint8Array;
  readonly value: Uint8Array;
  /** The size of the whole value, only when `valueBytesMax` has cut it. */
  readonly valueBytes?: number;
  readonly createRevision: number;
  /** The revision of the last change of the key. */
  readonly modRevision: number;
  /** 1 for a new key, and one more after each change. */
  readonly version: number;
  /**
   * When the key expires, in Unix milliseconds by the clock of the cluster, which may differ from yours. Undefined if
   * it does not expire.
   */
  readonly expiresAtMs: number | undefined;
  /** The time to live that was left when the server answered; undefined when the key does not expire. */
  readonly remainingMs?: number | undefined;
  /** The lease with which the key expires, or 0. */
  readonly leaseId: number;
  /**
   * The author of the last change. A range has it only with `authors`. What an older release wrote has none, nor has
   * what was copied from etcd.
   */
  readonly author?: Author;
}

export interface ItemRead extends Item {
  /** The revision of the store when the item was read. */
  readonly revision: number;
  /** For a stale read: how many milliseconds ago its server last heard from a leader. */
  readonly ageMs: number | undefined;
}

/** What must be true when a write is applied. If not, it ends with CONDITION_FAILED, and nothing changes. */
export type Condition<Value = Uint8Array> =
  | { readonly type: 'absent' }
  | { readonly type: 'exists' }
  | { readonly type: 'revision'; readonly revision: number }
  | { readonly type: 'value'; readonly value: Value };

/** Identifies a write, so that it can be sent again and is applied once. By default each write gets one of its own. */
export interface RequestId {
  readonly client: string;
  readonly sequence: number;
}

export interface NoteOptions {
  /** Why the change is made, in at most 256 bytes. Older servers ignore it. */
  readonly note?: string | undefined;
  /** An ID from `newChangeset`. `mokv revert` undoes the writes that share it together. */
  readonly changeset?: string | undefined;
}

export interface RequestOptions extends CallOptions {
  readonly requestId?: RequestId | undefined;
}

export interface WriteOptions<Value = Uint8Array> extends RequestOptions, NoteOptions {
  readonly condition?: Condition<Value> | undefined;
}

export interface SetOptions<Value = Uint8Array> extends WriteOptions<Value> {
  /** The key expires after so many milliseconds. */
  readonly ttlMs?: number | undefined;
  /** Keeps the expiry and the lease of an existing key. */
  readonly keepTtl?: boolean | undefined;
  /** The key expires with this lease. */
  readonly leaseId?: number | undefined;
  readonly returnPrevious?: boolean | undefined;
  /**
   * Instead of a `condition`: rejects with CONDITION_FAILED unless the key is absent or empty. In a transaction, that
   * fails the whole transaction.
   */
  readonly ifEmpty?: boolean | undefined;
}

export interface SetResult {
  readonly revision: number;
  readonly created: boolean;
  readonly previous: Item | undefined;
  /** After an increment: the new value. */
  readonly counter?: bigint;
}

export interface IncrementResult extends SetResult {
  readonly counter: bigint;
}

export interface DeleteOptions<Value = Uint8Array> extends WriteOptions<Value> {
  readonly returnPrevious?: boolean | undefined;
}

export interface DeleteResult {
  readonly revision: number;
  readonly deleted: boolean;
  readonly previous: Item | undefined;
}

/**
 * The keys that match every field that is given; without any field, all keys. A read ignores a field that is undefined.
 * A delete refuses it, because `{ prefix: tenant }` would mean all keys when `tenant` is undefined.
 */
export interface KeyRange {
  readonly prefix?: string | undefined;
  /** The range begins at this key. */
  readonly start?: string | undefined;
  /** The range ends before this key. */
  readonly end?: string | undefined;
}

/**
 * @deprecated Use `KeyRange`. This type and the type parameter of the calls on ranges are kept for existing programs.
 */
export type Bounded<Range extends KeyRange> = Range;

export interface RestrictionListener {
  /**
   * Called once if your permissions cover only part of the range, so that keys may be missing from the result. If it
   * throws, the read fails with that error.
   */
  readonly onRestricted?: (() => void) | undefined;
}

export interface MatchOptions extends ReadOptions, RestrictionListener {
  /**
   * Selects the keys that match this pattern as a whole: `*` is any text, `?` one character, `[a-c]` one of these,
   * `[^a-c]` any other, and a backslash takes the next character as it is. Limits, groups and counts apply to the keys
   * that match.
   */
  readonly match?: string | undefined;
  /** Selects the keys whose value contains this text, which has at most 256 bytes. */
  readonly valueContains?: string | undefined;
  /** Whether `match` and `valueContains` take letters in either case. */
  readonly ignoreCase?: boolean | undefined;
}

export interface RangeOptions extends MatchOptions {
  readonly limit?: number | undefined;
  readonly reverse?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  /** Groups keys like folders: those that are equal up to the first delimiter after the prefix become one entry. */
  readonly delimiter?: string | undefined;
  /** A second delimiter, which makes no group of a single key. Older servers ignore it. */
  readonly softDelimiter?: string | undefined;
  /** Cuts longer values to this size. Older servers ignore it. */
  readonly valueBytesMax?: number | undefined;
  /** Gives each item its `author`. */
  readonly authors?: boolean | undefined;
}

export type RangeEntry =
  | ({ readonly type: 'item' } & Item)
  | { readonly type: 'group'; readonly prefix: string; readonly keys: number };

/** One page of a range. */
export interface RangeResult {
  readonly entries: readonly RangeEntry[];
  readonly revision: number;
  /** Whether there are more keys than the limit. */
  readonly more: boolean;
  readonly ageMs: number | undefined;
}

export interface DeleteRangeResult {
  readonly revision: number;
  readonly deleted: number;
}

export interface TouchResult {
  readonly revision: number;
  /** When the key expires, in Unix milliseconds by the clock of the cluster. Undefined if it does not expire. */
  readonly expiresAtMs: number | undefined;
  readonly remainingMs?: number | undefined;
}

export type Operation<Value = Uint8Array> =
  | { readonly type: 'get'; readonly key: string }
  | ({ readonly type: 'set'; readonly key: string; readonly value: Value } & Omit<
      SetOptions<Value>,
      keyof CallOptions
    >)
  | ({ readonly type: 'delete'; readonly key: string } & Omit<
      DeleteOptions<Value>,
      keyof CallOptions
    >)
  | { readonly type: 'deleteRange'; readonly range: KeyRange }
  | { readonly type: 'touch'; readonly key: string; readonly ttlMs: number };

/** Adds to a counter, by default 1. Its result is a `set` with `counter`. */
export interface Increment extends NoteOptions, Pick<RequestOptions, 'requestId'> {
  readonly type: 'increment';
  readonly key: string;
  readonly by?: number | bigint | undefined;
}

/** What `txn` and `batch` take. `Operation` does not grow, because programs switch over its types. */
export type AnyOperation<Value = Uint8Array> = Operation<Value> | Increment;

export interface Compare<Value = Uint8Array> {
  readonly key: string;
  readonly relation: 'equal' | 'notEqual' | 'less' | 'greater';
  readonly target:
    | { readonly type: 'modRevision' | 'createRevision' | 'version'; readonly number: number }
    | { readonly type: 'value'; readonly value: Value };
}

export interface Transaction<Value = Uint8Array, Step = Operation<Value>> {
  readonly compares: readonly Compare<Value>[];
  /**
   * `success` is done when all comparisons are true, else `failure`. These operations have no conditions, request ids
   * or notes.
   */
  readonly success: readonly Step[];
  readonly failure: readonly Step[];
}

/** A transaction that may also increment. */
export type AnyTransaction<Value = Uint8Array> = Transaction<Value, AnyOperation<Value>>;

export type OperationResult =
  | ({ readonly type: 'get' } & ItemRead)
  | ({ readonly type: 'set' } & SetResult)
  | ({ readonly type: 'delete' } & DeleteResult)
  | ({ readonly type: 'deleteRange' } & DeleteRangeResult)
  | ({ readonly type: 'touch' } & TouchResult)
  /** A get of an absent key also fails, with NOT_FOUND. */
  | { readonly type: 'failure'; readonly error: MokvError };

export interface TxnResult {
  readonly succeeded: boolean;
  readonly revision: number;
  readonly results: readonly OperationResult[];
}

/**
 * A watch is out of touch while it finds no server that is current. It waits then, and misses nothing. One that moves
 * to another server at once calls neither of these.
 */
export interface ContactListeners {
  readonly onOutOfTouch?: ((reason: MokvError) => void) | undefined;
  /** Called after `onOutOfTouch`, when a server was found. The changes of the meantime follow. */
  readonly onInTouch?: (() => void) | undefined;
}

export interface WatchOptions extends ContactListeners {
  /** The first revision whose changes are wanted; by default the next one. */
  readonly fromRevision?: number | undefined;
  /** Whether the present items come before the changes. */
  readonly initial?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  /** Whether each event has the item that it replaced. */
  readonly previous?: boolean | undefined;
  readonly progressIntervalMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** All changes of one revision come in one message. The initial items come in several. */
export type WatchMessage =
  | { readonly type: 'created'; readonly revision: number }
  | { readonly type: 'initial'; readonly revision: number; readonly items: readonly Item[] }
  | { readonly type: 'initialEnd'; readonly revision: number }
  | { readonly type: 'changes'; readonly revision: number; readonly events: readonly WatchEvent[] }
  | { readonly type: 'progress'; readonly revision: number };

export type WatchEvent =
  | { readonly type: 'set'; readonly item: Item; readonly previous: Item | undefined }
  | {
      readonly type: 'delete';
      readonly key: string;
      /** The bytes of a key that is not UTF-8. */
      readonly rawKey?: Uint8Array;
      readonly revision: number;
      readonly previous: Item | undefined;
      /** Whether it was deleted because its time to live or its lease had ended. */
      readonly expired: boolean;
      /** After a revoked lease, its user is the one who revoked it. */
      readonly author?: Author;
    };

/** The limits of time are for the calls before the first message. */
export interface HistoryOptions extends CallOptions, ContactListeners, RestrictionListener {
  /** The first revision whose changes are wanted; by default 1. */
  readonly fromRevision?: number | undefined;
  /** Whether each event has the item that it replaced, if that is known. */
  readonly previous?: boolean | undefined;
}

/** The most recently deleted keys that retained no versions because they had a lease. */
export interface LeasedSpans {
  readonly spans: readonly {
    readonly key: string;
    readonly createRevision: number;
    readonly deleteRevision: number;
  }[];
  /** No key that existed at this revision or a later one is missing. */
  readonly completeFrom: number;
}

/** `start` comes first, and says where the history is cut short. */
export type HistoryMessage =
  | {
      readonly type: 'start';
      /** The changes end at this revision of the store. */
      readonly revision: number;
      /** From this revision on no change is missing, but for those of `cutKeys` and older ones of leased keys. */
      readonly completeFrom: number;
      /** The keys that had more versions than are kept. */
      readonly cutKeys: readonly string[];
      /** Present if the changes begin with retained versions, from cluster version 10 on. */
      readonly leased?: LeasedSpans;
    }
  | Extract<WatchMessage, { type: 'changes' }>;

export interface LeaseInfo {
  readonly id: number;
  readonly owner: string;
  readonly ttlMs: number;
  readonly expiresAtMs: number;
  /** What was left of `ttlMs` when the server answered. `leases` always gives it. */
  readonly remainingMs?: number | undefined;
  readonly keysCount: number;
  readonly keys: readonly string[];
}

export interface GrantedLease {
  readonly id: number;
  readonly ttlMs: number;
  readonly revision: number;
}

export interface ImportedItem<Value = Uint8Array> {
  readonly key: string;
  readonly value: Value;
  readonly ttlMs?: number | undefined;
}

export interface ImportOptions extends NoteOptions {
  /** Skips keys that exist. */
  readonly ifAbsent?: boolean | undefined;
  /** Counts what would be written, and writes nothing. */
  readonly dryRun?: boolean | undefined;
  /** Called with the number of items that were sent so far. The result has how many were written. */
  readonly onProgress?: ((progress: { readonly sent: number }) => void) | undefined;
}

export interface ImportResult {
  readonly written: number;
  /** How many keys `ifAbsent` has skipped. */
  readonly skipped: number;
  readonly revision: number;
}

/** The outcome of a write. `known` is false when it was not applied, or so long ago that the cluster forgot it. */
export type Outcome =
  | {
      readonly known: true;
      /**
       * `OperationResult` does not grow, because programs switch over its types. So a transaction or a lease grant is a
       * `set` with its revision, and a lease revocation a `deleteRange`. A transaction that ran its `failure` list is a
       * `failure` with CONDITION_FAILED.
       */
      readonly result: OperationResult;
      /** Only for a transaction that ran one of its lists. */
      readonly txn?: Pick<TxnResult, 'succeeded' | 'revision'>;
      /** Only for a lease grant, from servers since 0.4.0. */
      readonly lease?: Pick<LeaseInfo, 'id' | 'ttlMs'>;
    }
  | { readonly known: false };

/** What the cluster remembers of one client's request ids. */
export interface SessionInfo {
  readonly user: string;
  /** The name of the client in its request ids. */
  readonly client: string;
  readonly lastSequence: number;
  /** How many answers are remembered. */
  readonly answers: number;
  /** The time since its last write, up to a second too long. */
  readonly idleMs: number;
}

export interface SessionsResult {
  /** The clients that wrote last come first. */
  readonly sessions: readonly SessionInfo[];
  /** How many sessions the caller may see, whatever the limit. */
  readonly total: number;
}

/** The calls that views use. */
export interface KeyCalls {
  readonly state: ClientState;
  find(key: string, options?: ReadOptions): Promise<ItemRead | undefined>;
  set(key: string, value: Bytes, options?: SetOptions<Bytes>): Promise<SetResult>;
  delete(key: string, options?: DeleteOptions<Bytes>): Promise<DeleteResult>;
  touch(key: string, ttlMs: number, options?: CallOptions & NoteOptions): Promise<TouchResult>;
  rangeAll(range: KeyRange, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  watch(range: KeyRange, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
}

/** With `at` the call goes to that node and to no other. */
export interface NodeCallOptions extends CallOptions {
  readonly at?: HostPort | undefined;
}

/** An entry of `list`. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  /** For a stale read: how many milliseconds ago its server last heard from a leader. */
  readonly ageMs: number | undefined;
}

export interface ServerInfo {
  readonly id: string;
  readonly address: string;
  readonly isLeader: boolean;
}
