import { majorityOf } from '../../shared/cluster/majority.ts';

/** The result of comparing a value across nodes. */
export interface Agreement {
  /** Nodes grouped by value, largest group first. */
  readonly groups: readonly AgreeingNodes[];
  /** The group with more than half of the nodes. If undefined, the correct value cannot be determined. */
  readonly majority: AgreeingNodes | undefined;
}

interface AgreeingNodes {
  readonly answer: string;
  readonly ids: readonly string[];
}

/** Groups nodes by the value they reported. The input map is keyed by node name. */
export function computeAgreement(answers: ReadonlyMap<string, string>): Agreement {
  const ids = [...answers.keys()].toSorted();
  const groups = [...Map.groupBy(ids, (id) => answers.get(id) ?? '')]
    .map(([answer, group]) => ({ answer, ids: group }))
    .toSorted((left, right) => right.ids.length - left.ids.length);
  const [largest] = groups;
  const isMajority = largest !== undefined && largest.ids.length >= majorityOf(ids.length);
  return { groups, majority: isMajority ? largest : undefined };
}

/** Formats groups as "n1, n3: 1s; n2: 2s". `length` truncates long values such as digests. */
export function formatGroups(groups: Agreement['groups'], length?: number): string {
  return groups
    .map(({ ids, answer }) => `${ids.join(', ')}: ${answer.slice(0, length)}`)
    .join('; ');
}
