import type { ClusterView } from './cluster-view.ts';
import type { MemberRecord } from './member-records.ts';

/** A problem, the evidence for it, and what solves it. */
export interface Finding {
  readonly severity: (typeof severities)[number];
  readonly what: string;
  readonly evidence: string;
  /** A command, or an instruction where no command helps. */
  readonly remedy: string;
}

/** From worst to least. A notice does not make the cluster unhealthy. */
export const severities = ['critical', 'warning', 'notice'] as const;

/**
 * Without --bootstrap=false, a bootstrap node that has lost its disk would create a second cluster
 * of the same name.
 */
export function startAgain(ids: readonly string[]): string {
  return `start ${ids.join(', ')} again, with --bootstrap=false`;
}

/** Saves the data of a node first: when it starts empty, it loses what no other node has. */
export function saveAndStartEmpty(
  view: ClusterView,
  { id, addr }: Pick<MemberRecord, 'id' | 'addr'>,
): string {
  return `mokv -e ${addr} snapshot save ${id}.snap; then ${startEmpty(view, { id })}`;
}

export function startEmpty({ pool }: ClusterView, { id }: Pick<MemberRecord, 'id'>): string {
  const others =
    pool?.members.filter(({ name, status }) => name !== id && status === 'alive') ?? [];
  const seed = others.find(({ name }) => name === pool?.nodeId)?.addr ?? others[0]?.addr;
  const flags = `--bootstrap=false --start-join-addrs ${seed ?? 'HOST:PORT'}`;
  return `start ${id} with an empty data-dir and ${flags}`;
}
