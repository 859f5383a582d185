import type { ValuePreview } from '../../terminal/value-preview.ts';
import type { KeyEntry } from '../lists/keys.ts';
import type { NodeRow } from '../lists/nodes.ts';
import type { PeerRow } from '../lists/peers.ts';

/**
 * The data of the dashboard. Times ending in `AtMs` are Unix milliseconds of this machine. Texts
 * are not escaped yet: only `printable` makes them safe to draw.
 */

/** Data of one kind: the last that arrived, its age, and why no more arrives. */
export interface Resource<Value> {
  readonly latest: { readonly value: Value; readonly atMs: number } | undefined;
  readonly failure: Failure | undefined;
}

export type Failure =
  /** The access rules refuse the request; `message` names subject, action and object. */
  | { readonly type: 'denied'; readonly message: string }
  /** `sinceMs` is the time of the first failure in a row, in Unix milliseconds. */
  | { readonly type: 'failed'; readonly message: string; readonly sinceMs: number };

/**
 * The cluster at one moment. The states are recorded, so that the user can step back. Ctrl-S saves
 * one as JSON.
 */
export interface ClusterState {
  readonly atMs: number;
  /** The node that the client reached last. */
  readonly connectedId: string;
  /** Undefined when no leader is known. */
  readonly leaderId: string | undefined;
  readonly term: number;
  readonly electionTimeoutMs: number;
  readonly commitIndex: number;
  readonly revision: number;
  readonly keys: number;
  readonly quorum: Quorum;
  /**
   * Problems, worst first, for example "no leader in term 9". Empty when the cluster is healthy.
   */
  readonly alarms: readonly string[];
  readonly nodes: readonly NodeRow[];
  /** The followers as the leader reports them; empty without a leader. */
  readonly peers: readonly PeerRow[];
  /** When the connected node, the leader and the gossip pool last answered. */
  readonly heard: {
    readonly statusAtMs: number;
    readonly leaderAtMs: number | undefined;
    readonly poolAtMs: number | undefined;
  };
}

export interface Quorum {
  readonly voters: number;
  /** Voters that the leader can reach or, without a leader, this client. */
  readonly healthy: number;
  readonly needed: number;
  /** How many healthy voters may still fail; negative without a quorum. */
  readonly canLose: number;
}

/**
 * The load of one node in each second, oldest first, at most 900. Seconds without data are missing.
 */
export interface LoadSeries {
  readonly nodeId: string;
  readonly buckets: readonly LoadBucket[];
}

export interface LoadBucket {
  /** Unix seconds. */
  readonly second: number;
  /** Of the store at the end of the second; 0 from a node that does not say. */
  readonly revision: number;
  /** Only the kinds that occurred. */
  readonly operations: readonly OperationLoad[];
  readonly loopDelayUs: number;
  readonly rssBytes: number;
  readonly heapBytes: number;
  readonly keys: number;
  readonly watchEvents: number;
  readonly cpuPermille: number;
}

export const operationKinds = ['set', 'get', 'delete', 'range', 'txn', 'watch', 'other'] as const;
export type OperationKind = (typeof operationKinds)[number];

export interface OperationLoad {
  readonly kind: OperationKind;
  readonly count: number;
  readonly errors: number;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

export interface Folder {
  readonly prefix: string;
  readonly entries: readonly KeyEntry[];
}

/** The details of one key. */
export interface KeyDetail {
  readonly key: string;
  /** Undefined when the key does not exist. */
  readonly item:
    | {
        readonly value: ValuePreview;
        readonly createRevision: number;
        readonly revision: number;
        readonly version: number;
        readonly expiresAtMs: number | undefined;
        readonly leaseId: number;
      }
    | undefined;
  /** The last versions, newest first and with the present one. */
  readonly history: readonly KeyVersion[];
}

export interface KeyVersion {
  readonly revision: number;
  readonly change:
    | { readonly type: 'set'; readonly value: ValuePreview }
    | { readonly type: 'deleted' | 'expired' };
}

export interface NodeDetail {
  readonly id: string;
  /** With the commit. */
  readonly version: string;
  readonly nodeVersion: string;
  readonly pid: number;
  readonly logLevel: string;
  readonly loopDelayP99Us: number;
  readonly heapBytes: number;
  readonly rssBytes: number;
  /** Sorted by name. */
  readonly configuration: readonly (readonly [name: string, value: string])[];
  readonly certificates: readonly {
    readonly use: string;
    readonly subject: string;
    readonly expiryMs: number;
  }[];
  /** Oldest line first. */
  readonly log: readonly string[];
}
