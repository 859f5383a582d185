import { MokvError } from '../errors.ts';
import { decode, encode, struct, text, uint } from '../msgpack/codec.ts';

/**
 * The cluster ID and cluster version. A log entry sets both, so they take effect at the same index on every node.
 * Earlier entries are always applied under the previous version.
 */
export interface ClusterIdentity {
  /** A random ID; see `newClusterId`. */
  readonly id: string;
  readonly version: number;
}

/**
 * Cluster versions. The leader upgrades to the next one as soon as every member supports it, unless one has
 * hold-version. A release without that support would apply later entries differently, so it cannot join.
 *
 *  1  The rules of release 0.1, whose clusters have no ID.
 *  2  The cluster has an ID.
 *  3  A user cannot evict other users' client sessions. Messages from removed members are rejected.
 *  4  etcd API support (kv/commands/command-versions.ts). The history is replicated, and leases use elapsed time.
 *  5  Each node stores its entries in segments (storage/segments.ts), which earlier releases cannot read.
 *  6  A restore preserves key versions, creation order and leases. History and session limits are replicated.
 *  7  Adds author metadata on changes, per-prefix version retention, and counters.
 *  8  The cluster has users and roles.
 *  9  A restore stages keys as records.
 * 10  Author timestamps follow the leader's wall clock, even when it is set back. Adds changesets and the `empty`
 *     condition.
 * 11  A write first deletes any expired keys that it accesses. A restore invalidates cached responses. A write with
 *     an unused request ID is applied regardless of its sequence number.
 * 12  Adds revoked certificates, invitations and the rest of the trust state (kv/trust.ts).
 * 13  The configuration records each member's data directory (raft/membership/directory.ts).
 * 14  The trust state holds a managed cluster's policy and gossip key fingerprints, canceled CA rotations, and whether
 *     the cluster makes backups.
 * 15  A key can have a value type (shared/keys/value-type.ts).
 * 16  The trust state holds guards (shared/guards/guard.ts). A write that the leader refuses uses up its request ID.
 */
export const clusterVersions = {
  first: 1,
  withId: 2,
  guarded: 3,
  etcd: 4,
  segments: 5,
  longRun: 6,
  authors: 7,
  users: 8,
  records: 9,
  wallClock: 10,
  exactWrites: 11,
  trust: 12,
  directories: 13,
  sharedState: 14,
  valueTypes: 15,
  guards: 16,
  current: 16,
} as const;

/** Stands in for the ID in `set-aside`, for data or certificates that have no cluster ID. */
export const unusedCluster = 'unused';

const idLength = 16;
const idPattern = /^[0-9a-f]{16}$/;

export function isClusterId(text: string): boolean {
  return idPattern.test(text);
}

export function newClusterId(random: () => number): string {
  const digit = (): string => Math.floor(random() * 16).toString(16);
  return Array.from({ length: idLength }, digit).join('');
}

/**
 * Returns the cluster identity after applying a log entry that proposes a new one. Once a log entry has set the cluster
 * ID, the ID never changes and the version never decreases. An identity with version 1 is provisional (set by the
 * bootstrapping node, not by a log entry), so the proposal replaces it entirely.
 */
export function identityAfter(
  current: ClusterIdentity | undefined,
  proposed: ClusterIdentity,
): ClusterIdentity {
  if (current === undefined || current.version === clusterVersions.first) return proposed;
  return proposed.version > current.version
    ? { id: current.id, version: proposed.version }
    : current;
}

/** Encodes the payload of an identity log entry. */
export function encodeClusterIdentity({ id, version }: ClusterIdentity): Uint8Array {
  return encode(wireIdentity, { ID: id, Version: version });
}

/** @throws CORRUPT if the bytes are not a valid identity. */
export function decodeClusterIdentity(bytes: Uint8Array): ClusterIdentity {
  const { ID: id, Version: version } = decode(wireIdentity, bytes);
  if (isClusterId(id) && version > clusterVersions.first) return { id, version };
  throw new MokvError('CORRUPT', 'malformed cluster identity');
}

// Marked pure so that msgpack is tree-shaken from the client library, which only needs isClusterId.
const wireIdentity = /* @__PURE__ */ struct({ ID: text, Version: uint });
