import { setTimeout as delay } from 'node:timers/promises';

const limits = { pollMs: 20 } as const;

/** Calls `probe` until it returns a value, and resolves with that value. Resolves with undefined after `deadlineMs`. */
export async function poll<Found>(
  deadlineMs: number,
  probe: () => Found | undefined,
  pollMs: number = limits.pollMs,
): Promise<Found | undefined> {
  const deadline = performance.now() + deadlineMs;
  for (;;) {
    const found = probe();
    if (found !== undefined || performance.now() > deadline) return found;
    await delay(pollMs);
  }
}
