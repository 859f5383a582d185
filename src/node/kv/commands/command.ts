import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { StoredBytes } from '../../../shared/keys/stored-bytes.ts';
import type { KeyRange } from '../key-range.ts';
import type { Lease, LeaseName } from '../leases.ts';
import type { RuleSetting } from '../retention/kept-record.ts';
import type { Signature, Stamp } from '../stamp.ts';
import type { StateLimits } from '../state-limits.ts';
import type { RestoredSubjects, SubjectChange } from '../subjects.ts';
import type { ItemRange } from '../tree/item-range.ts';
import type { Item } from '../tree/items.ts';
import type { Compare, Condition } from './condition.ts';

/** A change that a client or the leader asks for, already checked against shared/keys/size-limits.ts. */
export type Command = Change<Uint8Array> & Signature & { readonly request?: RequestKey };

/** A command that was read from the log, or why it is none. */
export type LoggedCommand =
  | (Change<StoredBytes> & Signature & { readonly request?: LoggedRequest })
  | Extract<Refused, { type: 'rejected' }>;

export type LoggedOf<Type extends LoggedCommand['type']> = Extract<LoggedCommand, { type: Type }>;

/**
 * Which request of which client a command answers: the state machine applies it once, and repeats its first
 * answer when it comes again (RIFL, Lee et al. 2015).
 */
export interface RequestKey {
  /** The user and the client's own name for itself, as one byte string. */
  readonly client: ByteString;
  /** From 1. */
  readonly sequence: number;
  /** The client has the answers to all requests below it, so they may be forgotten. */
  readonly firstOpen: number;
}

export interface LoggedRequest extends RequestKey {
  /**
   * Hash of the command's bytes in the log without those of its request key (running-hash.ts). It reveals another
   * command under the same key.
   */
  readonly commandHash: number;
}

/** `Value` is bytes on the way into the log, and a part of the entry, which the store copies, on the way out. */
type Change<Value> =
  | Write<Value>
  | Transaction<Value>
  /** Without an id the lease gets the next free one. */
  | ({
      readonly type: 'grantLease';
      readonly ttlMs: number;
      readonly owner: ByteString;
    } & LeaseName)
  | { readonly type: 'keepLease'; readonly leaseId: number }
  | { readonly type: 'revokeLease'; readonly leaseId: number }
  /** Deletes at most so many keys whose time is over at the time of the batch; only the leader proposes it. */
  | { readonly type: 'expire'; readonly keysMax: number }
  /** Forgets the history before this revision. */
  | { readonly type: 'compact'; readonly revision: number }
  /** Takes a store from revision 0 to 1, at which an empty etcd is. */
  | { readonly type: 'firstRevision' }
  | { readonly type: 'setLimits'; readonly limits: StateLimits }
  | ({ readonly type: 'setRetention' } & RuleSetting)
  | ({ readonly type: 'setSubject' } & SubjectChange)
  /** Forgets every earlier value of a range. */
  | ({ readonly type: 'purge' } & KeyRange)
  | {
      readonly type: 'stageRestore';
      readonly restoreId: ByteString;
      readonly keys: readonly StagedKey<Value>[];
      /** More keys, in the form of staged-records.ts. */
      readonly records?: Uint8Array;
      readonly leases?: readonly StagedLease[];
      /** Records of retention/kept-record.ts. */
      readonly kept?: readonly Uint8Array[];
    }
  | {
      readonly type: 'finishRestore';
      readonly restoreId: ByteString;
      readonly keys: number;
      readonly leases?: number;
      readonly kept?: number;
      /** The new revision is above this one, and the ids of new leases are above `lastLeaseId`. */
      readonly revision: number;
      readonly lastLeaseId?: number;
      /** Without them the cluster keeps its own. */
      readonly subjects?: RestoredSubjects;
    };

/** A change of keys. Inside a transaction only a set has a condition, and only `empty`. */
export type Write<Value = Uint8Array> =
  | SetWrite<Value>
  | DeleteWrite
  | DeleteRangeWrite
  | TouchWrite;

export interface SetWrite<Value = Uint8Array> extends LeaseName {
  readonly type: 'set';
  readonly key: ByteString;
  readonly value: Value;
  readonly condition?: Condition;
  /** Without it the key does not expire. */
  readonly ttlMs?: number;
  readonly keepTtl?: boolean;
  readonly keepValue?: boolean;
  /** In place of `value`: what to add to the number that the key has. */
  readonly increment?: bigint;
  /** Without the key the write is refused, and with it the whole transaction. */
  readonly mustExist?: boolean;
  readonly returnPrevious?: boolean;
}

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

/** Changes when a key expires, and its revision. */
export interface TouchWrite {
  readonly type: 'touch';
  readonly key: ByteString;
  readonly condition?: Condition;
  /** 0: the key does not expire, and leaves its lease. */
  readonly ttlMs: number;
}

/** Does `success` when all comparisons hold, else `failure`. */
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
  /** 0: the present one. */
  readonly revision: number;
}

/** A transaction that changes nothing, and need not pass the log. */
export interface Query extends Transaction<never> {
  readonly success: readonly (RangeRead | Query)[];
  readonly failure: readonly (RangeRead | Query)[];
}

export interface StagedKey<Value = Uint8Array> extends LeaseName {
  readonly key: ByteString;
  readonly value: Value;
  /** Unix milliseconds; 0: never. */
  readonly expiresAtMs: number;
  /** Without these two, the restore creates the key. */
  readonly createRevision?: number;
  readonly version?: number;
  readonly stamp?: Stamp | undefined;
}

export interface StagedLease extends Pick<Lease, 'id' | 'alias' | 'ttlMs'> {
  /** How long it lasts after the restore, unless it is kept alive. */
  readonly leftMs: number;
}

/** The answer of the state machine to a command. `revision` is the revision of the store after it. */
export type CommandOutcome = WriteOutcome | TransactionOutcome | OtherOutcome | Refused;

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

/** The result of one operation of a transaction. Only a touch of an absent key is notFound. */
export type TransactionResult =
  | WriteOutcome
  | { readonly type: 'get'; readonly item: Item | undefined }
  /** The entries come from a view when somebody asks for them. Only the node that answers does. */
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
      /** How far the history was cut; 0: not at all. */
      readonly compactedRevision: number;
    }
  | { readonly type: 'staged'; readonly keys: number }
  | { readonly type: 'restored'; readonly revision: number; readonly keys: number };

/** The command changed nothing. */
export type Refused =
  /** The bytes are no command of a known format, or break a rule. */
  | { readonly type: 'rejected'; readonly reason: string }
  | {
      readonly type: 'conditionFailed';
      readonly revision: number;
      readonly current: Item | undefined;
    }
  | { readonly type: 'notFound'; readonly what: 'key' | 'lease' }
  /** The value of the key is no number of 64 bits, or the sum is none. */
  | { readonly type: 'noCounter'; readonly key: ByteString; readonly overflows: boolean }
  | { readonly type: 'leaseExists' }
  | { readonly type: 'noRevision'; readonly why: 'compacted' | 'future' }
  /** The request key was used for another command. */
  | { readonly type: 'requestReused' }
  /** The request was answered before a restore, which may have undone its effect. */
  | { readonly type: 'requestBeforeRestore' }
  /** The request was answered so long ago that the answer is forgotten. */
  | { readonly type: 'requestForgotten' };
