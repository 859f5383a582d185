import { Interval } from '../runtime/interval.ts';

const limits = {
  intervalMs: 50,
  /** A tick this late means that the process was paused. */
  lateMs: 70,
  /** Event loop ticks to wait after a pause, so that pending socket data is read first. */
  iterationsAfterPause: 3,
} as const;

/**
 * Ticks the replica periodically and returns a stop function. After a process pause, Node.js runs timers before reading
 * sockets, so a follower would campaign even though heartbeats have arrived. A late tick is therefore deferred by a few
 * event loop iterations.
 */
export function startTicking(now: () => number, tick: () => void): () => void {
  let last = now();
  const timer = new Interval(() => {
    const isLate = now() - last > limits.intervalMs + limits.lateMs;
    last = now();
    afterIterations(isLate ? limits.iterationsAfterPause : 0, tick);
  }, limits.intervalMs);
  return () => timer.close();
}

function afterIterations(iterations: number, work: () => void): void {
  if (iterations === 0) work();
  else setImmediate(afterIterations, iterations - 1, work);
}
