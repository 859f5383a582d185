import { uptime } from 'node:os';
import { unixTimeMs } from './unix-time.ts';

/** The two clocks are read one after the other, and the wall clock has whole milliseconds. */
const readErrorMs = 5;

/** One moment, by both clocks. */
export interface Instant {
  /** Never jumps when the wall clock is set. */
  readonly steadyMs: number;
  readonly unixMs: number;
}

/**
 * Measures time that also passes for others, such as a lease's TTL. Unlike `performance.now()` on Linux, it keeps
 * counting while the machine is suspended. It may miss a pause of a virtual machine.
 */
export class SteadyClock {
  readonly #startOffsetMs = uptimeOffsetMs();
  #wallOffsetMs = unixTimeMs() - performance.now();
  #suspendedMs = 0;

  now(): Instant {
    const monotonicMs = performance.now();
    const unixMs = unixTimeMs();
    // The uptime is read from a file, so read it only after the wall clock has jumped, as it does on waking up.
    if (Math.abs(unixMs - monotonicMs - this.#wallOffsetMs) > readErrorMs) {
      this.#wallOffsetMs = unixMs - monotonicMs;
      this.#suspendedMs = Math.max(this.#suspendedMs, uptimeOffsetMs() - this.#startOffsetMs);
    }
    return { steadyMs: monotonicMs + this.#suspendedMs, unixMs };
  }
}

/** Grows by the time spent suspended. Other systems derive the uptime from the wall clock. */
function uptimeOffsetMs(): number {
  return process.platform === 'linux' ? uptime() * 1000 - performance.now() : 0;
}
