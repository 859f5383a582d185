import type { Stats } from 'node:fs';
import { realpath, stat } from 'node:fs/promises';
import { dirname } from 'node:path';
import { MokvError, withHint } from '../shared/errors.ts';
import { areReadableFilesAllowed } from '../shared/files/private-mode.ts';
import { readSmallFile } from '../shared/files/small-file.ts';
import { sh } from '../shared/text/hint.ts';

/** The user and group of the reading process. */
interface Reader {
  readonly uid: number;
  readonly gid: number;
}

/** The file attributes that determine read access. */
interface KeyFile extends Pick<Stats, 'mode' | 'uid' | 'gid'> {
  readonly path: string;
  /** Whether the file is a mounted Secret, on which chmod has no effect. */
  readonly isMountedSecret: boolean;
  /** Whether the file is on an fsGroup volume, where the kubelet grants the group access on every mount. */
  readonly hasFsGroup: boolean;
}

/** Setgid plus group rwx, which the kubelet sets on each directory of an fsGroup volume. */
const volumeBits = 0o2070;

const kubernetesHint =
  "set defaultMode: 0440 on the Secret's volume, and fsGroup in the pod's securityContext";

/**
 * Reads a private key or gossip key file. Rejects with CONFIG if its permissions are too open, and with FILE_PERMISSION
 * if it is unreadable. Both errors include a fix.
 */
export async function readSecretFile(path: string, bytesMax: number): Promise<Buffer> {
  const reader = currentReader();
  const rules = { bytesMax, isRegular: true, isSecret: true };
  const { bytes, stats } = await readSmallFile(path, rules).catch((error: unknown) =>
    explainDenial(error, path, reader),
  );
  if (!areReadableFilesAllowed()) checkKeyPermissions(await inspectKeyFile(path, stats), reader);
  return bytes;
}

/** Returns the error that `readSecretFile` would report for a key whose permissions are too open, if any. */
export async function findOpenPermissions(path: string): Promise<MokvError | undefined> {
  try {
    checkKeyPermissions(await inspectKeyFile(path, await stat(path)), currentReader());
    return undefined;
  } catch (error) {
    return error instanceof MokvError ? error : undefined;
  }
}

function currentReader(): Reader {
  return { uid: process.geteuid?.() ?? 0, gid: process.getegid?.() ?? 0 };
}

/**
 * Requires owner-only access, except that a key owned by root or another user may be group-readable. That is how
 * Kubernetes (fsGroup), Debian (ssl-cert) and systemd (credentials) share keys with a service.
 */
export function checkKeyPermissions(file: KeyFile, reader: Reader): void {
  const { path, mode, uid } = file;
  const isShared = uid === 0 || uid !== reader.uid;
  const allowedGroupBits = file.hasFsGroup ? 0o060 : isShared ? 0o040 : 0;
  if ((mode & 0o077 & ~allowedGroupBits) === 0) return;
  const octal = (mode & 0o777).toString(8).padStart(4, '0');
  const rule =
    uid === reader.uid
      ? 'a key must be accessible only to its owner'
      : 'a key file must be accessible only to its owner (group read access is also allowed)';
  throw new MokvError('CONFIG', `${path} has mode ${octal}: ${rule}`, {
    hint: file.isMountedSecret ? kubernetesHint : modeHint(file, reader),
  });
}

function modeHint({ path, uid, gid, mode }: KeyFile, reader: Reader): string {
  if ((mode & 0o777) === 0o777)
    return `${sh`chmod 600 ${path}`}; if its file system has no permissions, pass --allow-readable-files`;
  if (uid === reader.uid) return String(sh`chmod 600 ${path}`);
  const group = gid === reader.gid ? '' : `${sh`chgrp ${reader.gid} ${path}`} && `;
  return `as root: ${group}${sh`chmod 640 ${path}`}`;
}

async function explainDenial(error: unknown, path: string, reader: Reader): Promise<never> {
  if (!(error instanceof MokvError) || error.code !== 'FILE_PERMISSION') throw error;
  const stats = await stat(path).catch(() => undefined);
  const hint =
    stats === undefined
      ? `user ${reader.uid} cannot access a parent directory; to find which, run: namei -l ${path}`
      : denialHint(await inspectKeyFile(path, stats), reader);
  throw withHint(error, hint);
}

/** Suggests the narrowest change that grants `reader` access. */
export function denialHint(file: KeyFile, reader: Reader): string {
  if (file.isMountedSecret) return kubernetesHint;
  const isSharedWithGroup = (file.mode & 0o040) !== 0 && file.gid !== 0 && file.uid !== reader.uid;
  if (!isSharedWithGroup) return modeHint(file, reader);
  return `add user ${reader.uid} to group ${file.gid}, which has read access; in a systemd unit: SupplementaryGroups=${file.gid}`;
}

/** Detects mounted Secrets by their symlinks into a directory such as `..2026_01_31_12_00_00.123`. */
async function inspectKeyFile(path: string, { mode, uid, gid }: Stats): Promise<KeyFile> {
  const target = await realpath(path).catch(() => path);
  const folder = await stat(dirname(target)).catch(() => undefined);
  return {
    path,
    mode,
    uid,
    gid,
    isMountedSecret: /\/\.\.\d{4}_/.test(target),
    hasFsGroup: folder?.gid === gid && (folder.mode & volumeBits) === volumeBits,
  };
}
