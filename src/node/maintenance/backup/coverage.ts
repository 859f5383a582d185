/** Decides which members count as saving backups. Pure: no clock or I/O. */
import { MokvError } from '../../../shared/errors.ts';
import type { BackupCoverage } from '../../kv/trust.ts';

export interface ObservedMember {
  readonly id: string;
  /** The names of the member's backup settings: empty without backup-dir, and undefined while the member is down. */
  readonly settings: readonly string[] | undefined;
}

/**
 * Returns what the cluster should have on record, given its current members. A member that is down keeps its recorded
 * settings. Undefined if the cluster has never had scheduled backups.
 */
export function nextCoverage(
  recorded: BackupCoverage | undefined,
  observed: readonly ObservedMember[],
): BackupCoverage | undefined {
  const members = observed.flatMap(({ id, settings: current }) => {
    const settings = current ?? recorded?.members.find((one) => one.id === id)?.settings ?? [];
    return settings.length > 0 ? { id, settings: [...settings] } : [];
  });
  if (members.length > 0) return { members, dismissed: false };
  return recorded?.dismissed === false ? { members, dismissed: false } : recorded;
}

/** @throws CONDITION_FAILED if a member still has backup-dir, because its backups would not be monitored. */
export function dismissCoverage(coverage: BackupCoverage | undefined): BackupCoverage | undefined {
  const names = coverage?.members.map(({ id }) => id).join(', ');
  if (!names) return coverage && { members: [], dismissed: true };
  throw new MokvError('CONDITION_FAILED', `backup-dir is still set on ${names}`, {
    hint: "restart those members without their backup settings, including any in managed.yaml, or remove any that are gone for good with 'mokv member remove'",
  });
}

/** Each setting's letter in the gossip tag. Names would not fit, because all tags share 512 bytes. */
const letters = {
  'backup-dir': 'd',
  'backup-every': 'e',
  'backup-keep': 'k',
  'backup-keep-daily': 'y',
  'backup-command': 'c',
} as const;

type Setting = keyof typeof letters;

const settingNames = Object.keys(letters) as Setting[];

/** Encodes which backup settings a node has, never their values. Undefined if it has none. */
export function formatSettingsTag(isSet: (name: Setting) => boolean): string | undefined {
  return settingNames.map((name) => (isSet(name) ? letters[name] : '')).join('') || undefined;
}

export function parseSettingsTag(tag: string): string[] {
  return settingNames.filter((name) => tag.includes(letters[name]));
}
