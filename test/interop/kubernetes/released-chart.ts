import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

/** Writes the chart of release 0.6.0 to `directory`, and returns its path. */
export function releasedChart(directory: string): string {
  const archive = join(directory, 'released.tgz');
  execFileSync('git', ['archive', `--output=${archive}`, '81bf489', 'mokv'], {
    cwd: join(import.meta.dirname, '../../../deploy/helm'),
  });
  return archive;
}
