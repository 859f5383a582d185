import { Interval } from '../runtime/interval.ts';
import type { Replica } from './replica.ts';

const limits = {
  intervalMs: 50,
  /** The interval on an idle follower. Must stay below the gap that Raft treats as a pause (raft/clock.ts). */
  idleMs: 200,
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
export function startTicking(
  now: () => number,
  replica: Pick<Replica, 'tick' | 'onActivity'>,
): () => void {
  let last = now();
  let periodMs: number = limits.intervalMs;
  let wasActive = false;
  const tick = (): void => {
    const isIdle = replica.tick() > limits.idleMs && !wasActive;
    wasActive = false;
    periodMs = isIdle ? limits.idleMs : limits.intervalMs;
    timer.setPeriod(periodMs);
  };
  const timer = new Interval(() => {
    const isLate = now() - last > periodMs + limits.lateMs;
    last = now();
    afterIterations(isLate ? limits.iterationsAfterPause : 0, tick);
  }, periodMs);
  replica.onActivity = () => {
    wasActive = true;
    timer.setPeriod(limits.intervalMs);
  };
  return () => timer.close();
}

function afterIterations(iterations: number, work: () => void): void {
  if (iterations === 0) work();
  else setImmediate(afterIterations, iterations - 1, work);
}
