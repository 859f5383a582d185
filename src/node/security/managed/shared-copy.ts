/** Identifies the contents of something that must be the same on every member, such as the policy. */
export interface Version {
  /** Counts the commands that have set it. */
  readonly version: number;
  readonly digest: string;
}

/** A member's copy. */
export interface Copy {
  readonly digest: string;
  /** What the member last took from the cluster. A copy with another digest has been edited since. */
  readonly installed: Version | undefined;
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

export function stateOfCopy(cluster: Version | undefined, { digest, installed }: Copy): CopyState {
  if (cluster === undefined) return 'unrecorded';
  // Not "less than": a cluster that was recovered or restored may have an earlier version.
  if (cluster.version !== (installed?.version ?? 0)) return 'behind';
  if (digest === cluster.digest) return 'current';
  return digest === installed?.digest ? 'behind' : 'edited';
}

/** `isUnanimous` is true only on the leader, and only if every member has the same copy. */
export function nextCopyAction(
  cluster: Version | undefined,
  copy: Copy,
  isUnanimous: boolean,
): CopyAction | undefined {
  switch (stateOfCopy(cluster, copy)) {
    case 'behind':
      return 'install';
    case 'current':
      return copy.installed?.digest === copy.digest ? undefined : 'record';
    case 'edited':
    case 'unrecorded':
      return isUnanimous ? 'adopt' : undefined;
  }
}
