import { majorityOf } from '../../shared/cluster/majority.ts';
import type { ContentsReport } from './contents-report.ts';

/** What the last comparison with a node has shown, unless that was agreement. */
export type Standing =
  /** It differs from a majority of the voters. */
  | { readonly type: 'outvoted' }
  /** It differs from this node, and no majority has decided between them since this monotonic time. */
  | { readonly type: 'disputed'; readonly sinceMs: number };

/** The standing of each node, by its name. */
export type Standings = ReadonlyMap<string, Standing>;

export interface Comparison {
  readonly self: string;
  readonly voters: readonly string[];
  /** The newest report of each member that has one, this node included. */
  readonly reports: ReadonlyMap<string, ContentsReport>;
  readonly nowMs: number;
}

/**
 * Compares the reports of the index that this node has reported. A node whose report is of another index keeps its
 * standing. Another node without a report has started anew or is no member, and loses it.
 */
export function judge(before: Standings, comparison: Comparison): Standings {
  const { self, voters, reports, nowMs } = comparison;
  const standings = new Map([...before].filter(([id]) => id === self || reports.has(id)));
  const answers = answersAt(reports, reports.get(self)?.index);
  const majority = [...answers.values()].find((answer) => {
    const agreeing = [...answers.keys()].filter((id) => answers.get(id) === answer);
    // The only voter proves nothing against a non-voter.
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

/** What must be equal on the nodes that have reported this index. */
function answersAt(reports: Comparison['reports'], index: number | undefined): Map<string, string> {
  const comparable = [...reports].filter(([, report]) => report.index === index);
  const isOneLineage = new Set(comparable.map(([, { lineage }]) => lineage)).size === 1;
  return new Map(
    comparable.map(([id, { values, metadata }]) => [id, isOneLineage ? values + metadata : values]),
  );
}
