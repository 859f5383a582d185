import { constants, type Stats } from 'node:fs';
import {
  access,
  chmod,
  type FileHandle,
  lstat,
  mkdtemp,
  open,
  readdir,
  readFile,
  rename,
  rm,
  rmdir,
  stat,
  unlink,
} from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { MokvError } from '../../errors.ts';
import { wrapError } from '../../failures.ts';
import { sh } from '../../text/hint.ts';
import { unixTimeMs } from '../../time/unix-time.ts';
import { errnoCodeOf, toFileError } from '../file-error.ts';
import { privateMode } from '../replace-files.ts';
import type { SmallFile } from '../small-file.ts';
import { copyAttributes } from './file-attributes.ts';

const limits = {
  /** Age at which a copy counts as abandoned. Another `mokv run` may still be validating a newer one. */
  abandonedMs: 24 * 60 * 60 * 1000,
} as const;

/** An output is drafted as `.mokv-XXXXXX/draft`, and then staged as `.mokv-XXXXXX.NAME`. */
const workspacePrefix = '.mokv-';
const draftName = 'draft';

const copyPattern = /^\.mokv-[A-Za-z\d]{6}(?:\.(.+))?$/s;

const stickyBit = 0o1000;

export interface OutputFile {
  /** The absolute path, with symlinks resolved. */
  readonly path: string;
  readonly bytes: Buffer;
  readonly mode: number;
  readonly old: SmallFile | undefined;
  /** If true, the file is owned by the current user and inherits no attributes from the old file. */
  readonly isPrivate?: boolean;
}

export interface StagedFile {
  readonly path: string;
  /**
   * Whether the staged file can be renamed over the output file. If not, it is used only for validation, and the output
   * file must be written in place.
   */
  readonly canRename: boolean;
}

/**
 * Writes an output file's new content to a hidden temporary file whose name ends with the output's name. Returns
 * undefined if the output must be written in place and no copy is needed for validation. An output with other hard
 * links is still replaced by a rename, so that links created by backup and deduplication tools keep the old content.
 */
export async function stageFile(
  file: OutputFile,
  { isValidated }: { readonly isValidated: boolean },
): Promise<StagedFile | undefined> {
  const { path, old } = file;
  if (path.endsWith('/')) throw new MokvError('CONFIG', `cannot write ${path}: it is a directory`);
  try {
    const isReplaceable = !old || (await canReplace(path, old.stats));
    if (!isReplaceable && !isValidated) return undefined;
    const copy = await writeCopy(file, dirname(path));
    return { path: copy.path, canRename: isReplaceable && copy.canRename };
  } catch (error) {
    const failure = toWriteError(error, path);
    if (!old || failure.code !== 'FILE_PERMISSION') throw failure;
    return isValidated ? stageInTempDir(file) : undefined;
  }
}

/**
 * Whether the file can be replaced by a rename. That is impossible for a mount point, or for another user's file in a
 * sticky directory such as /tmp.
 */
async function canReplace(path: string, { uid }: Stats): Promise<boolean> {
  const directory = await stat(dirname(path));
  const mayUnlink = [0, uid, directory.uid].includes(process.geteuid?.() ?? 0);
  if (directory.mode & stickyBit && !mayUnlink) return false;
  // Detect mount points via mountinfo, because comparing device numbers would miss a bind mount within one file system.
  const mounts = await readFile('/proc/self/mountinfo', 'utf8').catch(() => '');
  const escaped = path.replace(
    /[ \t\n\\]/g,
    (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`,
  );
  return !mounts.split('\n').some((line) => line.split(' ')[4] === escaped);
}

/**
 * Stages the file in the temp directory, or else in /dev/shm, which is often the only writable directory in a container
 * with a read-only root file system.
 */
async function stageInTempDir(file: OutputFile): Promise<StagedFile> {
  // Restrict the staged file to the current user. In a shared temp directory, it is not protected by the permissions of
  // the output file's directory.
  const privateFile = { ...file, mode: file.mode & 0o700, isPrivate: true };
  for (const directory of [tmpdir(), '/dev/shm']) {
    const copy = await writeCopy(privateFile, directory).catch(() => undefined);
    if (copy) return { path: copy.path, canRename: false };
  }
  throw new MokvError(
    'FILE_PERMISSION',
    `cannot create a temporary copy of ${file.path} in its directory or in ${tmpdir()}`,
    { hint: 'set TMPDIR to a writable directory' },
  );
}

async function writeCopy(file: OutputFile, directory: string): Promise<StagedFile> {
  await removeAbandonedCopies(directory, basename(file.path));
  // Prepare the file in a private directory. Its permissions are set in several steps, and another user who opened it
  // between those steps could read the content later.
  const workspace = await mkdtemp(`${directory}/${workspacePrefix}`);
  const draft = `${workspace}/${draftName}`;
  const path = `${workspace}.${basename(file.path)}`;
  try {
    // Fix the directory's mode if a umask such as 177 removed the owner's write or search permission.
    await access(workspace, constants.W_OK | constants.X_OK).catch(() => chmod(workspace, 0o700));
    const handle = await open(draft, 'wx', privateMode);
    let canRename: boolean;
    try {
      canRename = await setPermissions(handle, file);
      await handle.writeFile(file.bytes);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(draft, path);
    return { path, canRename };
  } finally {
    await rm(workspace, { recursive: true }).catch(() => undefined);
  }
}

/**
 * Gives the staged copy the output file's permissions. If they can't be reproduced, restricts the copy to its owner and
 * returns false.
 */
async function setPermissions(handle: FileHandle, file: OutputFile): Promise<boolean> {
  const { path, mode, old, isPrivate } = file;
  const isEquivalent = !old || isPrivate || (await copyAttributes(path, old.stats, handle, mode));
  const wanted = isEquivalent ? mode : mode & 0o700;
  // Skip chmod if the mode is already correct, because even a no-op chmod can discard an NFSv4 ACL.
  if (((await handle.stat()).mode & 0o7777) !== wanted) await handle.chmod(wanted);
  return isEquivalent;
}

export function toWriteError(error: unknown, path: string): MokvError {
  const failure = toFileError(error, 'write', path);
  switch (errnoCodeOf(error)) {
    case 'EROFS':
      return wrapError(failure, {
        message: `cannot write ${path}: it is on a read-only mount`,
        hint: 'mount it read-write, or use a path on a writable volume',
      });
    case 'ENOENT':
      return wrapError(failure, { hint: `create its directory: ${sh`mkdir -p ${dirname(path)}`}` });
    default:
      return failure;
  }
}

/** Removes the drafts, and the staged copies of the output `outputName`, that killed processes left. Never rejects. */
async function removeAbandonedCopies(directory: string, outputName: string): Promise<void> {
  for (const name of await readdir(directory).catch(() => [])) {
    const match = copyPattern.exec(name);
    if (match === null) continue;
    const path = join(directory, name);
    try {
      const found = await lstat(path);
      if (unixTimeMs() - found.mtimeMs < limits.abandonedMs) continue;
      if (match[1] === outputName) await unlink(path);
      else if (match[1] === undefined && found.isDirectory()) await removeWorkspace(path);
    } catch {
      // The entry is not ours, or another process has removed it.
    }
  }
}

/** Requires a lone draft, because a user's directory such as `.mokv-backup` also matches the pattern. */
async function removeWorkspace(path: string): Promise<void> {
  if ((await readdir(path)).join('/') !== draftName) return;
  await unlink(join(path, draftName));
  await rmdir(path);
}
