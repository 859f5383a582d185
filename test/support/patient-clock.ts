import { beforeAll, vi } from 'vitest';

const tickMs = 5;

/**
 * Gives the tests of a file a clock that stands still while the process is held up. It gains one tick at most in each
 * turn of the event loop, so a server in this process answers within a short deadline however busy the machine is.
 * `AbortSignal.timeout` and the timers of `node:timers/promises` stay real.
 */
export function patientClockForFile(): void {
  beforeAll(() => {
    vi.useFakeTimers({
      toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'],
      shouldAdvanceTime: true,
      advanceTimeDelta: tickMs,
    });
    // Vitest would replace all of `performance`, and begin at 0.
    const originMs = Date.now() - performance.now();
    const now = vi.spyOn(performance, 'now').mockImplementation(() => Date.now() - originMs);
    return () => {
      now.mockRestore();
      vi.useRealTimers();
    };
  });
}
