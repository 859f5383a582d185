import { type BigIntStats, stat, statSync } from 'node:fs';
import { messageOf } from '../../../shared/errors.ts';
import { Interval, withoutOverlap } from '../../runtime/interval.ts';
import type { Logger } from '../../runtime/logger.ts';
import { withConfigurationFile } from '../../runtime/spare-threads.ts';

const limits = {
  pollMs: 1000,
} as const;

export interface FileReloaderOptions {
  readonly files: readonly string[];
  /** Description of the files for log messages, e.g. "server certificate". */
  readonly what: string;
  readonly log: Logger;
  /** Reads and applies the files. On failure, rejects with CONFIG or FILE_PERMISSION and changes nothing. */
  load(): Promise<void>;
}

export interface FileReloader {
  /** Loads the files now. Rejects in the same cases as `load`. */
  reload(): Promise<void>;
  close(): void;
}

/** Reloads the files when they change. If they are invalid, the previous contents stay active. */
export function reloadOnChange({ files, what, log, load }: FileReloaderOptions): FileReloader {
  const [file = ''] = files;
  const reload = () =>
    withConfigurationFile(file, async () => {
      await load();
      log.info({ file }, `${what} reloaded`);
    });
  const logFailure = (error: unknown): void =>
    log.error({ reason: messageOf(error) }, `${what} not reloaded, the old one stays`);
  const watcher = watchFiles(files, () => void reload().catch(logFailure));
  return { reload, close: () => watcher.close() };
}

export interface FileWatcher {
  close(): void;
}

/**
 * Calls `changed` once a file has changed and then been stable for one poll, which avoids reading partial writes. Uses
 * polling because file events are unreliable with atomic renames, symlinked secret mounts and network file systems. The
 * baseline is taken during this call, so load the files afterwards.
 */
export function watchFiles(
  files: readonly string[],
  changed: () => void,
  pollMs: number = limits.pollMs,
): FileWatcher {
  let current = files.map(readStateSync).join();
  let settling = current;
  let settledAtMs = 0;
  let closed = false;
  const poll = async (): Promise<void> => {
    const states: string[] = [];
    for (const file of files) states.push(await withConfigurationFile(file, () => readState(file)));
    const seen = states.join();
    if (seen !== settling) {
      settling = seen;
      // The poll after a late one can follow almost immediately.
      settledAtMs = performance.now() + pollMs / 2;
    } else if (!closed && seen !== current && performance.now() >= settledAtMs) {
      current = seen;
      changed();
    }
  };
  const timer = new Interval(withoutOverlap(poll), pollMs).unref();
  return {
    close: () => {
      closed = true;
      timer.close();
    },
  };
}

const missing = 'missing';

function readStateSync(file: string): string {
  try {
    return stateText(statSync(file, { bigint: true }));
  } catch {
    return missing; // the loader reports the read error
  }
}

function readState(file: string): Promise<string> {
  return new Promise((resolve) => {
    stat(file, { bigint: true }, (error, found) => resolve(error ? missing : stateText(found)));
  });
}

function stateText(found: BigIntStats): string {
  return `${found.ino}:${found.mtimeNs}:${found.ctimeNs}:${found.size}`;
}
