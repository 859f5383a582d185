import { setTimeout as delay } from 'node:timers/promises';

const pauseMs = { min: 20, max: 1000 } as const;

/**
 * Polls `probe` until it returns a value other than undefined, and returns that value. After `deadlineMs`, throws an
 * error that includes `what`.
 */
export async function until<Found>(
  what: string,
  probe: () => Promise<Found | undefined> | Found | undefined,
  deadlineMs = 30_000,
): Promise<Found> {
  const start = performance.now();
  for (;;) {
    const begun = performance.now();
    const found = await probe();
    if (found !== undefined) return found;
    const now = performance.now();
    if (now - start > deadlineMs) throw new Error(`waited ${deadlineMs} ms for ${what}`);
    await delay(pauseAfter(now - begun, now - start));
  }
}

/**
 * Returns the delay before the next poll. A probe that spawns a process competes for CPU with the work being awaited,
 * so probing is limited to a fifth of the time, unless that would extend the wait by more than half.
 */
export function pauseAfter(probeMs: number, waitedMs: number): number {
  return Math.max(Math.min(4 * probeMs, waitedMs / 2, pauseMs.max), pauseMs.min);
}
