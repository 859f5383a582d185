import { access } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { changeFile, type NewFile, writeNewFile } from '../../pki/private-file.ts';
import { managedFileName } from '../../shared/cluster/names.ts';
import { type ConfigEntry, type RawValue, readConfigFile } from './config-file.ts';
import type { ConfigKeyName } from './config-keys.ts';

/** Setting values as written in a config file. Relative paths resolve against cert-dir. */
export type RememberedSettings = Readonly<Partial<Record<ConfigKeyName, RawValue>>>;

/**
 * The contents of managed.yaml, whose presence in cert-dir lets a node issue its own certificates. The CA key alone is
 * not enough: the CA from a trial may since have become a production cluster's offline CA.
 */
export interface ManagedFile {
  /** Empty until `mokv init`, a join or the first invitation, so that a one-off flag on a trial node does not stick. */
  readonly settings: RememberedSettings;
  /** The other members' gossip addresses. */
  readonly members: readonly string[];
  /** The serial of the invitation that this node joined with. */
  readonly invitation?: string | undefined;
  /** The RPC addresses in the invitation. Cleared once the node belongs to the cluster. */
  readonly invitedBy?: readonly string[] | undefined;
  /** Set by `mokv init` on an empty first node, and cleared once the node belongs to a cluster. */
  readonly mayBootstrap?: boolean | undefined;
  /** Set once the node has had a cluster's data. */
  readonly hadData?: boolean | undefined;
  /** The default for --endpoints on this machine. */
  readonly endpoint?: string | undefined;
  /** The names that the node added to its server certificate. It never removes any other name. */
  readonly addedHosts?: readonly string[] | undefined;
}

/** Keys that hold the node's state rather than a setting. */
const stateKeys = [
  'members',
  'invitation',
  'invited-by',
  'may-bootstrap',
  'had-data',
  'endpoint',
  'added-hosts',
] as const;

type StateKey = (typeof stateKeys)[number];

const header = `# Written by mokv. While this file exists, the node renews its own certificates.
# Flags, MOKV_* variables and the config file override the settings below. Delete a line to restore its default.
`;

export function managedFileIn(certDir: string): string {
  return join(certDir, managedFileName);
}

/** Whether the directory belongs to one node, whose settings the file stores. */
export function isRemembering(file: ManagedFile | undefined): boolean {
  return file?.settings['node-name'] !== undefined;
}

/** Resolves with undefined if the file does not exist. Rejects with CONFIG or FILE_PERMISSION. */
export async function readManagedFile(certDir: string): Promise<ManagedFile | undefined> {
  const entries = await readManagedEntries(certDir);
  return entries && toManagedFile(entries);
}

export async function readManagedEntries(
  certDir: string,
): Promise<readonly ConfigEntry[] | undefined> {
  const path = managedFileIn(certDir);
  return (await isAccessible(path)) ? readConfigFile(path) : undefined;
}

export function isSettingEntry({ key }: ConfigEntry): boolean {
  return !stateKeys.some((name) => name === key);
}

export function toManagedFile(entries: readonly ConfigEntry[]): ManagedFile {
  const list = (name: StateKey) => entries.flatMap(({ key, value }) => (key === name ? value : []));
  return {
    settings: Object.fromEntries(
      entries.filter(isSettingEntry).map(({ key, value }) => [key, value]),
    ),
    members: list('members'),
    invitation: list('invitation')[0],
    invitedBy: list('invited-by'),
    mayBootstrap: list('may-bootstrap')[0] === 'true',
    hadData: list('had-data')[0] === 'true',
    endpoint: list('endpoint')[0],
    addedHosts: list('added-hosts'),
  };
}

/** Replaces the file atomically, whatever it contains. */
export function writeManagedFile(certDir: string, file: ManagedFile): Promise<void> {
  return writeNewFile(toNewFile(certDir, file));
}

/**
 * Replaces the file with the result of `change`, unless that is undefined or the same. The node and `mokv init` may both
 * be writing, so `change` runs again if the file has changed in the meantime.
 */
export function changeManagedFile(
  certDir: string,
  change: (
    file: ManagedFile | undefined,
  ) => Promise<ManagedFile | undefined> | ManagedFile | undefined,
): Promise<void> {
  return changeFile(
    () => readManagedFile(certDir),
    async (file) => {
      const next = await change(file);
      return next && !isDeepStrictEqual(file, next) ? toNewFile(certDir, next) : undefined;
    },
  );
}

/** Changes some fields. Writes nothing if they already have these values, or if the file has been deleted. */
export function updateManagedFile(
  certDir: string,
  change: (file: ManagedFile) => Partial<ManagedFile>,
): Promise<void> {
  return changeManagedFile(certDir, (file) => file && { ...file, ...change(file) });
}

/** A three-way merge: applies the changes from `base` to `wanted`, except to fields that `current` has changed too. */
export function applyChanges<Fields extends object>(
  base: Fields,
  wanted: Fields,
  current: Fields,
): Fields {
  const merged = { ...current };
  for (const key in { ...base, ...wanted }) {
    if (!isDeepStrictEqual(base[key], current[key])) continue;
    if (key in wanted) merged[key] = wanted[key];
    else delete merged[key];
  }
  return merged;
}

/** Settings are private, because backup-command may contain a secret. */
function toNewFile(certDir: string, file: ManagedFile): NewFile {
  const state: Record<StateKey, RawValue | undefined> = {
    members: file.members,
    invitation: file.invitation,
    'invited-by': file.invitedBy,
    'may-bootstrap': file.mayBootstrap ? 'true' : undefined,
    'had-data': file.hadData ? 'true' : undefined,
    endpoint: file.endpoint,
    'added-hosts': file.addedHosts,
  };
  const lines = [
    ...Object.entries(file.settings),
    ...Object.entries(state).filter(([, value]) => value?.length),
  ].map(([key, value]) => `${key}: ${JSON.stringify(value)}\n`);
  return {
    path: managedFileIn(certDir),
    text: header + lines.join(''),
    access: isRemembering(file) ? 'private' : 'public',
    ifPresent: 'replace',
  };
}

/** An unusable cert-dir counts as unmanaged here. The startup checks report it if the node needs it. */
function isAccessible(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}
