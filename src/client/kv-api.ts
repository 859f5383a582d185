import type { MokvError } from '../shared/errors.ts';
import type { ValueType } from '../shared/keys/value-type.ts';
import type { HostPort } from '../shared/net/host-port.ts';
import type { ClientState } from './routing/client-state.ts';

/**
 * Argument and result types for the client library. A revision is a store-wide counter that increases with every
 * change.
 */

/** A value to write. Strings are stored as UTF-8. Reads always return bytes. */
export type Bytes = string | Uint8Array;

/** Timeout and cancellation options for a call. */
export interface CallOptions {
  /** The timeout in milliseconds. Defaults to 5 s, or 30 s for streams. Excludes the time in a listing's loop body. */
  readonly timeoutMs?: number | undefined;
  /**
   * An absolute deadline in Unix milliseconds. If `timeoutMs` is also set, the earlier one applies. Setting the clock
   * during the call does not change the time that remains.
   */
  readonly deadline?: number | undefined;
  /** @internal The deadline as a `performance.now()` time. `validateOptions` replaces `deadline` with it. */
  readonly perfDeadline?: number | undefined;
  /** Idle timeout: how many milliseconds a long call may go without progress. Any deadline still applies. */
  readonly patienceMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A linearizable read sees every write acknowledged before it started. A stale read may miss recent writes. */
export type Consistency = 'linearizable' | 'stale';

export interface ReadOptions extends CallOptions {
  readonly consistency?: Consistency | undefined;
  /** For stale reads, the maximum acceptable server lag in milliseconds. */
  readonly maxLagMs?: number | undefined;
  /** Reads the store as of this revision. Rejects with COMPACTED if the revision is no longer in the history. */
  readonly revision?: number | undefined;
  /**
   * If `revision` has been compacted, reads from the versions kept by retention rules instead. Versions of leased keys
   * are not retained.
   */
  readonly kept?: boolean | undefined;
}

/** Who made a change, and when. */
export interface Author {
  /** The user who made the change, or empty for an expiration. */
  readonly user: string;
  /** The time of the change in Unix milliseconds, according to the leader's clock. */
  readonly timeMs: number;
  /** The note attached to the write, or empty if there was none. */
  readonly note: string;
  /** The changeset ID. Changes with the same user and changeset ID are treated as one logical change. */
  readonly changeset?: string;
}

export interface Item {
  readonly key: string;
  /**
   * The raw bytes of a key that is not valid UTF-8, which the etcd API allows. In that case `key` contains U+FFFD and
   * cannot be used in calls.
   */
  readonly rawKey?: Uint8Array;
  readonly value: Uint8Array;
  /** Recorded by `mokv apply` if the value alone would be misread. A write without it removes it. */
  readonly valueType?: ValueType;
  /** The full size of the value. Only set if `valueBytesMax` truncated it. */
  readonly valueBytes?: number;
  readonly createRevision: number;
  /** The revision at which the key was last modified. */
  readonly modRevision: number;
  /** Starts at 1 when the key is created and increases by 1 with each change. */
  readonly version: number;
  /**
   * The expiration time in Unix milliseconds, according to the cluster's clock (which may differ from yours). Undefined
   * if the key does not expire.
   */
  readonly expiresAtMs: number | undefined;
  /** The remaining TTL at the time of the response, or undefined if the key does not expire. */
  readonly remainingMs?: number | undefined;
  /** The ID of the lease that the key is attached to, or 0 if there is none. */
  readonly leaseId: number;
  /**
   * The author of the last change. Range reads include it only with `authors`. Not available for keys written before
   * cluster version 7 or copied from etcd.
   */
  readonly author?: Author;
}

export interface ItemRead extends Item {
  /** The store's revision at the time of the read. */
  readonly revision: number;
  /** For stale reads, the milliseconds since the server's last contact with a leader. */
  readonly ageMs: number | undefined;
}

/** A precondition for a write. If it does not hold, the write fails with CONDITION_FAILED and changes nothing. */
export type Condition<Value = Uint8Array> =
  | { readonly type: 'absent' }
  | { readonly type: 'exists' }
  | { readonly type: 'revision'; readonly revision: number }
  | { readonly type: 'value'; readonly value: Value };

/** An idempotency key: a write retried with the same ID is applied only once. By default, each write gets a new ID. */
export interface RequestId {
  readonly client: string;
  readonly sequence: number;
}

export interface NoteOptions {
  /** The reason for the change, up to 256 bytes. */
  readonly note?: string | undefined;
  /** An ID from `newChangeset`. `mokv revert` undoes all writes in a changeset together. */
  readonly changeset?: string | undefined;
}

export interface RequestOptions extends CallOptions {
  readonly requestId?: RequestId | undefined;
}

export interface WriteOptions<Value = Uint8Array> extends RequestOptions, NoteOptions {
  readonly condition?: Condition<Value> | undefined;
}

export interface SetOptions<Value = Uint8Array> extends WriteOptions<Value> {
  /** Expires the key after this many milliseconds. */
  readonly ttlMs?: number | undefined;
  /** See `Item`. Ignored before cluster version 15. */
  readonly valueType?: ValueType | undefined;
  /** Preserves an existing key's TTL and lease. */
  readonly keepTtl?: boolean | undefined;
  /** Attaches the key to this lease, so that they expire together. */
  readonly leaseId?: number | undefined;
  readonly returnPrevious?: boolean | undefined;
  /**
   * Rejects with CONDITION_FAILED unless the key is missing or empty. In a transaction, this fails the whole
   * transaction. Cannot be combined with `condition`.
   */
  readonly ifEmpty?: boolean | undefined;
}

export interface SetResult {
  readonly revision: number;
  readonly created: boolean;
  readonly previous: Item | undefined;
  /** The counter's new value. Only set for increments. */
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
 * Selects the keys that satisfy all specified fields. `{}` selects all keys. Reads ignore undefined fields, but deletes
 * reject them, because `{ prefix: tenant }` would delete every key if `tenant` were undefined.
 */
export interface KeyRange {
  readonly prefix?: string | undefined;
  /** The start of the range (inclusive). */
  readonly start?: string | undefined;
  /** The end of the range (exclusive). */
  readonly end?: string | undefined;
}

export interface RestrictionListener {
  /**
   * Called once if your permissions cover only part of the range, meaning that the result may be incomplete. If the
   * callback throws, the read fails with that error.
   */
  readonly onRestricted?: (() => void) | undefined;
}

export interface MatchOptions extends ReadOptions, RestrictionListener {
  /**
   * A glob pattern that must match the whole key. `*` matches any text, `?` any single character, `[a-c]` a character
   * in the set, and `[^a-c]` a character not in the set. A backslash escapes the next character. Limits, groups and
   * counts apply after filtering.
   */
  readonly match?: string | undefined;
  /** Selects keys whose value contains this substring (up to 256 bytes). */
  readonly valueContains?: string | undefined;
  /** Makes `match` and `valueContains` case-insensitive. */
  readonly ignoreCase?: boolean | undefined;
}

export interface RangeOptions extends MatchOptions {
  readonly limit?: number | undefined;
  readonly reverse?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  /**
   * Groups keys like folders: keys that are identical up to the first delimiter after the prefix are collapsed into one
   * entry.
   */
  readonly delimiter?: string | undefined;
  /** A secondary delimiter. Like `delimiter`, but keys are only collapsed if at least two would be in the group. */
  readonly softDelimiter?: string | undefined;
  /** Includes `bytes` in each group, except from a 0.6.0 node. */
  readonly sizes?: boolean | undefined;
  /** Like `sizes`, and also includes `retainedBytes`. A folder with only retained versions is a group of 0 keys. */
  readonly retainedSizes?: boolean | undefined;
  /** Truncates values to this many bytes. */
  readonly valueBytesMax?: number | undefined;
  /** Includes `author` in each item. */
  readonly authors?: boolean | undefined;
  /** @internal A create revision. The node may return only the two keys that were created last up to it. */
  readonly predecessorOf?: number | undefined;
}

export type RangeEntry =
  | ({ readonly type: 'item' } & Item)
  | {
      readonly type: 'group';
      readonly prefix: string;
      readonly keys: number;
      /** With `sizes`: the size of the keys and their values. */
      readonly bytes?: number;
      /** With `retainedSizes`: the size of the versions that are retained now, also of deleted keys. */
      readonly retainedBytes?: number;
    };

/** One page of a range. */
export interface RangeResult {
  readonly entries: readonly RangeEntry[];
  readonly revision: number;
  /** Whether more keys remain beyond the limit. */
  readonly more: boolean;
  readonly ageMs: number | undefined;
}

export interface DeleteRangeResult {
  readonly revision: number;
  readonly deleted: number;
}

export interface TouchResult {
  readonly revision: number;
  /**
   * The expiration time in Unix milliseconds, according to the cluster's clock. Undefined if the key does not expire.
   */
  readonly expiresAtMs: number | undefined;
  readonly remainingMs?: number | undefined;
}

export interface NamedKey {
  readonly key: string;
  /** Replaces `key`, for an item whose key is not valid UTF-8. */
  readonly rawKey?: Uint8Array | undefined;
}

export type Operation<Value = Uint8Array> =
  | { readonly type: 'get'; readonly key: string }
  | ({ readonly type: 'set'; readonly value: Value } & NamedKey &
      Omit<SetOptions<Value>, keyof CallOptions>)
  | ({ readonly type: 'delete' } & NamedKey & Omit<DeleteOptions<Value>, keyof CallOptions>)
  | { readonly type: 'deleteRange'; readonly range: KeyRange }
  | { readonly type: 'touch'; readonly key: string; readonly ttlMs: number };

/** Adds `by` (default 1) to a counter. The result has type `set` and includes `counter`. */
export interface Increment extends NoteOptions, Pick<RequestOptions, 'requestId'> {
  readonly type: 'increment';
  readonly key: string;
  readonly by?: number | bigint | undefined;
}

/**
 * Any operation accepted by `txn` and `batch`. Separate from `Operation`, so that exhaustive switches over that type
 * keep compiling.
 */
export type AnyOperation<Value = Uint8Array> = Operation<Value> | Increment;

export interface Compare<Value = Uint8Array> extends NamedKey {
  readonly relation: 'equal' | 'notEqual' | 'less' | 'greater';
  readonly target:
    | { readonly type: 'modRevision' | 'createRevision' | 'version'; readonly number: number }
    | { readonly type: 'value'; readonly value: Value };
}

export interface Transaction<Value = Uint8Array, Step = Operation<Value>> {
  readonly compares: readonly Compare<Value>[];
  /**
   * `success` runs if all comparisons are true, and `failure` runs otherwise. Operations in these lists cannot have
   * their own conditions, request IDs or notes.
   */
  readonly success: readonly Step[];
  readonly failure: readonly Step[];
}

/** A transaction that can also contain increments. */
export type AnyTransaction<Value = Uint8Array> = Transaction<Value, AnyOperation<Value>>;

export type OperationResult =
  | ({ readonly type: 'get' } & ItemRead)
  | ({ readonly type: 'set' } & SetResult)
  | ({ readonly type: 'delete' } & DeleteResult)
  | ({ readonly type: 'deleteRange' } & DeleteRangeResult)
  | ({ readonly type: 'touch' } & TouchResult)
  /** A failed operation. This includes a get of a missing key (NOT_FOUND). */
  | { readonly type: 'failure'; readonly error: MokvError };

export interface TxnResult {
  readonly succeeded: boolean;
  readonly revision: number;
  readonly results: readonly OperationResult[];
}

/**
 * Callbacks for a watch's connection state. `onOutOfTouch` is called when no up-to-date server is reachable. The watch
 * keeps retrying and does not miss changes. A quick failover calls neither callback. These are callbacks rather than a
 * new event type, which would break exhaustive `switch` statements.
 */
export interface ContactListeners {
  readonly onOutOfTouch?: ((reason: MokvError) => void) | undefined;
  /** Called when the watch reconnects after `onOutOfTouch`. Changes made in the meantime are delivered next. */
  readonly onInTouch?: (() => void) | undefined;
}

export interface WatchOptions extends ContactListeners {
  /** The revision to start watching from (inclusive). Defaults to the next revision. */
  readonly fromRevision?: number | undefined;
  /** Delivers the existing items before any changes. */
  readonly initial?: boolean | undefined;
  readonly keysOnly?: boolean | undefined;
  /** Includes the previous item in each event. */
  readonly previous?: boolean | undefined;
  readonly progressIntervalMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** A message from a watch. All changes in a revision arrive in one message. Initial items may span several messages. */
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
      /** The raw bytes of a key that is not valid UTF-8. */
      readonly rawKey?: Uint8Array;
      readonly revision: number;
      readonly previous: Item | undefined;
      /** Whether the key was deleted because its TTL or lease expired. */
      readonly expired: boolean;
      /** The author of the deletion. For a revoked lease, this is the user who revoked it. */
      readonly author?: Author;
    };

/** Options for `history`. Timeouts apply only until the first message is yielded. */
export interface HistoryOptions extends CallOptions, ContactListeners, RestrictionListener {
  /** The revision to start from (inclusive). Defaults to 1. */
  readonly fromRevision?: number | undefined;
  /** Includes the previous item in each event, if available. */
  readonly previous?: boolean | undefined;
  /** @internal Omits the values of recent changes. */
  readonly keysOnly?: boolean | undefined;
}

/**
 * The revision ranges during which recently deleted leased keys existed. Reported separately because versions of leased
 * keys are not retained.
 */
export interface LeasedSpans {
  readonly spans: readonly {
    readonly key: string;
    readonly createRevision: number;
    readonly deleteRevision: number;
  }[];
  /** `spans` includes every deleted leased key that existed at or after this revision. Older keys may be missing. */
  readonly completeFrom: number;
}

/** A message from `history`. The first is always `start`, which describes any gaps in the history. */
export type HistoryMessage =
  | {
      readonly type: 'start';
      /** The store revision at which the history ends. */
      readonly revision: number;
      /**
       * The revision from which the history is complete. Changes may still be missing for the keys in `cutKeys`, and
       * for leased keys, whose older versions are not retained.
       */
      readonly completeFrom: number;
      /** Keys whose history is truncated because they had more versions than their retention rule allows. */
      readonly cutKeys: readonly string[];
      /**
       * The revision ranges during which recently deleted leased keys existed. Only set if the oldest changes were read
       * from retained versions, which exclude leased keys. Requires cluster version 10 or later.
       */
      readonly leased?: LeasedSpans;
    }
  | Extract<WatchMessage, { type: 'changes' }>;

export interface LeaseInfo {
  readonly id: number;
  readonly owner: string;
  readonly ttlMs: number;
  readonly expiresAtMs: number;
  /** The remaining TTL at the time of the response. Always set by `leases`. */
  readonly remainingMs?: number | undefined;
  readonly keysCount: number;
  readonly keys: readonly string[];
  /** The connection that last granted or renewed the lease. Only for admins, and only if the leader knows it. */
  readonly holder?: { readonly address: string; readonly program: string } | undefined;
}

export interface GrantedLease {
  readonly id: number;
  readonly ttlMs: number;
  readonly revision: number;
}

export interface ImportedItem<Value = Uint8Array> {
  readonly key: string;
  readonly value: Value;
  readonly valueType?: ValueType | undefined;
  readonly ttlMs?: number | undefined;
}

export interface ImportOptions extends NoteOptions {
  /** Skips keys that already exist. */
  readonly ifAbsent?: boolean | undefined;
  /** Counts the keys that would be written, without writing them. */
  readonly dryRun?: boolean | undefined;
  /** Called with the number of items sent so far. The result reports how many were written. */
  readonly onProgress?: ((progress: { readonly sent: number }) => void) | undefined;
}

export interface ImportResult {
  readonly written: number;
  /** The number of keys skipped because of `ifAbsent`. */
  readonly skipped: number;
  readonly revision: number;
}

/**
 * The outcome of a write. `known` is false if the write was not applied, or if the cluster has since discarded its
 * outcome.
 */
export type Outcome =
  | {
      readonly known: true;
      /**
       * The write's result. A transaction or lease grant is reported as a `set` with its revision, and a lease
       * revocation as a `deleteRange`. A transaction whose comparisons failed is reported as a `failure` with
       * CONDITION_FAILED.
       */
      readonly result: OperationResult;
      /** Set only for a transaction that ran its `success` or `failure` list. */
      readonly txn?: Pick<TxnResult, 'succeeded' | 'revision'>;
      /** Set only for a lease grant. */
      readonly lease?: Pick<LeaseInfo, 'id' | 'ttlMs'>;
    }
  | { readonly known: false };

/** The deduplication state that the cluster keeps for one client's request IDs. */
export interface SessionInfo {
  readonly user: string;
  /** The client name used in request IDs. */
  readonly client: string;
  readonly lastSequence: number;
  /** The number of stored write outcomes. */
  readonly answers: number;
  /** The time since the client's last write. May be overstated by up to a second. */
  readonly idleMs: number;
}

export interface SessionsResult {
  /** Sorted by last write, most recent first. */
  readonly sessions: readonly SessionInfo[];
  /** The total number of sessions visible to the caller, regardless of the limit. */
  readonly total: number;
}

/** The timeout covers the first write. `onOutOfTouch` means that the key may be gone, and `onInTouch` that it is back. */
export interface RegisterOptions extends CallOptions, ContactListeners {
  /** How long the key remains if the process crashes. Defaults to 10 s. */
  readonly ttlMs?: number | undefined;
  /** Closes the registration. */
  readonly signal?: AbortSignal | undefined;
}

export interface Registration extends AsyncDisposable {
  readonly key: string;
  /** False between `onOutOfTouch` and `onInTouch`, and after closing. */
  readonly isRegistered: boolean;
  /** Removes the key. If the cluster is unreachable, resolves after 2 s and leaves the key to expire. */
  close(): Promise<void>;
}

/** The subset of client methods that `KvView` depends on. */
export interface KeyCalls {
  readonly state: ClientState;
  find(key: string, options?: ReadOptions): Promise<ItemRead | undefined>;
  set(key: string, value: Bytes, options?: SetOptions<Bytes>): Promise<SetResult>;
  delete(key: string, options?: DeleteOptions<Bytes>): Promise<DeleteResult>;
  touch(key: string, ttlMs: number, options?: CallOptions & NoteOptions): Promise<TouchResult>;
  rangeAll(range: KeyRange, options?: RangeOptions): AsyncGenerator<RangeEntry, void, void>;
  watch(range: KeyRange, options?: WatchOptions): AsyncGenerator<WatchMessage, void, void>;
}

/** Options for admin calls. `at` sends the call to a specific node, with no failover. */
export interface NodeCallOptions extends CallOptions {
  readonly at?: HostPort | undefined;
}

/** An entry yielded by `list`. */
export interface KeyValue {
  readonly key: string;
  readonly value: Uint8Array;
  /** For stale reads, the milliseconds since the server's last contact with a leader. */
  readonly ageMs: number | undefined;
}

export interface ServerInfo {
  readonly id: string;
  readonly address: string;
  readonly isLeader: boolean;
}
