import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Stats } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';

const limits = { timeoutMs: 10_000 } as const;

/**
 * Pass the copy to tools by file descriptor, because anyone with write access to the directory could replace its path
 * with a symlink.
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
    // A daemon may read the file as its owner or through its group. Only root can change the owner.
    await copy.chown(process.geteuid?.() === 0 ? uid : -1, gid);
  } catch {
    return false;
  }
  // The group bits are the mask of a POSIX ACL, so without them no ACL has any effect.
  const ignoresAcl = (mode & 0o070) === 0;
  try {
    if (process.platform !== 'linux') return !(await hasAcl(path, copy));
    // Node has no API for ACLs or extended attributes. BusyBox rejects these options.
    await runTool('cp', ['--attributes-only', '--preserve=mode,xattr', path, copyPath], copy);
    return ignoresAcl || (await hasAcl(path, copy)) === (await hasAcl(copyPath, copy));
  } catch {
    // The ACL is unknown. That is safe with a mode such as 644, where the group bits (a possible ACL mask) grant no
    // more than everyone has. This keeps updates atomic on Alpine, but loses ACL entries that deny access.
    return ((mode >> 3) & ~mode & 0o007) === 0;
  }
}

/** If the source has no ACL, some versions of cp keep the ACL that the copy inherited from its directory. */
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
