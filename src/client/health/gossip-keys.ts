import { computeAgreement } from './agreement.ts';
import type { ClusterView } from './cluster-view.ts';
import { sharedCopies } from './shared-copies.ts';

/**
 * Finds the nodes that cannot gossip with `source`, which has the cluster's keys or else the most common ones. Two nodes
 * can gossip if each has the other's primary key, which holds at every step of a key rotation.
 */
export function keyMismatch(view: ClusterView): {
  readonly ids: readonly string[];
  readonly source: string;
} {
  const { status, nodes, pool } = view;
  const keysOf = (id: string): string[] => {
    const keys = nodes.get(id)?.gossipKeys?.fingerprints;
    return keys?.length ? keys : ['none'];
  };
  const primaryOf = (id: string): string => keysOf(id)[0] ?? '';
  const known = [...nodes].flatMap(([id, { gossipKeys }]) => (gossipKeys ? id : []));
  const source =
    sharedCopies(view, 'gossipKeys')?.current[0] ??
    computeAgreement(new Map(known.map((id) => [id, primaryOf(id)]))).groups[0]?.ids[0] ??
    '';
  // Report no key mismatch if every server is alive in the gossip pool. Node statuses are fetched at different times,
  // so their encryption keys can appear incompatible during a key rotation.
  const isPoolIntact = status.servers.every(({ id }) =>
    pool?.members.some((member) => member.name === id && member.status === 'alive'),
  );
  const isCompatible = (id: string): boolean =>
    keysOf(id).includes(primaryOf(source)) && keysOf(source).includes(primaryOf(id));
  return { ids: isPoolIntact ? [] : known.filter((id) => !isCompatible(id)), source };
}
