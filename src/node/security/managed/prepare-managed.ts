import { readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { makePrivateDirectory } from '../../../pki/private-file.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { LoadedConfig } from '../../config/load-config.ts';
import {
  changeManagedFile,
  isRemembering,
  type ManagedFile,
  readManagedFile,
} from '../../config/managed-file.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import type { Logger } from '../../runtime/logger.ts';
import { checkDirectory } from '../../storage/check-access.ts';
import { readDataOwner } from '../../storage/node-file.ts';
import { findOtherDataDir, managesCertificates, renewalFailureHint } from './managed-directory.ts';
import { planRenewal, type RenewalInput, reissue, restrictKeys } from './own-certificates.ts';

export interface StartupRenewal {
  /** The certificates that were issued, or in a dry run would be. */
  readonly files: readonly string[];
  /** Why renewal failed. The node still starts if its current certificates are usable. */
  readonly failure?: MokvError;
}

/** Reissues a managed node's certificates before they are checked. Resolves with undefined on an unmanaged node. */
export async function renewAtStartup(
  { nodeName, managed }: NodeConfig,
  mode: 'write' | 'dry run',
  log: Logger,
): Promise<StartupRenewal | undefined> {
  const stored = managed && (await readManagedFile(managed.directory));
  if (!managed || !stored || !(await managesCertificates(managed, stored))) return undefined;
  const { directory } = managed;
  const file = isRemembering(stored)
    ? { ...stored, settings: { ...stored.settings, ...managed.settings } }
    : stored;
  const input: RenewalInput = { nodeName, managed, file, now: new Date() };
  try {
    const { due, foreign } = await planRenewal(input);
    if (mode === 'write') await restrictKeys(directory, foreign, log);
    if (due.length > 0) await checkDirectory(directory);
    if (mode === 'write') await reissue(due, input, log);
    return { files: due.map(({ base }) => join(directory, `${base}.pem`)) };
  } catch (error) {
    const code = error instanceof MokvError ? error.code : 'CONFIG';
    const hint = renewalFailureHint(error, directory);
    return {
      files: [],
      failure: new MokvError(code, `cannot renew certificates: ${messageOf(error)}`, { hint }),
    };
  }
}

/** Marks cert-dir as managed if this start will create a CA. Runs first, so that an interrupted start can resume. */
export async function markNewAuthority({
  config,
  provisionDirectory: directory,
}: LoadedConfig): Promise<void> {
  if (config.managed === undefined || directory === undefined) return;
  const names = await readdir(directory).catch((): string[] => []);
  const hasAny = (...bases: string[]) => bases.some((base) => names.includes(`${base}.pem`));
  const hasCertificates = hasAny('ca', 'server', 'peer', 'root-client');
  const file = await readManagedFile(directory);
  if (file === undefined) {
    if (hasCertificates || hasAny('ca-key')) return;
    await makePrivateDirectory(directory);
    return changeManagedFile(directory, (found) => found ?? { settings: {}, members: [] });
  }
  // An interrupted first start may have left a key without its certificate. Renewal repairs the other pairs.
  const base = hasCertificates ? 'nobody-client' : 'ca';
  if (isRemembering(file) || hasAny(base) || !hasAny(`${base}-key`)) return;
  const key = join(directory, `${base}-key.pem`);
  await rename(key, `${key}.old`);
}

/** Explains an empty data directory on a node that has run before, and rejects a second node in the same cert-dir. */
export async function checkRememberedData(config: NodeConfig, log: Logger): Promise<void> {
  const { managed, dataDir, nodeName } = config;
  const file = managed && (await readManagedFile(managed.directory));
  if (!managed || !file || (await readDataOwner(dataDir)) !== undefined) return;
  const other = await findOtherDataDir(config, managed.directory, file);
  if (other !== undefined) {
    throw new MokvError(
      'CONFIG',
      `${managed.directory} belongs to node ${nodeName}, whose data is in ${other}, not ${dataDir}`,
      {
        hint: `to run a second node, give it its own --cert-dir; to change the data directory, move ${other} first`,
      },
    );
  }
  if (file.hadData && !config.bootstrap) {
    log.warn({ warning: describeLostData(config, file) }, 'data directory is empty');
  }
}

function describeLostData({ dataDir, nodeName }: NodeConfig, file: ManagedFile): string {
  const members = file.members.length > 0 ? ` (${file.members.join(', ')})` : '';
  return (
    `${dataDir} is empty, but ${nodeName} has run before, so it waits to get the data from its cluster${members}; ` +
    "if that cluster is gone, restart with --bootstrap to create an empty one, then run 'mokv snapshot restore FILE' if you have a backup"
  );
}
