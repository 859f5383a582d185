import type { BackupCoverage } from './trust.ts';

/**
 * The record of a cluster that has never had scheduled backups, but holds data from one that did. Nodes of release 0.5
 * would drop a new field, and their state would differ. They store this form unchanged, and read it as a dismissal.
 */
export const restoredCoverage: BackupCoverage = {
  members: [{ id: '', settings: [] }],
  dismissed: true,
};

/** Converts a record for clients. Those of release 0.5 would report the member of `restoredCoverage` as down. */
export function toCoverageMessage(coverage: BackupCoverage | undefined) {
  const restored = coverage?.dismissed && coverage.members.length > 0;
  return restored ? { dismissed: true, restored } : (coverage ?? null);
}
