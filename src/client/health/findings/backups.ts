import type { mokv } from '../../../api/gen/messages.js';
import { formatAge } from '../../../shared/text/quantity.ts';
import { type ClusterView, hasRecentContact, memberStatuses } from '../cluster-view.ts';
import { type Findings, idsOf } from '../finding.ts';

const limits = {
  /** Age thresholds, in backup intervals, at which a backup counts as late and as missing. */
  latePeriods: 1.5,
  missingPeriods: 3,
  /**
   * Grace period before a backup counts as late or missing, because the nodes need a few seconds to agree on which node
   * runs the backup.
   */
  slackMs: 10_000,
} as const;

/** The gossip tag advertised by nodes that have backup-dir set. */
const backupTag = 'backup';

interface BackupVerdict {
  readonly state: 'ok' | 'warning' | 'critical';
  readonly text: string;
  /** The age of the newest backup in seconds; -1 if there is none. */
  readonly value: number;
}

export function* backupFindings(view: ClusterView): Findings {
  const newest = newestBackup(view);
  const restored = view.status.backupCoverage?.restored;
  if (haveStopped(view) && (newest || restored)) {
    yield {
      code: 'backup-stopped',
      severity: newest ? 'warning' : 'notice',
      what: newest?.text ?? 'the restored data has no scheduled backups: no member has backup-dir',
      evidence: `${newest ? 'this cluster' : 'the cluster that saved the data'} had scheduled backups`,
      fix: "restart the members with backup-dir and your other backup settings, or run 'mokv snapshot dismiss' to do without",
      check: 'backup',
    };
    return;
  }
  if (newest === undefined) return;
  yield* locationFindings(view);
  const { state, text, value } = newest;
  const failures = [...view.nodes].flatMap(([id, { backup }]) =>
    backup?.failure ? { id, failure: backup.failure } : [],
  );
  const hasFailed = failures.length > 0;
  if (state === 'ok' && !hasFailed) return;
  yield {
    code: hasFailed ? 'backup-failed' : 'backup-late',
    severity: state === 'critical' || (value < 0 && hasFailed) ? 'critical' : 'warning',
    subjects: idsOf(failures),
    what: [text, ...failures.map(({ id, failure }) => `on ${id} ${failure}`)].join('; '),
    evidence: 'backup status reported by the reachable nodes',
    fix: "run 'mokv events' to see recent backup attempts",
    check: 'backup',
  };
}

/** These are notices, because backup-dir may be on shared storage, which no node can detect. */
function* locationFindings(view: ClusterView): Findings {
  const { servers, backupCoverage } = view.status;
  const savers = backupCoverage?.members ?? [];
  const saver = savers.length === 1 && servers.length > 1 ? savers[0] : undefined;
  if (saver && !saver.settings?.includes('backup-command')) {
    yield {
      code: 'backup-single-node',
      severity: 'notice',
      what: `only ${saver.id} saves backups, so losing its machine may lose them all`,
      evidence: `no other member has backup-dir, and ${saver.id} has no backup-command`,
      fix: 'set backup-dir on the other members too',
      check: 'backup',
    };
  }
  const holder = newestStatus(view)?.lastSuccessNode;
  const isAvailable = (id: string): boolean =>
    servers.some((server) => server.id === id) &&
    (view.nodes.has(id) || hasRecentContact(view, id));
  if (!holder || isAvailable(holder)) return;
  yield {
    code: 'backup-unreachable',
    severity: 'notice',
    what: `the last backup was saved by ${holder}, which is unreachable or removed`,
    evidence: 'no other member has saved a backup since, which requires a quorum',
    fix: "run 'mokv snapshot list' to see which backups are available",
    check: 'backup',
  };
}

function newestStatus({ nodes }: ClusterView): mokv.v1.IBackupStatus | undefined {
  return [...nodes.values()]
    .flatMap(({ backup }) => backup ?? [])
    .toSorted((a, b) => (b.lastSuccessMs ?? 0) - (a.lastSuccessMs ?? 0))[0];
}

/** Whether the cluster has had scheduled backups, and no member has backup-dir now. */
function haveStopped(view: ClusterView): boolean {
  const coverage = view.status.backupCoverage;
  if (!coverage || coverage.members?.length) return false;
  // Gossip may not have spread the settings of a member that has just restarted.
  return memberStatuses(view).every(([, { backup }]) => !backup);
}

/** Evaluates the newest backup reported by any node. Returns undefined if the cluster expects no backups. */
export function newestBackup(view: ClusterView): BackupVerdict | undefined {
  const {
    status: { backupCoverage: coverage },
    pool,
    now,
  } = view;
  if (haveStopped(view)) {
    const text = 'scheduled backups have stopped: no member has backup-dir';
    return coverage?.dismissed ? undefined : { state: 'warning', text, value: -1 };
  }
  const newest = newestStatus(view);
  if (newest !== undefined) return backupAge(newest, now);
  const unresponsive =
    coverage?.members?.map(({ id }) => id) ??
    (pool?.members ?? [])
      .filter(({ status, tags }) => status !== 'left' && tags?.[backupTag] !== undefined)
      .map(({ name }) => name);
  if (unresponsive.length === 0) return undefined;
  const text = `no node with backup-dir is responding: ${unresponsive.join(', ')}`;
  return { state: 'warning', text, value: -1 };
}

/** Evaluates the age of the newest backup that a node reports. `now` is in Unix milliseconds. */
export function backupAge(backup: mokv.v1.IBackupStatus, now: number): BackupVerdict {
  const { lastSuccessMs, lastSuccessNode } = backup;
  const intervalMs = backup.intervalMs ?? 0;
  if (!lastSuccessMs) return { state: 'warning', text: 'no backup has succeeded yet', value: -1 };
  const ageMs = Math.max(now - lastSuccessMs, 0);
  const value = Math.floor(ageMs / 1000);
  if (lastSuccessMs - now > intervalMs + limits.slackMs) {
    const date = new Date(lastSuccessMs).toISOString();
    const text = `the last backup, by ${lastSuccessNode}, is dated in the future (${date}); check the clocks`;
    return { state: 'warning', text, value };
  }
  const text = `last backup ${formatAge(ageMs)} ago by ${lastSuccessNode}`;
  const periods = (ageMs - limits.slackMs) / intervalMs;
  if (periods <= limits.latePeriods) return { state: 'ok', text, value };
  const state = periods > limits.missingPeriods ? 'critical' : 'warning';
  return { state, text: `${text}, expected every ${formatAge(intervalMs)}`, value };
}
