import { setTimeout as delay } from 'node:timers/promises';

const pauseMs = { min: 20, max: 1000 } as const;

/**
 * Waits until `probe` gives something, and gives it back. The pause between two looks costs nothing but
 * time; what is waited for is the condition. Throws after `deadlineMs`, naming what never came.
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
 * A probe that starts a program would keep a processor from what is waited for. So it gets a fifth of the time, unless
 * that prolongs the wait by more than half.
 */
export function pauseAfter(probeMs: number, waitedMs: number): number {
  return Math.max(Math.min(4 * probeMs, waitedMs / 2, pauseMs.max), pauseMs.min);
}
