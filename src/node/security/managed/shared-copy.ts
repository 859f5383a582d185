/** Identifies the contents of something that must be the same on every member, such as the policy. */
export interface Version {
  /** Counts the commands that have set it. */
  readonly version: number;
  readonly digest: string;
  /** The cluster that counted the version. Not recorded for gossip keys, or in files written by release 0.5. */
  readonly clusterId?: string | undefined;
}

export interface ClusterVersion extends Version {
  /** Whether it was only adopted from a member's files, and never set by a command. */
  readonly isInherited?: boolean;
}

/** A member's copy. */
export interface Copy {
  readonly digest: string;
  /** What the member last took from the cluster. A copy with another digest has been edited since. */
  readonly installed: Version | undefined;
  /** Whether the member may be passing through log entries that are older than `installed`. */
  readonly isReplaying?: boolean;
}

/** See SharedState in cluster.proto. */
export type CopyState = 'unrecorded' | 'behind' | 'current' | 'edited';

export type CopyAction =
  /** Overwrite the copy with the cluster's, then record its version. */
  | 'install'
  /** Only record the cluster's version. */
  | 'record'
  /** Make the copy the cluster's. This keeps the version, so it overwrites no edit. */
  | 'adopt';

export function stateOfCopy(cluster: ClusterVersion | undefined, copy: Copy): CopyState {
  const { digest, installed } = copy;
  if (cluster === undefined) return 'unrecorded';
  if (isAhead(cluster, copy)) return digest === installed?.digest ? 'current' : 'edited';
  // Not "less than": a recovered cluster may have an earlier version, or count to the same one again.
  if (cluster.version !== (installed?.version ?? 0)) return 'behind';
  if (digest === cluster.digest) return 'current';
  const isRecounted = isForeign(cluster, copy) && installed?.digest !== cluster.digest;
  return digest === installed?.digest || (isRecounted && !cluster.isInherited)
    ? 'behind'
    : 'edited';
}

/** `isUnanimous` is true only on the leader, and only if every member has the same copy. */
export function nextCopyAction(
  cluster: ClusterVersion | undefined,
  copy: Copy,
  isUnanimous: boolean,
): CopyAction | undefined {
  if (stateOfCopy(cluster, copy) === 'behind') return 'install';
  if (copy.digest !== cluster?.digest) return isUnanimous ? 'adopt' : undefined;
  const { digest, clusterId } = copy.installed ?? {};
  const isRecorded = digest === cluster.digest && clusterId === cluster.clusterId;
  return isRecorded || isAhead(cluster, copy) ? undefined : 'record';
}

/**
 * Whether installing the cluster's version could bring back what has been withdrawn. Besides a replay, that happens
 * after `data restore` on a member with outdated files, from which the new cluster inherits its version.
 */
function isAhead(cluster: ClusterVersion, copy: Copy): boolean {
  const { installed, isReplaying } = copy;
  if (installed === undefined || cluster.version > installed.version) return false;
  if (isReplaying && !isForeign(cluster, copy)) return true;
  return cluster.isInherited === true && cluster.version < installed.version;
}

function isForeign({ clusterId }: Version, { installed }: Copy): boolean {
  return (installed?.clusterId ?? clusterId) !== clusterId;
}
