import { type ClusterView, memberStatuses } from './cluster-view.ts';

/** How the managed members' copies of the policy or the gossip keys relate to the version in the Raft log. */
export interface SharedCopies {
  /** The members that have yet to install the newest version. Their copies must never be spread. */
  readonly behind: readonly string[];
  /** The members that have that version, unchanged. */
  readonly current: readonly string[];
  /** The members that have changed it since. */
  readonly edited: readonly string[];
  /** The members that follow the leader and have nothing to install. After a restore, they may still be behind. */
  readonly settled?: readonly string[];
}

/** Returns undefined if no member follows the cluster's version. */
export function sharedCopies(
  view: ClusterView,
  item: 'policy' | 'gossipKeys',
): SharedCopies | undefined {
  const copies = memberStatuses(view).flatMap(([id, { sharedState, ready }]) => {
    const copy = sharedState?.[item];
    return copy ? { id, ready, state: copy.state, version: copy.version ?? 0 } : [];
  });
  if (copies.length === 0) return undefined;
  // A member that is cut off does not know of later versions.
  const installed = copies.filter(({ state }) => state === 'current' || state === 'edited');
  const newest = Math.max(0, ...installed.map(({ version }) => version));
  const idsIn = (wanted: string): string[] =>
    copies
      .filter(({ state, version }) => (version < newest ? 'behind' : state) === wanted)
      .map(({ id }) => id)
      .toSorted();
  const settled = installed.filter(({ ready }) => ready).map(({ id }) => id);
  return { behind: idsIn('behind'), current: idsIn('current'), edited: idsIn('edited'), settled };
}
