import { majorityOf } from '../../shared/cluster/majority.ts';
import type { ContentsReport } from './contents-report.ts';

/** The result of the last comparison with a node. Nodes that agree have no entry. */
export type Standing =
  /** The node has diverged from a majority of the voters. */
  | { readonly type: 'outvoted' }
  /**
   * The node's hash differs from this node's, and neither hash has a majority. `sinceMs` is the monotonic time at which
   * the mismatch was first seen.
   */
  | { readonly type: 'disputed'; readonly sinceMs: number };

/** Keyed by node name. */
export type Standings = ReadonlyMap<string, Standing>;

export interface Comparison {
  readonly self: string;
  readonly voters: readonly string[];
  /** The newest report of each member that has one, this node included. */
  readonly reports: ReadonlyMap<string, ContentsReport>;
  readonly nowMs: number;
}

/**
 * Compares the reports at this node's reported index. A node that reported a different index keeps its previous
 * verdict. A peer with no report has restarted or left the cluster, so its verdict is cleared.
 */
export function judge(before: Standings, comparison: Comparison): Standings {
  const { self, voters, reports, nowMs } = comparison;
  const standings = new Map([...before].filter(([id]) => id === self || reports.has(id)));
  const answers = answersAt(reports, reports.get(self)?.index);
  const majority = [...answers.values()].find((answer) => {
    const agreeing = [...answers.keys()].filter((id) => answers.get(id) === answer);
    // A single voter is not enough to declare a non-voter diverged.
    if (agreeing.length < 2) return false;
    return agreeing.filter((id) => voters.includes(id)).length >= majorityOf(voters.length);
  });
  for (const [id, answer] of answers) {
    const standing = standings.get(id);
    if (majority !== undefined && answer !== majority) standings.set(id, { type: 'outvoted' });
    else if (majority !== undefined) standings.delete(id);
    else if (standing?.type === 'outvoted') continue;
    else if (answer === answers.get(self)) standings.delete(id);
    else standings.set(id, standing ?? { type: 'disputed', sinceMs: nowMs });
  }
  return standings;
}

/** Returns the hash to compare for each node that reported this index. */
function answersAt(reports: Comparison['reports'], index: number | undefined): Map<string, string> {
  const comparable = [...reports].filter(([, report]) => report.index === index);
  const isOneLineage = new Set(comparable.map(([, { lineage }]) => lineage)).size === 1;
  return new Map(
    comparable.map(([id, { values, metadata }]) => [id, isOneLineage ? values + metadata : values]),
  );
}
