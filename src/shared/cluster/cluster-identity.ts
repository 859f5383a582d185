import { MokvError } from '../errors.ts';
import { decode, encode, struct, text, uint } from '../msgpack/codec.ts';

/**
 * The id of a cluster, and the version of the rules that its log follows. An entry of the log sets both, so that all
 * nodes know them from the same index on. Earlier entries always follow the older rules.
 */
export interface ClusterIdentity {
  /** A random id, see `newClusterId`. */
  readonly id: string;
  readonly version: number;
}

/**
 * The versions of a cluster. The leader switches to the next one as soon as every member can follow it. A program that
 * does not know the new version would apply the entries after the switch differently, so it cannot join.
 *
 *  1  The rules of release 0.1.0, whose clusters have no id.
 *  2  The cluster has an id.
 *  3  A user cannot displace the client sessions of other users. Messages of removed members are refused.
 *  4  What etcd's API needs (kv/commands/command-versions.ts). The history is replicated, and leases run by elapsed time.
 *  5  Each node stores its entries in segments (storage/segments.ts), which the programs before cannot read.
 *  6  A restore keeps versions, the order of creation and leases. The log sets the sizes of history and sessions.
 *  7  Changes have authors. Prefixes can keep versions. Counters.
 *  8  The cluster has users and roles.
 *  9  A restore stages keys as records.
 * 10  Author timestamps follow the wall clock of the leader, also when it is set back. Changesets.
 *     The condition `empty`.
 * 11  A write first expires the overdue keys that it uses. A restore invalidates remembered answers. An unused
 *     request ID applies whatever its number.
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
  current: 11,
} as const;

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
 * Returns the identity after an entry that proposes one. The first id stays, and the version never decreases. An
 * identity of the first version does not come from an entry but from the bootstrapping node, and is replaced.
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

/** The data of the log entry that sets an identity. */
export function encodeClusterIdentity({ id, version }: ClusterIdentity): Uint8Array {
  return encode(wireIdentity, { ID: id, Version: version });
}

/** @throws CORRUPT if the bytes are no identity. */
export function decodeClusterIdentity(bytes: Uint8Array): ClusterIdentity {
  const { ID: id, Version: version } = decode(wireIdentity, bytes);
  if (isClusterId(id) && version > clusterVersions.first) return { id, version };
  throw new MokvError('CORRUPT', 'malformed cluster identity');
}

// Marked as pure so that the client library, which needs isClusterId alone, is built without msgpack.
const wireIdentity = /* @__PURE__ */ struct({ ID: text, Version: uint });
