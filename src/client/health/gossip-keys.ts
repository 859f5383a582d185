import { agreementOf } from './agreement.ts';
import type { ClusterView } from './cluster-view.ts';

/**
 * The nodes that cannot exchange gossip with the largest group of nodes, and one `source` in that group. Two nodes
 * can if each has the other's primary key, as they do at every step of a rotation.
 */
export function keyMismatch({ status, nodes, pool }: ClusterView): {
  readonly ids: readonly string[];
  readonly source: string;
} {
  const keysOf = (id: string): string[] => {
    const keys = nodes.get(id)?.gossipKeys?.fingerprints;
    return keys?.length ? keys : ['none'];
  };
  const primaryOf = (id: string): string => keysOf(id)[0] ?? '';
  const known = [...nodes].flatMap(([id, { gossipKeys }]) => (gossipKeys ? id : []));
  const source =
    agreementOf(new Map(known.map((id) => [id, primaryOf(id)]))).groups[0]?.ids[0] ?? '';
  // The nodes answer at different moments, so during a rotation their keys can differ although gossip works.
  const isPoolIntact = status.servers.every(({ id }) =>
    pool?.members.some((member) => member.name === id && member.status === 'alive'),
  );
  const isCompatible = (id: string): boolean =>
    keysOf(id).includes(primaryOf(source)) && keysOf(source).includes(primaryOf(id));
  return { ids: isPoolIntact ? [] : known.filter((id) => !isCompatible(id)), source };
}
