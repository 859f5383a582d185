import { majorityOf } from '../../shared/cluster/majority.ts';

/** Which of several nodes agree. */
export interface Agreement {
  /** Nodes with the same answer; the largest group comes first. */
  readonly groups: readonly AgreeingNodes[];
  /** The group with more than half of the nodes. Undefined: nobody can say which answer is right. */
  readonly majority: AgreeingNodes | undefined;
}

interface AgreeingNodes {
  readonly answer: string;
  readonly ids: readonly string[];
}

/** Compares the answers of nodes; `answers` has them by the name of the node. */
export function agreementOf(answers: ReadonlyMap<string, string>): Agreement {
  const ids = [...answers.keys()].toSorted();
  const groups = [...Map.groupBy(ids, (id) => answers.get(id) ?? '')]
    .map(([answer, some]) => ({ answer, ids: some }))
    .toSorted((left, right) => right.ids.length - left.ids.length);
  const [largest] = groups;
  const isMajority = largest !== undefined && largest.ids.length >= majorityOf(ids.length);
  return { groups, majority: isMajority ? largest : undefined };
}

/** For example "n1, n3: 1s; n2: 2s". `length` shortens digests. */
export function formatGroups(groups: Agreement['groups'], length?: number): string {
  return groups
    .map(({ ids, answer }) => `${ids.join(', ')}: ${answer.slice(0, length)}`)
    .join('; ');
}
