import { SteadyClock } from './steady-clock.ts';

const clock = new SteadyClock();
const start = clock.now();

/** A smaller difference between the clocks is an error in reading them. */
const stepMsMin = 100;

/** A clock for the ages and TTLs that a user sees. It starts at the Unix time, but ignores steps of the wall clock. */
export function steadyTimeMs(): number {
  return readClocks().nowMs;
}

/** `stepMs` is how far the wall clock is ahead of `steadyTimeMs`. */
export function readClocks(): { readonly nowMs: number; readonly stepMs: number } {
  const { steadyMs, unixMs } = clock.now();
  const nowMs = Math.round(start.unixMs + steadyMs - start.steadyMs);
  return { nowMs, stepMs: Math.abs(unixMs - nowMs) < stepMsMin ? 0 : unixMs - nowMs };
}
