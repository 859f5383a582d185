import type { mokv } from '../../../api/gen/messages.js';
import { sh } from '../../../shared/text/hint.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { Finding, Findings, HealthContext } from '../finding.ts';

const code = 'quota-nearly-full';

export function isAboutQuotas(finding: Finding): boolean {
  return finding.code === code;
}

/** Every node has the same quotas, so one node's report stands for the cluster. */
export function* quotaFindings({ status: { space } }: HealthContext): Findings {
  const quotas = space?.fullestQuotas ?? [];
  if (quotas.length === 0) return;
  const texts = quotas.map(
    (one) =>
      `${nameOf(one)} uses ${formatBytes(one.usedBytes ?? 0)} of its ${formatBytes(one.quotaBytes ?? 0)} quota`,
  );
  const more = space?.moreQuotas ? `, and ${space.moreQuotas} more are nearly full` : '';
  const prefix = quotas[0]?.prefix || 'PREFIX';
  yield {
    code,
    severity: 'warning',
    what: `${texts.join(', ')}${more}`,
    evidence: 'a write that would exceed a quota is rejected; other prefixes are not affected',
    fix: `${sh`mokv du ${prefix}`}; then delete keys, or ask an administrator to raise the quota`,
  };
}

/** Returns the end of a store alarm's finding, which is empty if the node has named no folders. */
export function formatLargestFolders(node: mokv.v1.StatusResponse | undefined): string {
  const texts = (node?.space?.largestFolders ?? []).map((folder) => {
    const [used, retained] = [folder.usedBytes ?? 0, folder.retainedBytes ?? 0];
    const note = retained > used ? ` (${formatBytes(retained)} in retained versions)` : '';
    return `${nameOf(folder)} ${formatBytes(used + retained)}${note}`;
  });
  return texts.length === 0 ? '' : `; largest folders: ${texts.join(', ')}`;
}

/** Returns the end of an alarm's evidence, which is empty unless the alarm is about disk space. */
export function formatFreeSpace(
  kind: unknown,
  nodes: HealthContext['nodes'],
  ids: readonly string[],
): string {
  if (kind !== 'disk-full' && kind !== 'disk-nearly-full') return '';
  const byText = Map.groupBy(ids, (id) => formatDisk(nodes.get(id)));
  return [...byText]
    .map(([text, group]) => (text ? `; ${text} on ${group.join(', ')}` : ''))
    .join('');
}

/** Returns '' if the node has not reported its disk. */
export function formatDisk({ diskBytes, diskFreeBytes }: mokv.v1.IStatusResponse = {}): string {
  return diskBytes ? `${formatBytes(diskFreeBytes ?? 0)} free of ${formatBytes(diskBytes)}` : '';
}

function nameOf({ prefix }: mokv.v1.IFolderUsage): string {
  return prefix ? quoted(prefix) : '(hidden)';
}
