import { messageOf } from '../../shared/errors.ts';
import { checkPrivateDirectory } from '../../shared/files/private-mode.ts';
import { Interval } from '../runtime/interval.ts';
import { configurationFileInUse } from '../runtime/spare-threads.ts';
import type { Alarms } from './alarms.ts';
import type { NodeLogger } from './logger.ts';

const limits = {
  pollMs: 1000,
  /**
   * File I/O pending this long is reported as hung. Saving an access policy takes four fsyncs (two for the file, two
   * for its copy), each up to 5 s on a slow disk.
   */
  hangsMs: 20_000,
} as const;

/** Raises alarms when log output fails or config file I/O hangs. @returns a function that stops polling. */
export function pollFileAlarms(alarms: Alarms, logger: Pick<NodeLogger, 'failure'>): () => void {
  const timer = new Interval(() => {
    const { failure } = logger;
    if (failure === undefined) alarms.clear('log-not-written');
    else {
      alarms.raise({
        kind: 'log-not-written',
        message: `cannot write log output: ${failure}`,
        remedy: 'free up space on the disk that stderr is written to, or restart the log collector',
      });
    }
    const { file, sinceMs = Number.POSITIVE_INFINITY } = configurationFileInUse() ?? {};
    if (performance.now() - sinceMs < limits.hangsMs) alarms.clear('file-hangs');
    else {
      alarms.raise({
        kind: 'file-hangs',
        message: `I/O on ${file} is hanging, so certificates and access rules cannot be reloaded`,
        remedy: 'check the file system that contains the file',
      });
    }
  }, limits.pollMs).unref();
  return () => timer.close();
}

/** Raises an alarm while the directory is on a file system without permissions. */
export function reportReadableFiles(
  alarms: Pick<Alarms, 'raise' | 'clear'>,
  subject: string,
): Promise<void> {
  const remedy = `move ${subject} to another file system, or start the node with --allow-readable-files`;
  return checkPrivateDirectory(subject).then(
    () => alarms.clear('readable-files', subject),
    (error) => alarms.raise({ kind: 'readable-files', subject, message: messageOf(error), remedy }),
  );
}
