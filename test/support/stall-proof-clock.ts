import { beforeAll, vi } from 'vitest';

const tickMs = 5;

/**
 * Installs a clock for the test file that stops while the process is stalled. It advances at most one tick per event
 * loop iteration, so an in-process server meets short deadlines even on a busy machine. `AbortSignal.timeout` and
 * `node:timers/promises` still use real time.
 */
export function stallProofClockForFile(): void {
  beforeAll(() => {
    vi.useFakeTimers({
      toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'],
      shouldAdvanceTime: true,
      advanceTimeDelta: tickMs,
    });
    // Mock only `performance.now`: Vitest's fake would replace the whole object and restart at 0.
    // Keep the fake `Date.now` itself, so that a test can step the wall clock by mocking it.
    const fakeNow = Date.now.bind(Date);
    const originMs = fakeNow() - performance.now();
    vi.spyOn(performance, 'now').mockImplementation(() => fakeNow() - originMs);
    return () => {
      // Also forgets spies on the fake timers, which a later file would otherwise restore in place of the real ones.
      vi.restoreAllMocks();
      vi.useRealTimers();
    };
  });
}
