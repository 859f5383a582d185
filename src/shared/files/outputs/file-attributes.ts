import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Stats } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';

const limits = { timeoutMs: 10_000 } as const;

/**
 * The path through which the cp and ls subprocesses access the staged copy of an output file. They inherit the copy as
 * file descriptor 3. Passing its real path would be unsafe, because anyone with write access to the directory could
 * replace the file with a symlink.
 */
const copyPath = '/proc/self/fd/3';

/**
 * Gives `copy` the owner, group, ACL and extended attributes of the file at `path`. Returns whether `copy`, with the
 * mode `mode`, can replace that file without changing who has access. Uses GNU cp because Node.js has no ACL API.
 */
export async function copyAttributes(
  path: string,
  { uid, gid }: Stats,
  copy: FileHandle,
  mode: number,
): Promise<boolean> {
  try {
    // Preserve the owner and group, since a daemon's read access may depend on either. Only root can change the owner.
    await copy.chown(process.geteuid?.() === 0 ? uid : -1, gid);
  } catch {
    return false;
  }
  // The mode's group bits act as the POSIX ACL mask, so an ACL has no effect if they are all zero.
  const ignoresAcl = (mode & 0o070) === 0;
  try {
    if (process.platform !== 'linux') return !(await hasAcl(path, copy));
    // Use GNU cp, because Node has no API for ACLs or extended attributes. BusyBox cp rejects these options, which is
    // handled below.
    await runTool('cp', ['--attributes-only', '--preserve=mode,xattr', path, copyPath], copy);
    return ignoresAcl || (await hasAcl(path, copy)) === (await hasAcl(copyPath, copy));
  } catch {
    // The ACL could not be read or copied, e.g. on Alpine. An ACL can't grant more than the mode's group bits, so if
    // those don't exceed the "other" bits (as in mode 644), dropping the ACL locks nobody out. Allow the replacement in
    // that case, although ACL entries that deny access are lost.
    return ((mode >> 3) & ~mode & 0o007) === 0;
  }
}

/**
 * Whether the file has an ACL. Used to verify a copy: if the source has no ACL, some versions of cp keep the ACL that
 * the copy inherited from its directory.
 */
async function hasAcl(path: string, copy: FileHandle): Promise<boolean> {
  return /^\S{10}\+/.test(await runTool('ls', ['-dlLn', path], copy));
}

/** Resolves with the tool's stdout, and rejects if it is missing or fails. */
async function runTool(tool: string, args: readonly string[], copy: FileHandle): Promise<string> {
  const child = spawn(tool, args, { stdio: ['ignore', 'pipe', 'ignore', copy.fd] });
  // Avoid spawn's `timeout` option: its timer keeps the process alive if the tool is missing.
  const timer = setTimeout(() => child.kill('SIGKILL'), limits.timeoutMs);
  let output = '';
  child.stdout?.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  const [code] = await once(child, 'close').finally(() => clearTimeout(timer));
  if (code !== 0) throw new Error(`${tool} exited with code ${code}`);
  return output;
}
