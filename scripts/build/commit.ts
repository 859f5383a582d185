import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/** `git archive` fills this in (.gitattributes), and so do the downloads of forges. */
const archived = '$Format:%H$';

/** The commit of this checkout, with `-dirty` if a file differs from it. Empty in a bare copy of the files. */
export function commitOfCheckout(): string {
  // Without a repository of its own, git would answer for one further up.
  if (!existsSync('.git')) return archived.startsWith('$') ? '' : archived.slice(0, 7);
  try {
    const git = (...args: string[]): string =>
      execFileSync('git', args, { encoding: 'utf8', stdio: 'pipe' });
    const isDirty = git('status', '--porcelain', '--untracked-files=no') !== '';
    return git('rev-parse', 'HEAD').slice(0, 7) + (isDirty ? '-dirty' : '');
  } catch {
    return ''; // git is not installed, or refuses the checkout of another user
  }
}
