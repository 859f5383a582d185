import { dirname, join } from 'node:path';
import { makePrivateDirectory } from '../../../pki/private-file.ts';
import { rethrowFileError } from '../../../shared/files/file-error.ts';
import { privateMode, replaceFiles } from '../../../shared/files/replace-files.ts';
import { writeManagedFile } from '../../config/managed-file.ts';
import { type Installation, removeJoinFile } from '../../membership/invitations/join-file.ts';
import { memberFileNames } from '../../membership/invitations/member-files.ts';
import { exists } from '../../storage/directory.ts';
import { asidePath, dataParts, setAside } from '../../storage/set-aside.ts';

/**
 * Puts the cluster's files in place, and resolves with the directories that hold the previous ones. Idempotent, so it
 * can resume after a crash at any point. The node issues its own certificates when it starts.
 */
export async function install(
  certDir: string,
  { aside, files, managed }: Installation,
): Promise<string[]> {
  const { label, dataDir } = aside;
  const moved: string[] = [];
  if (dataDir !== undefined) moved.push(await moveOnce(dataDir, label));
  // The labels differ, because cert-dir may also be the data directory.
  if (aside.files.length > 0)
    moved.push(await moveOnce(certDir, certificatesLabel(label), aside.files));
  for (const name of Object.keys(files)) await makePrivateDirectory(dirname(join(certDir, name)));
  await replaceFiles(
    ...Object.entries(files).map(([name, base64]) => ({
      path: join(certDir, name),
      content: Buffer.from(base64, 'base64'),
      mode: name.endsWith('-key.pem') || name === memberFileNames.gossipKeys ? privateMode : 0o644,
      suffix: '.tmp',
    })),
  );
  await writeManagedFile(certDir, managed);
  await removeJoinFile(certDir);
  return moved;
}

/** Returns a label for which nothing has been set aside yet. */
export async function findFreeLabel(
  certDir: string,
  dataDir: string,
  clusterId: string,
): Promise<string> {
  for (let number = 1; ; number += 1) {
    const label = number === 1 ? clusterId : `${clusterId}-${number}`;
    const paths = [asidePath(dataDir, label), asidePath(certDir, certificatesLabel(label))];
    if (!(await Promise.all(paths.map((path) => exists(path)))).includes(true)) return label;
  }
}

function certificatesLabel(label: string): string {
  return `${label}-certs`;
}

async function moveOnce(
  directory: string,
  label: string,
  names: readonly string[] = [...dataParts, 'gossip.snapshot'],
): Promise<string> {
  const path = asidePath(directory, label);
  if (!(await exists(path)))
    await setAside(directory, label, names).catch(rethrowFileError('write', path));
  return path;
}
