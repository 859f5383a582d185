import { serialQueue } from '../../shared/async/serial-queue.ts';

// Every file operation uses one of libuv's four pool threads and blocks it if the file system hangs. The pool is
// process-wide, so all nodes in a process share this module's state. mokv cannot enlarge the pool, which is created
// before its code runs.

const limits = {
  /**
   * Number of libuv's four pool threads available for files outside the data directory. Of the other two, one is
   * reserved for the data directory and one for the logger, so that it can report hangs.
   */
  threads: 2,
} as const;

/**
 * Runs file I/O once a thread is available. `work` must issue one operation at a time and not request another thread.
 */
export type OnThread = <Result>(work: () => Promise<Result>) => Promise<Result>;

export const onLogThread: OnThread = serialQueue();

let busyThreads = 0;
const waiting: (() => void)[] = [];

/** Runs I/O on files outside the data directory. */
export async function onSpareThread<Result>(work: () => Promise<Result>): Promise<Result> {
  if (busyThreads < limits.threads) busyThreads += 1;
  else await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    return await work();
  } finally {
    const next = waiting.shift();
    if (next === undefined) busyThreads -= 1;
    else next();
  }
}

interface FileInUse {
  readonly file: string;
  /** When the file operation started, from `performance.now`. */
  readonly sinceMs: number;
}

const enqueue = serialQueue();
let inUse: FileInUse | undefined;

/**
 * Runs I/O on a config, certificate, ACL or key file. These share a single thread, so that the audit log and backups
 * keep working if they hang.
 */
export function withConfigurationFile<Result>(
  file: string,
  work: () => Promise<Result>,
): Promise<Result> {
  return enqueue(() =>
    onSpareThread(async () => {
      inUse = { file, sinceMs: performance.now() };
      try {
        return await work();
      } finally {
        inUse = undefined;
      }
    }),
  );
}

export function configurationFileInUse(): FileInUse | undefined {
  return inUse;
}
