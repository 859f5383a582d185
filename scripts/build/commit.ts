import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/**
 * `git archive` replaces this placeholder with the commit hash (see .gitattributes), including in source downloads from
 * Git hosts.
 */
const archived = '$Format:%H$';

/** Returns the current commit, suffixed with `-dirty` if there are local changes, or '' if it is unknown. */
export function readCurrentCommit(): string {
  // Do not run git if there is no .git directory, as in a source archive, because git would report the commit of any
  // enclosing repository.
  if (!existsSync('.git')) return archived.startsWith('$') ? '' : archived.slice(0, 7);
  try {
    const git = (...args: string[]): string =>
      execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe' });
    const isDirty = git('status', '--porcelain', '--untracked-files=no') !== '';
    return git('rev-parse', 'HEAD').slice(0, 7) + (isDirty ? '-dirty' : '');
  } catch {
    return ''; // git is not installed, or the checkout is owned by another user
  }
}
