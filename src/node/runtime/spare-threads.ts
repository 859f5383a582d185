import { serialQueue } from '../../shared/async/serial-queue.ts';

// Every call to a file takes one of the four threads that Node gives a process, and keeps it while its file system
// hangs. So the state of this module is that of the process, whichever number of nodes it runs.

const limits = {
  /** The third is left to the log, which must tell what hangs, and the fourth to the data directory. */
  threads: 2,
} as const;

/** Runs work on files when a thread may be taken for it. The work must make one call at a time, and not ask again. */
export type OnThread = <Result>(work: () => Promise<Result>) => Promise<Result>;

export const onLogThread: OnThread = serialQueue();

let taken = 0;
const waiting: (() => void)[] = [];

/** Runs work on other files beside the data directory. */
export async function onSpareThread<Result>(work: () => Promise<Result>): Promise<Result> {
  if (taken < limits.threads) taken += 1;
  else await new Promise<void>((resolve) => waiting.push(resolve));
  try {
    return await work();
  } finally {
    const next = waiting.shift();
    if (next === undefined) taken -= 1;
    else next();
  }
}

interface FileInUse {
  readonly file: string;
  /** By `performance.now`. */
  readonly sinceMs: number;
}

const inTurn = serialQueue();
let inUse: FileInUse | undefined;

/**
 * The same for the configuration, certificates, rules and keys, of which `file` is one. They take turns on one thread,
 * so that the audit log and the backups go on when these files hang.
 */
export function withConfigurationFile<Result>(
  file: string,
  work: () => Promise<Result>,
): Promise<Result> {
  return inTurn(() =>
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
