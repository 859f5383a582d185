import { Interval } from '../runtime/interval.ts';
import { configurationFileInUse } from '../runtime/spare-threads.ts';
import type { Alarms } from './alarms.ts';
import type { NodeLogger } from './logger.ts';

const limits = {
  lookMs: 1000,
  /** A new policy takes two syncs to write and two to copy, and a slow disk needs up to 5 s for each. */
  hangsMs: 20_000,
} as const;

/** Raises alarms for a log that is not written, and for configuration files that hang. Returns what ends that. */
export function watchFilesBeside(alarms: Alarms, logger: Pick<NodeLogger, 'failure'>): () => void {
  const timer = new Interval(() => {
    const { failure } = logger;
    if (failure === undefined) alarms.clear('log-not-written');
    else {
      alarms.raise({
        kind: 'log-not-written',
        message: `its log is not written: ${failure}`,
        remedy: 'free space where its stderr goes, or restart what reads it',
      });
    }
    const { file, sinceMs = Number.POSITIVE_INFINITY } = configurationFileInUse() ?? {};
    if (performance.now() - sinceMs < limits.hangsMs) alarms.clear('file-hangs');
    else {
      alarms.raise({
        kind: 'file-hangs',
        message: `${file} does not answer, so changed certificates and access rules are not read`,
        remedy: 'check the file system of that file',
      });
    }
  }, limits.lookMs).unref();
  return () => timer.close();
}
