import type { Stats } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { MokvError, withHint } from '../shared/errors.ts';
import { readSmallFile } from '../shared/files/small-file.ts';

/** Who reads a file. */
interface Reader {
  readonly uid: number;
  readonly gid: number;
}

/** What decides who can read a file. */
interface KeyFile extends Pick<Stats, 'mode' | 'uid' | 'gid'> {
  readonly path: string;
  /** The kubelet has put it there, and no chmod changes it. */
  readonly isOfKubernetes: boolean;
  /** It lies on a volume with fsGroup, where the kubelet gives all files to that group at each mount. */
  readonly isOfVolumeGroup: boolean;
}

/** Setgid and all rights of the group: what the kubelet adds to each directory of a volume with fsGroup. */
const volumeBits = 0o2070;

const kubernetesHint =
  "set defaultMode: 0440 on the Secret's volume, and fsGroup in the securityContext of the pod";

/**
 * Reads a private key or the gossip keys. Rejects with CONFIG if others can use the file, and with FILE_PERMISSION if
 * this process cannot; the hint says what to change.
 */
export async function readSecretFile(path: string, bytesMax: number): Promise<Buffer> {
  const reader = { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 };
  const { bytes, stats } = await readSmallFile(path, { bytesMax, isRegular: true }).catch(
    (error: unknown) => explainDenial(error, path, reader),
  );
  refuseOpenKey(await keyFileOf(path, stats), reader);
  return bytes;
}

/**
 * A key is its owner's alone. Root or another user may lend one to a group for reading: Kubernetes (fsGroup), Debian
 * (ssl-cert) and systemd (credentials) hand keys to a service in that way.
 */
export function refuseOpenKey(file: KeyFile, reader: Reader): void {
  const { path, mode, uid } = file;
  const isLent = uid === 0 || uid !== reader.uid;
  const groupMay = file.isOfVolumeGroup ? 0o060 : isLent ? 0o040 : 0;
  if ((mode & 0o077 & ~groupMay) === 0) return;
  const shown = (mode & 0o777).toString(8).padStart(4, '0');
  const rule =
    uid === reader.uid
      ? "a key must be its owner's alone"
      : 'besides its owner, only its group may read a key';
  throw new MokvError('CONFIG', `${path} has mode ${shown}: ${rule}`, {
    hint: file.isOfKubernetes ? kubernetesHint : modeHint(file, reader),
  });
}

function modeHint({ path, uid, gid }: KeyFile, reader: Reader): string {
  if (uid === reader.uid) return `chmod 600 ${path}`;
  const group = gid === reader.gid ? '' : `chgrp ${reader.gid} ${path} && `;
  return `as root: ${group}chmod 640 ${path}`;
}

async function explainDenial(error: unknown, path: string, reader: Reader): Promise<never> {
  if (!(error instanceof MokvError) || error.code !== 'FILE_PERMISSION') throw error;
  const stats = await stat(path).catch(() => undefined);
  const hint =
    stats === undefined
      ? `user ${reader.uid} may not enter a directory above it; this shows which: namei -l ${path}`
      : denialHint(await keyFileOf(path, stats), reader);
  throw withHint(error, hint);
}

/** What lets the reader in, and nobody else. */
export function denialHint(file: KeyFile, reader: Reader): string {
  if (file.isOfKubernetes) return kubernetesHint;
  const isLentToOthers = (file.mode & 0o040) !== 0 && file.gid !== 0 && file.uid !== reader.uid;
  if (!isLentToOthers) return modeHint(file, reader);
  return `add user ${reader.uid} to group ${file.gid}, which may read it; in a unit of systemd: SupplementaryGroups=${file.gid}`;
}

/** The files of a mounted Secret are links into a folder such as `..2026_01_31_12_00_00.123`. */
async function keyFileOf(path: string, { mode, uid, gid }: Stats): Promise<KeyFile> {
  const target = await realpath(path).catch(() => path);
  const folder = await stat(dirname(target)).catch(() => undefined);
  return {
    path,
    mode,
    uid,
    gid,
    isOfKubernetes: /\/\.\.\d{4}_/.test(target),
    isOfVolumeGroup: folder?.gid === gid && (folder.mode & volumeBits) === volumeBits,
  };
}
