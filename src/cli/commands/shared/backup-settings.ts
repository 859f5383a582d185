import type { mokv } from '../../../api/gen/messages.js';
import type { LocalRun } from '../../framework/command-context.ts';
import { printWarning } from '../../framework/output/output.ts';

type Status = mokv.v1.StatusResponse | undefined;

/** Names the backup settings that an invited node has to be given. */
export async function warnOfUncopiedSettings(run: LocalRun, status: Status): Promise<void> {
  const members = status?.backupCoverage?.members ?? [];
  if (members.length === 0) return;
  const ids = members.map(({ id }) => id).join(', ');
  await printWarning(
    run,
    `the new node does not inherit the backup settings of ${ids}: ${settingsOf(members).join(', ')}`,
    'set them on the new node too, so that backups continue when a machine fails or is replaced',
  );
}

/** Names the backup settings that the cluster loses with this member. */
export async function warnOfLostSettings(run: LocalRun, status: Status, id: string): Promise<void> {
  const members = status?.backupCoverage?.members ?? [];
  const kept = settingsOf(members.filter((one) => one.id !== id));
  const lost = settingsOf(members).filter((name) => !kept.includes(name));
  if (lost.length === 0) return;
  const effect = kept.length === 0 ? ', so scheduled backups stop without it' : '';
  await printWarning(
    run,
    `only ${id} has ${lost.join(', ')}${effect}`,
    'add the missing settings to the other members, and restart them one at a time',
  );
}

function settingsOf(members: readonly mokv.v1.IBackupMember[]): string[] {
  return [...new Set(members.flatMap(({ settings }) => settings ?? []))];
}
