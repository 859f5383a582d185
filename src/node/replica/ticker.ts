import { Interval } from '../runtime/interval.ts';

const limits = {
  intervalMs: 50,
  /** A tick that comes this much too late means that the process was paused. */
  lateMs: 70,
  /** Turns of the event loop in which a process reads its sockets after a pause. */
  turnsAfterPause: 3,
} as const;

/**
 * Ticks the replica, and returns a function that ends it. After a pause of the process, Node runs timers before it
 * reads the sockets, and a follower would campaign although heartbeats of its leader have arrived. A late tick
 * therefore waits for some turns of the event loop.
 */
export function startTicking(now: () => number, tick: () => void): () => void {
  let last = now();
  const timer = new Interval(() => {
    const isLate = now() - last > limits.intervalMs + limits.lateMs;
    last = now();
    afterTurns(isLate ? limits.turnsAfterPause : 0, tick);
  }, limits.intervalMs);
  return () => timer.close();
}

function afterTurns(turns: number, work: () => void): void {
  if (turns === 0) work();
  else setImmediate(afterTurns, turns - 1, work);
}
