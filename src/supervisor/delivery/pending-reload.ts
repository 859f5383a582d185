import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { toFileError } from '../../shared/files/file-error.ts';
import { sha256Of } from '../../shared/sha256.ts';
import type { SupervisorOptions } from '../supervisor-context.ts';

/**
 * A marker file that exists from just before the outputs are replaced until the reload hook succeeds. Without it, the
 * next run after a failed reload or crash would find the files up to date and never reload the daemon.
 */
export class PendingReload {
  /** The marker path next to the output, and a fallback in case that directory is read-only. */
  readonly #paths: readonly [string, string];

  private constructor(path: string) {
    const id = sha256Of(`${process.getuid?.()} ${path}`);
    this.#paths = [path, join(tmpdir(), `mokv-reload-pending-${id.slice(0, 16)}`)];
  }

  /** Returns undefined if there is nothing to reload. */
  static of({ reload, dir, templates }: SupervisorOptions): PendingReload | undefined {
    if (reload === undefined) return undefined;
    if (dir !== undefined) return new PendingReload(resolve(dir, '..reload-pending'));
    const output = templates.find(({ target }) => target)?.target;
    if (output === undefined) return undefined;
    return new PendingReload(resolve(dirname(output), `.${basename(output)}.reload-pending`));
  }

  get isSet(): boolean {
    return this.#paths.some((path) => existsSync(path));
  }

  set(): void {
    if (this.isSet) return;
    let failure: unknown;
    for (const path of this.#paths) {
      try {
        writeFileSync(path, '', { flag: 'wx' });
        return;
      } catch (error) {
        failure ??= error;
      }
    }
    throw toFileError(failure, 'write', this.#paths[0]);
  }

  clear(): void {
    for (const path of this.#paths) {
      try {
        rmSync(path);
      } catch {
        // A marker that can't be removed only causes an extra reload on the next run.
      }
    }
  }
}
