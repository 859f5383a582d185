import { setTimeout as delay } from 'node:timers/promises';

const pauseMs = { min: 20, max: 250 } as const;

/**
 * Waits until `probe` gives something, and gives it back. The pause between two looks costs nothing but
 * time; what is waited for is the condition. Throws after `deadlineMs`, naming what never came.
 */
export async function until<Found>(
  what: string,
  probe: () => Promise<Found | undefined> | Found | undefined,
  deadlineMs = 30_000,
): Promise<Found> {
  const deadline = performance.now() + deadlineMs;
  for (;;) {
    const begun = performance.now();
    const found = await probe();
    if (found !== undefined) return found;
    if (performance.now() > deadline) throw new Error(`waited ${deadlineMs} ms for ${what}`);
    // A probe that starts a program would else keep a processor from what is waited for.
    await delay(Math.min(Math.max(performance.now() - begun, pauseMs.min), pauseMs.max));
  }
}
