import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/**
 * `git archive` replaces these placeholders with the commit's hash and time (see .gitattributes), including in source
 * downloads from Git hosts.
 */
const archived = '$Format:%H$';
const archivedTime = '$Format:%ct$';

/** Returns the current commit, suffixed with `-dirty` if there are local changes, or '' if it is unknown. */
export function readCurrentCommit(): string {
  // Do not run git if there is no .git directory, as in a source archive, because git would report the commit of any
  // enclosing repository.
  if (!existsSync('.git')) return archived.startsWith('$') ? '' : archived.slice(0, 7);
  try {
    const isDirty = git('status', '--porcelain', '--untracked-files=no') !== '';
    return git('rev-parse', 'HEAD').slice(0, 7) + (isDirty ? '-dirty' : '');
  } catch {
    return ''; // git is not installed, or the checkout is owned by another user
  }
}

/** Returns the time of the current commit in Unix seconds, or undefined if the commit is unknown. */
export function readCommitTime(): number | undefined {
  if (readCurrentCommit() === '') return undefined;
  if (!existsSync('.git')) return Number(archivedTime);
  return Number(git('log', '-1', '--no-show-signature', '--format=%ct'));
}

function git(...args: string[]): string {
  return execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe' });
}
