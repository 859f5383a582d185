import {
  access,
  constants,
  lstat,
  mkdtemp,
  readdir,
  readlink,
  rm,
  writeFile,
} from 'node:fs/promises';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { MokvError, withHint } from '../errors.ts';
import { errnoCodeOf, toFileError } from './file-error.ts';
import { checkPrivateDirectory } from './private-mode.ts';
import { readSmallText } from './small-file.ts';

type Prefix = `mokv-${string}`;

/** Identifies the process that uses a directory, as "PID SCOPE". A directory without this file is never deleted. */
const ownerFile = '.owner';

/**
 * Creates a private directory in the system's temporary directory, which the caller must remove. If the process is
 * killed first, the user's next call removes it.
 */
export async function createTemporaryDirectory(prefix: Prefix): Promise<string> {
  const scope = await pidScope();
  // A container whose root file system or volume is read-only still has a writable /dev/shm.
  const denial = await access(tmpdir(), constants.W_OK).catch(errnoCodeOf);
  const parent = denial === 'EROFS' ? '/dev/shm' : tmpdir();
  await checkPrivateDirectory(parent);
  await removeAbandoned(parent, scope);
  const path = await mkdtemp(join(parent, prefix)).catch(rethrowTemporaryError(parent));
  // Ignore a full disk, so that the caller reports it and removes the directory.
  await writeFile(join(path, ownerFile), `${process.pid} ${scope}`).catch(() => undefined);
  return path;
}

/** Lets a directory from `createTemporaryDirectory` outlive this process. */
export function keepTemporaryDirectory(path: string): Promise<void> {
  return rm(join(path, ownerFile), { force: true });
}

/** Identifies the host and PID namespace. Containers and hosts can share a directory, but not each other's PIDs. */
async function pidScope(): Promise<string> {
  return `${hostname()} ${await readlink('/proc/self/ns/pid').catch(() => '')}`;
}

async function removeAbandoned(parent: string, scope: string): Promise<void> {
  for (const name of await readdir(parent).catch(() => [])) {
    if (!name.startsWith('mokv-')) continue;
    const path = join(parent, name);
    try {
      if (await isAbandoned(path, scope)) await rm(path, { recursive: true });
    } catch {
      // The directory has no owner file, or another process is removing it.
    }
  }
}

async function isAbandoned(path: string, scope: string): Promise<boolean> {
  const found = await lstat(path);
  if (!found.isDirectory() || found.uid !== process.geteuid?.()) return false;
  const owner = await readSmallText(join(path, ownerFile));
  const [, pid, ownerScope] = /^(\d+) (.*)$/.exec(owner) ?? [];
  return ownerScope === scope && hasExited(Number(pid));
}

function hasExited(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return errnoCodeOf(error) === 'ESRCH';
  }
}

/** Returns a handler for a failed write to a temporary file or directory, which names the variable to change. */
export function rethrowTemporaryError(path: string): (error: unknown) => never {
  return (error) => {
    if (error instanceof MokvError) throw error;
    throw withHint(
      toFileError(error, 'write to', path),
      'set TMPDIR to a writable directory with enough space',
    );
  };
}
