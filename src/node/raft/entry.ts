import type { ClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import type { Configuration, ServerId } from './membership/configuration.ts';

/**
 * hashicorp/raft's log types (raft-wire §4). Types 2 and 3 are deprecated peer changes and are never written. `cluster`
 * is specific to mokv and carries the cluster identity. Nodes that do not support it (Go mökv) reject
 * any request that contains it, and so accept no later entries.
 */
export const entryTypes = {
  command: 0,
  noop: 1,
  barrier: 4,
  configuration: 5,
  cluster: 6,
} as const;

export type EntryType = (typeof entryTypes)[keyof typeof entryTypes];

/** One entry of the replicated log (Raft paper, figure 2). Indices start at 1. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly type: EntryType;
  readonly data: Uint8Array;
  /** Opaque extension data, stored and forwarded unchanged. */
  readonly extensions: Uint8Array;
  /** The append time as a Go time.Time in its 15-byte binary form, or empty. Informational only. */
  readonly appendedAt: Uint8Array;
}

/** Identifies an entry, and with it the whole log up to that entry (Raft paper §5.3). */
export type LogPosition = Pick<Entry, 'index' | 'term'>;

/** Describes a snapshot, which replaces every entry up to and including `index`. */
export interface SnapshotMeta {
  readonly index: number;
  readonly term: number;
  readonly configuration: Configuration;
  readonly configurationIndex: number;
  /** The identity of the cluster as of `index`. Absent while the cluster has none. */
  readonly cluster?: ClusterIdentity;
  /** The members that were removed from the cluster up to `index`. */
  readonly removed?: readonly ServerId[];
  /** The removed members that may join again only when an operator adds them. */
  readonly expelled?: readonly ServerId[];
  /** Local to a node: if its log still has this entry at startup, it may have purged values, and is erased. */
  readonly eraseThrough?: number;
}

export const noBytes = new Uint8Array(0);
