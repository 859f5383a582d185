import { execFileSync, spawnSync } from 'node:child_process';

/** Whether a program is on this machine. Says so when it is not, because tests are skipped then. */
export function hasProgram(name: string, what: string, versionFlag = 'version'): boolean {
  try {
    execFileSync(name, [versionFlag], { stdio: 'ignore' });
    return true;
  } catch {
    process.stderr.write(`${what} are skipped: they need the command ${name}\n`);
    return false;
  }
}

/** Whether this process may read every file. Says so, because tests of unreadable files are skipped then. */
export function rootReadsAll(): boolean {
  const isRoot = process.getuid?.() === 0;
  if (isRoot) process.stderr.write('a test of an unreadable file is skipped: root may read all\n');
  return isRoot;
}

/** Whether a process can get mounts of its own. Says so when it cannot, because tests are skipped then. */
export function canMount(): boolean {
  if (spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/mnt']).status === 0)
    return true;
  process.stderr.write('tests of full or lost disks are skipped: they need a mount namespace\n');
  return false;
}
