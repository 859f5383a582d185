import { sh } from '../../../shared/text/hint.ts';
import { computeAgreement, formatGroups } from '../agreement.ts';
import type { Findings, HealthContext } from '../finding.ts';

/**
 * Reports members whose data has diverged. A member whose state hash differs from the majority's must restart with an
 * empty disk. If no hash has a majority, any member could be correct, so the only advice is to back up each one.
 */
export function* contentsFindings(facts: HealthContext): Findings {
  const { groups, majority } = computeAgreement(facts.hashes ?? new Map());
  if (groups.length < 2) return;
  const ids = groups.flatMap((group) => (group === majority ? [] : group.ids)).toSorted();
  const evidence = `hashes at index ${facts.status.appliedIndex}: ${formatGroups(groups)}`;
  const common = { code: 'contents-differ', severity: 'critical', evidence } as const;
  if (majority === undefined) {
    const fix = ids.map((id) => backupFix(facts, id)).join(' && ');
    yield { ...common, subjects: ids, what: `the data on ${ids.join(', ')} has diverged`, fix };
    return;
  }
  for (const id of ids) {
    const what = `the data on ${id} differs from ${majority.ids.join(', ')}`;
    yield { ...common, subjects: [id], what, fix: backupAndWipeFix(facts, id) };
  }
}

function backupFix({ members }: HealthContext, id: string): string {
  const addr = members.find((member) => member.id === id)?.addr ?? 'HOST:PORT';
  return String(sh`mokv -e=${addr} snapshot save ${id}.snap`);
}

/**
 * Returns instructions to back up a node and restart it with an empty disk. The backup is needed because the node may
 * have keys that no other node has.
 */
export function backupAndWipeFix(facts: HealthContext, id: string): string {
  return `${backupFix(facts, id)}; then ${wipeFix(facts, id)}`;
}

export function wipeFix({ pool, nodes, status }: HealthContext, id: string): string {
  const start = `start ${id} with an empty data-dir`;
  const isManaged = nodes.get(id)?.managed;
  // A managed member remembers its peers, and never bootstraps by default.
  if (isManaged && status.servers.some((server) => server.id === id)) return start;
  const others =
    pool?.members.filter(({ name, status }) => name !== id && status === 'alive') ?? [];
  const seed = others.find(({ name }) => name === pool?.nodeId)?.addr ?? others[0]?.addr;
  return `${start} and ${isManaged ? '' : '--bootstrap=false '}${sh`--start-join-addrs=${seed ?? 'HOST:PORT'}`}`;
}
