import type { BackupCoverage } from './trust.ts';

/**
 * The record of a cluster that has never had scheduled backups, but holds data from one that did. Stored logs and
 * snapshots have it in this form, and another form would need a new cluster version.
 */
export const restoredCoverage: BackupCoverage = {
  members: [{ id: '', settings: [] }],
  dismissed: true,
};

/** Converts a record for clients, which expect `restored` instead of the placeholder member of `restoredCoverage`. */
export function toCoverageMessage(coverage: BackupCoverage | undefined) {
  const restored = coverage?.dismissed && coverage.members.length > 0;
  return restored ? { dismissed: true, restored } : (coverage ?? null);
}
