import { computeAgreement, formatGroups } from '../agreement.ts';
import type { Finding, Findings } from '../finding.ts';
import type { SharedCopies } from '../shared-copies.ts';

interface Differences extends Pick<Finding, 'code' | 'severity' | 'check'> {
  readonly noun: string;
  /** By member. */
  readonly digests: ReadonlyMap<string, string>;
  /** The fix for an edit. It leaves the choice to the operator, because an edit may have restored an old file. */
  chooseFix(id: string): string;
}

/** Reports the members of a managed cluster whose access rules or gossip keys differ. */
export function* copyFindings(
  { behind, current, edited, settled = [] }: SharedCopies,
  { noun, digests, chooseFix, ...kind }: Differences,
): Findings {
  const { groups } = computeAgreement(digests);
  if (groups.length < 2) return;
  const evidence = `digests: ${formatGroups(groups, 12)}`;
  const reference = digests.get(current[0] ?? '');
  const differing = [...digests.keys()].filter((id) => digests.get(id) !== reference).toSorted();
  const lagging = differing.filter((id) => behind.includes(id));
  if (lagging.length > 0) {
    yield {
      ...kind,
      subjects: lagging,
      what: `the ${noun} on ${lagging.join(', ')} are out of date`,
      evidence,
      fix: lagging.some((id) => settled.includes(id))
        ? chooseFix(current[0] ?? edited[0] ?? 'NODE')
        : 'a member installs the current ones when it reaches the leader; fix its other findings first',
    };
  }
  const subjects = differing.filter((id) => !behind.includes(id));
  const [first] = subjects;
  const upToDate = [...digests].filter(([id]) => !behind.includes(id));
  if (first === undefined || new Set(upToDate.map(([, digest]) => digest)).size < 2) return;
  yield {
    ...kind,
    subjects,
    what:
      reference === undefined
        ? `${noun} differ between ${subjects.join(', ')}`
        : `${noun} on ${subjects.join(', ')} differ from the last ones in the Raft log, which are on ${current.join(', ')}`,
    evidence:
      edited.length > 0 ? `changed since then on ${edited.join(', ')}; ${evidence}` : evidence,
    fix: chooseFix(first),
  };
}
