import { type Findings, type HealthContext, idsOf } from '../finding.ts';
import { formatFreeSpace, formatLargestFolders } from './space.ts';

/** Converts node alarms to findings. Nodes that report the same alarm share a finding. */
export function* alarmFindings({ nodes, members, status }: HealthContext): Findings {
  const all = [...nodes]
    .flatMap(([id, { alarms }]) => alarms.map((alarm) => ({ id, ...alarm })))
    // Drop `behind` alarms for nodes that have caught up. Alarms linger for a few seconds to avoid repeated logging.
    .filter(({ id, kind }) => kind !== 'behind' || nodes.get(id)?.behind !== false)
    // The `no-cluster` finding already includes this alarm.
    .filter(
      ({ id, kind }) => kind !== 'cannot-join' || id !== status.nodeId || status.servers.length > 0,
    )
    // Sort `behind` alarms last, because lag may be a symptom of any other alarm.
    .sort((a, b) => Number(a.kind === 'behind') - Number(b.kind === 'behind'));
  for (const group of Map.groupBy(all, ({ message, remedy }) => `${message}\n${remedy}`).values()) {
    const { kind, subject, severity, message, remedy } = group[0] ?? {};
    const reporters = idsOf(group).toSorted();
    const since = new Date(Math.min(...group.map(({ sinceMs }) => sinceMs ?? 0)));
    const folders = kind?.startsWith('store-')
      ? formatLargestFolders(nodes.get(reporters[0] ?? ''))
      : '';
    yield {
      code: kind ?? '',
      severity: severity === 'critical' ? severity : 'warning',
      subjects: subject && idsOf(members).includes(subject) ? [subject] : reporters,
      what: `${reporters.join(', ')}: ${message}${folders}`,
      evidence: `${kind} alarm, active since ${since.toISOString()}${formatFreeSpace(kind, nodes, reporters)}`,
      fix: remedy ?? '',
      check: 'alarms',
    };
  }
}
