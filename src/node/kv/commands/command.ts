import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { KeyRange } from '../key-range.ts';
import type { Lease, LeaseRef } from '../leases.ts';
import type { RuleSetting } from '../retention/retained-record.ts';
import type { AuthorFields, Stamp } from '../stamp.ts';
import type { StateLimits } from '../state-limits.ts';
import type { RestoredSubjects, SubjectChange } from '../subjects.ts';
import type { ItemRange } from '../tree/item-range.ts';
import type { Item } from '../tree/items.ts';
import type { TrustChange } from '../trust.ts';
import type { Compare, Condition } from './condition.ts';

/** A change requested by a client or the leader, already validated against shared/keys/size-limits.ts. */
export type Command = Change<Uint8Array> & AuthorFields & { readonly request?: RequestKey };

/** A command decoded from the log, or the reason it is invalid. */
export type LoggedCommand =
  | (Change<Buffer> & AuthorFields & { readonly request?: LoggedRequest })
  | Extract<FailedOutcome, { type: 'rejected' }>;

export type LoggedOf<Type extends LoggedCommand['type']> = Extract<LoggedCommand, { type: Type }>;

/**
 * Identifies the client request behind a command. The state machine applies each request once and returns the original
 * response to retries (RIFL, Lee et al. 2015).
 */
export interface RequestKey {
  /** The user name and the client-chosen ID, joined into one byte string. */
  readonly client: ByteString;
  /** The request's per-client sequence number, starting at 1. */
  readonly sequence: number;
  /**
   * The lowest sequence number for which the client still awaits a response. Cached responses to earlier requests can
   * be evicted.
   */
  readonly firstOpen: number;
}

export interface LoggedRequest extends RequestKey {
  /**
   * Hash of the encoded command (running-hash.ts), used to detect a request ID that is reused for a different command.
   * The request ID, author and value types are not hashed, so a retry has the same hash even if the leader now runs a
   * different release.
   */
  readonly commandHash: number;
}

/**
 * The operation that a command performs. `Value` is the type of the values that it writes: raw bytes in a new command,
 * or slices of the log entry in a decoded command. The store copies the slices.
 */
type Change<Value> =
  | Write<Value>
  | Transaction<Value>
  /** If no ID is given, the lease gets the next free one. */
  | ({
      readonly type: 'grantLease';
      readonly ttlMs: number;
      readonly owner: ByteString;
    } & LeaseRef)
  | { readonly type: 'keepLease'; readonly leaseId: number }
  | { readonly type: 'revokeLease'; readonly leaseId: number }
  /** Deletes up to `keysMax` keys that have expired as of the batch's timestamp. Proposed only by the leader. */
  | { readonly type: 'expire'; readonly keysMax: number }
  /** Discards the history before this revision. */
  | { readonly type: 'compact'; readonly revision: number }
  /** Advances a store from revision 0 to 1, the revision of an empty etcd store. */
  | { readonly type: 'firstRevision' }
  /** Stands in for a write that the leader has refused. `of` is that write, and is logged only as its hash. */
  | { readonly type: 'refuse'; readonly of?: Command }
  | { readonly type: 'setLimits'; readonly limits: StateLimits }
  | ({ readonly type: 'setRetention' } & RuleSetting)
  | ({ readonly type: 'setSubject' } & SubjectChange)
  /** Erases all previous values in a range. */
  | ({ readonly type: 'purge' } & KeyRange)
  | {
      readonly type: 'stageRestore';
      readonly restoreId: ByteString;
      readonly keys: readonly StagedKey<Value>[];
      /** Keys to restore in addition to `keys`, already in the store's in-memory encoding (staged-records.ts). */
      readonly records?: Uint8Array;
      readonly leases?: readonly StagedLease[];
      /** Retention rules and retained versions, encoded as in retention/retained-record.ts. */
      readonly kept?: readonly Uint8Array[];
    }
  | {
      readonly type: 'finishRestore';
      readonly restoreId: ByteString;
      readonly keys: number;
      readonly leases?: number;
      readonly kept?: number;
      /**
       * After the restore, the store revision will exceed this value. New lease IDs will likewise exceed `lastLeaseId`.
       */
      readonly revision: number;
      readonly lastLeaseId?: number;
      /** If omitted, the cluster keeps its current users and roles. */
      readonly subjects?: RestoredSubjects;
      readonly trust?: TrustChange;
    };

/**
 * A write to one or more keys. Inside a transaction, only a set may have a `condition`, which must be `empty` (the key
 * is missing or has an empty value).
 */
export type Write<Value = Uint8Array> =
  SetWrite<Value> | DeleteWrite | DeleteRangeWrite | TouchWrite;

export interface SetWrite<Value = Uint8Array> extends LeaseRef {
  readonly type: 'set';
  readonly key: ByteString;
  readonly value: Value;
  /** A number from `typeNumberOf`. Ignored before cluster version 15. */
  readonly valueType?: number;
  readonly condition?: Condition;
  /** If omitted, the key does not expire. */
  readonly ttlMs?: number;
  readonly keepTtl?: boolean;
  readonly keepValue?: boolean;
  /** The amount to add to the key's numeric value. Used instead of `value`. */
  readonly increment?: bigint;
  /** If the key does not exist, reject the write and any enclosing transaction. */
  readonly mustExist?: boolean;
  readonly returnPrevious?: boolean;
}

/** A set whose options are being added. Assigning them is several times faster than spreading. */
export type SetDraft<Value = Uint8Array> = {
  -readonly [Name in keyof SetWrite]: SetWrite<Value>[Name];
};

export interface DeleteWrite {
  readonly type: 'delete';
  readonly key: ByteString;
  readonly condition?: Condition;
  readonly returnPrevious?: boolean;
}

export interface DeleteRangeWrite extends KeyRange {
  readonly type: 'deleteRange';
  readonly returnPrevious?: boolean;
}

/** Updates a key's expiry time and revision. */
export interface TouchWrite {
  readonly type: 'touch';
  readonly key: ByteString;
  readonly condition?: Condition;
  /** 0 removes the expiry and detaches the key from its lease. */
  readonly ttlMs: number;
}

/** Runs `success` if all comparisons hold, and `failure` otherwise. */
export interface Transaction<Value = Uint8Array> {
  readonly type: 'txn';
  readonly compares: readonly Compare[];
  readonly success: readonly TransactionOperation<Value>[];
  readonly failure: readonly TransactionOperation<Value>[];
}

export type TransactionOperation<Value = Uint8Array> =
  | Write<Value>
  | { readonly type: 'get'; readonly key: ByteString }
  | RangeRead
  | Transaction<Value>;

export interface RangeRead extends KeyRange {
  readonly type: 'range';
  /** 0 means the current revision. */
  readonly revision: number;
}

/** A read-only transaction, which can bypass the log. */
export interface Query extends Transaction<never> {
  readonly success: readonly (RangeRead | Query)[];
  readonly failure: readonly (RangeRead | Query)[];
}

export interface StagedKey<Value = Uint8Array> extends LeaseRef {
  readonly key: ByteString;
  readonly value: Value;
  /** Unix milliseconds, or 0 if the key never expires. */
  readonly expiresAtMs: number;
  /** If `createRevision` and `version` are omitted, the key is restored as newly created. */
  readonly createRevision?: number;
  readonly version?: number;
  readonly stamp?: Stamp | undefined;
}

export interface StagedLease extends Pick<Lease, 'id' | 'alias' | 'ttlMs'> {
  /** The lease's remaining TTL. The countdown starts when the restore finishes. */
  readonly leftMs: number;
}

/** The result of applying a command. `revision` is the store revision after the command. */
export type CommandOutcome = WriteOutcome | TransactionOutcome | OtherOutcome | FailedOutcome;

export type WriteOutcome =
  | {
      readonly type: 'set';
      readonly revision: number;
      readonly created: boolean;
      /** The value after an increment. */
      readonly counter?: string;
      /** The previous item, when the command requested it. */
      readonly previous?: Item;
    }
  | {
      readonly type: 'delete';
      readonly revision: number;
      readonly existed: boolean;
      readonly previous?: Item;
    }
  | {
      readonly type: 'deleteRange';
      readonly revision: number;
      readonly deleted: number;
      readonly previous?: ItemRange;
    }
  | { readonly type: 'touch'; readonly revision: number; readonly expiresAtMs: number };

export interface TransactionOutcome {
  readonly type: 'txn';
  readonly revision: number;
  readonly succeeded: boolean;
  readonly results: readonly TransactionResult[];
}

/** The result of one transaction operation. notFound occurs only when touching a missing key. */
export type TransactionResult =
  | WriteOutcome
  | { readonly type: 'get'; readonly item: Item | undefined }
  /** A range read result. Entries are read lazily, so only the node that responds to the client pays for the scan. */
  | {
      readonly type: 'range';
      readonly revision: number;
      entries(): ItemRange;
    }
  | TransactionOutcome
  | { readonly type: 'notFound'; readonly what: 'key' | 'lease' };

type OtherOutcome =
  | {
      readonly type: 'lease';
      readonly revision: number;
      readonly leaseId: number;
      readonly ttlMs: number;
    }
  | { readonly type: 'revoked'; readonly revision: number; readonly deleted: number }
  | { readonly type: 'expired'; readonly revision: number; readonly deleted: number }
  | { readonly type: 'done'; readonly revision: number }
  | {
      readonly type: 'forgotten';
      readonly revision: number;
      readonly freedBytes: number;
      /** The revision up to which the history was compacted, or 0 if it was not. */
      readonly compactedRevision: number;
    }
  | { readonly type: 'staged'; readonly keys: number }
  | { readonly type: 'restored'; readonly revision: number; readonly keys: number };

/** Outcomes of a command that failed without changing anything. */
export type FailedOutcome =
  /**
   * The command is malformed, unsupported or invalid. Reasons returned while executing a command (store.ts,
   * transaction.ts, staged-restore.ts, retention/retention.ts) can be stored in client sessions and snapshots. They are
   * replicated state and must stay byte-identical across versions, so do not reword them.
   */
  | { readonly type: 'rejected'; readonly reason: string }
  | {
      readonly type: 'conditionFailed';
      readonly revision: number;
      readonly current: Item | undefined;
    }
  | { readonly type: 'notFound'; readonly what: 'key' | 'lease' }
  /** The key's value is not a 64-bit integer, or the sum overflows. */
  | { readonly type: 'noCounter'; readonly key: ByteString; readonly overflows: boolean }
  | { readonly type: 'leaseExists' }
  /** The leader refused the first attempt of this request (write-check.ts). */
  | { readonly type: 'refused' }
  | { readonly type: 'noRevision'; readonly why: 'compacted' | 'future' }
  /** The request ID was already used for a different command. */
  | { readonly type: 'requestReused' }
  /** The request was applied before a restore, which may have undone its effect. */
  | { readonly type: 'requestBeforeRestore' }
  /** The request is so old that its cached response has been evicted. */
  | { readonly type: 'requestForgotten' };
