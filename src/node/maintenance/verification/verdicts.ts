import { majorityOf } from '../../../shared/cluster/majority.ts';
import type { ContentsReport } from './contents-report.ts';

/** The result of the last comparison with a node. Nodes that agree have no entry. */
export type Verdict =
  /** The node has diverged from a majority of the voters. */
  | { readonly type: 'diverged' }
  /**
   * The node's hash differs from this node's, and neither hash has a majority. `sinceMs` is the monotonic time at which
   * the mismatch was first seen.
   */
  | { readonly type: 'disputed'; readonly sinceMs: number };

/** Keyed by node name. */
export type Verdicts = ReadonlyMap<string, Verdict>;

export interface Comparison {
  readonly self: string;
  readonly voters: readonly string[];
  /** The newest report of each member that has one, this node included. */
  readonly reports: ReadonlyMap<string, ContentsReport>;
  readonly nowMs: number;
}

/**
 * Compares the state hashes that nodes reported for the same log index as this node. A node that reported a different
 * index keeps its previous verdict. A peer with no report has restarted or left the cluster, so its verdict is cleared.
 */
export function compareReports(before: Verdicts, comparison: Comparison): Verdicts {
  const { self, voters, reports, nowMs } = comparison;
  const verdicts = new Map([...before].filter(([id]) => id === self || reports.has(id)));
  const hashes = hashesAt(reports, reports.get(self)?.index);
  const majority = [...hashes.values()].find((hash) => {
    const agreeing = [...hashes.keys()].filter((id) => hashes.get(id) === hash);
    // Require at least two matching hashes. Otherwise the only voter in a cluster would be a majority by itself, and
    // any mismatch would be blamed on a non-voter.
    if (agreeing.length < 2) return false;
    return agreeing.filter((id) => voters.includes(id)).length >= majorityOf(voters.length);
  });
  for (const [id, hash] of hashes) {
    const verdict = verdicts.get(id);
    if (majority !== undefined && hash !== majority) verdicts.set(id, { type: 'diverged' });
    else if (majority !== undefined) verdicts.delete(id);
    else if (verdict?.type === 'diverged') continue;
    else if (hash === hashes.get(self)) verdicts.delete(id);
    else verdicts.set(id, verdict ?? { type: 'disputed', sinceMs: nowMs });
  }
  return verdicts;
}

/** Returns the hash to compare for each node that reported this index. */
function hashesAt(reports: Comparison['reports'], index: number | undefined): Map<string, string> {
  const comparable = [...reports].filter(([, report]) => report.index === index);
  const isOneLineage = new Set(comparable.map(([, { lineage }]) => lineage)).size === 1;
  return new Map(
    comparable.map(([id, { values, metadata }]) => [id, isOneLineage ? values + metadata : values]),
  );
}
