import { canResume } from './routing/call-errors.ts';

/**
 * Maximum number of times a transfer is restarted. Enough for a worst-case rolling restart of the cluster, where every
 * retry lands on the next node to be stopped.
 */
export const restartsMax = 10;

/**
 * Runs a non-resumable transfer, restarting it if the server is lost or leadership changes. `transfer` calls `onStarted`
 * once a server has accepted it. Failures before that are final, because routing has already tried every server until
 * the timeout.
 */
export async function runWithRestarts<Result>(
  transfer: (onStarted: () => void) => Promise<Result>,
): Promise<Result> {
  for (let restarts = 0; ; restarts += 1) {
    let hasStarted = false;
    try {
      return await transfer(() => {
        hasStarted = true;
      });
    } catch (error) {
      if (!hasStarted || !canResume(error) || restarts === restartsMax) throw error;
    }
  }
}
