import { setTimeout as delay } from 'node:timers/promises';
import { beforeEach, vi } from 'vitest';

const stepMs = 50;
/** Real time, because file operations may be slow while the fake clock races ahead. */
const deadlineMs = 30_000;

/** Stops the timers of each test in the file, except while it waits with `advanceUntil`. */
export function fakeClockForEachTest(): void {
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    return () => void vi.useRealTimers();
  });
}

/** Advances the fake clock in small steps until `isDone`. If that never happens, throws an error that includes `what`. */
export async function advanceUntil(what: string, isDone: () => boolean): Promise<void> {
  const start = Date.now();
  while (!isDone()) {
    if (Date.now() - start > deadlineMs) throw new Error(`waited ${deadlineMs} ms for ${what}`);
    await vi.advanceTimersByTimeAsync(stepMs);
    await delay(1);
  }
}
