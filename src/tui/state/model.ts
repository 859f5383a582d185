import type { mokv } from '../../api/gen/messages.js';
import type { Finding } from '../../client/health/finding.ts';
import type { Quotas } from '../../client/keys/guard-client.ts';
import type { Author } from '../../client/kv-api.ts';
import type { Secrets } from '../../shared/guards/secrets.ts';
import type { Line } from '../../terminal/styled-text.ts';
import type { WatchedChanges } from '../lists/changes.ts';
import type { Clients } from '../lists/clients.ts';
import type { EventRow } from '../lists/events.ts';
import type { KeyEntry, KeysPage } from '../lists/keys.ts';
import type { Leases } from '../lists/leases.ts';
import type { NodeRow } from '../lists/nodes.ts';
import type { PeerRow } from '../lists/peers.ts';
import type { Sealed, SealedValue } from '../lists/sealed.ts';

/**
 * The dashboard's data model. Fields ending in `AtMs` are times by `steadyTimeMs`. Strings are unescaped and
 * must go through `printable` before rendering.
 */

/** The dashboard's resources, each of which can fail to load independently. */
export interface Parts {
  readonly cluster: ClusterState;
  /** The last 900 seconds of load per node, oldest first. Seconds without data are omitted. */
  readonly load: ReadonlyMap<string, readonly LoadBucket[]>;
  readonly events: readonly EventRow[];
  readonly keys: KeysPage;
  /** The first entries of the selected folder. */
  readonly folder: { readonly prefix: string; readonly entries: readonly KeyEntry[] };
  /** The tail of the leader's log, oldest entry first. */
  readonly raft: { readonly nodeId: string } & Pick<
    mokv.v1.RaftLogResponse,
    'firstIndex' | 'entries'
  >;
  readonly changes: WatchedChanges;
  readonly leases: Leases;
  readonly clients: Clients;
  /** Details of the node or key open in `ui.detail`. */
  readonly nodeDetail: { readonly id: string; readonly info: mokv.v1.NodeInfoResponse };
  readonly keyDetail: KeyDetail;
  /** The diff of the change open in `ui.detail`, not yet wrapped. */
  readonly diff: Sealed<readonly Line[]>;
  readonly secrets: Secrets;
  readonly quotas: Quotas;
}

export type Part = keyof Parts;
export type Resources = { readonly [Name in Part]: Resource<Parts[Name]> };

/** A resource's latest value, its age, and any error that prevents updates. */
export interface Resource<Value> {
  readonly latest:
    | {
        readonly value: Value;
        /** When the value was last known to be current. */
        readonly atMs: number;
        /** Whether the value was already stale when it arrived. */
        readonly isStale?: boolean;
        /** The revision of the node that served a stale read. */
        readonly staleRevision?: number | undefined;
      }
    | undefined;
  readonly failure: Failure | undefined;
}

export interface Failure {
  /** `denied` means that the call failed with PERMISSION_DENIED. */
  readonly type: 'denied' | 'failed';
  readonly message: string;
  readonly cause?: unknown;
}

/**
 * A snapshot of the cluster's state. Snapshots are recorded so that the user can step back in time, and Ctrl-S saves
 * one as JSON.
 */
export interface ClusterState {
  readonly atMs: number;
  /** How far the cluster's wall clock is ahead of `steadyTimeMs`. Unset if it matches this machine's. */
  readonly clockOffsetMs?: number | undefined;
  /** Empty while the cluster has no ID. */
  readonly clusterId: string;
  /** The node that most recently responded to the client's cluster status poll. */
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
  readonly findings: readonly Finding[];
  readonly nodes: readonly NodeRow[];
  /** Follower replication progress, as reported by the leader. Empty if there is no leader. */
  readonly peers: readonly PeerRow[];
  /** When the connected node, the leader and the gossip pool last responded. */
  readonly heard: {
    readonly statusAtMs: number;
    readonly leaderAtMs: number | undefined;
    readonly poolAtMs: number | undefined;
  };
  /** When the connected node last had contact with a leader, if ever. */
  readonly leaderContactAtMs?: number | undefined;
}

export interface Quorum {
  readonly voters: number;
  readonly healthy: number;
  readonly needed: number;
  /** How many more voter failures the cluster can tolerate. Negative if quorum is lost. */
  readonly canLose: number;
  /** If false, `healthy` and `canLose` are estimates that no leader has confirmed. */
  readonly isKnown: boolean;
}

export interface LoadBucket {
  /** Unix seconds. */
  readonly second: number;
  /** The store revision at the end of this second, or 0 if the node does not report it. */
  readonly revision: number;
  /** Omits operation kinds with no requests in this second. */
  readonly operations: readonly OperationLoad[];
  /** Number of keys that the node set or deleted as the leader. */
  readonly keysWritten: number;
  readonly loopDelayUs: number;
}

export const operationKinds = ['set', 'get', 'delete', 'range', 'txn', 'watch', 'other'] as const;
export type OperationKind = (typeof operationKinds)[number];

export interface OperationLoad {
  readonly kind: OperationKind;
  readonly count: number;
  /** Operations that failed with a cluster error. */
  readonly errors: number;
  /** Operations that failed because of their client, or that it gave up on. */
  readonly refused?: number | undefined;
  readonly p50Us: number;
  readonly p99Us: number;
  readonly maxUs: number;
}

/** The details of one key. */
export interface KeyDetail {
  readonly key: string;
  /** Undefined when the key does not exist. */
  readonly item:
    | {
        readonly value: SealedValue;
        readonly createRevision: number;
        readonly revision: number;
        readonly version: number;
        readonly expiresAtMs: number | undefined;
        readonly leaseId: number;
      }
    | undefined;
  /** Recent versions, newest first, including the current version. */
  readonly history: readonly KeyVersion[];
}

export interface KeyVersion {
  readonly revision: number;
  readonly author?: Author | undefined;
  readonly change:
    | { readonly type: 'set'; readonly value: SealedValue }
    | { readonly type: 'deleted' | 'expired' };
}
