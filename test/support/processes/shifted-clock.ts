import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { canRun } from '../prerequisites.ts';

export function canShiftClock(what: string): boolean {
  return canRun('faketime', what, ['faketime', '-f', '+1d', 'true']);
}

export interface ShiftedClock extends Disposable {
  /** Variables that shift the wall clock of a process. */
  readonly env: Readonly<Record<string, string>>;
}

/** Dispose of the clock only after the processes that use it have exited. */
export async function shiftClock(seconds: number): Promise<ShiftedClock> {
  // All processes share the semaphore of this wrapper, which removes it. Otherwise each would leave its own in
  // /dev/shm, and faketime would fail whenever it reused one of their process IDs.
  const script = 'echo "$LD_PRELOAD|$FAKETIME_SHARED"; exec cat';
  const wrapper = spawn('faketime', ['-m', '-f', '+0', 'sh', '-c', script]);
  const line = await Promise.race([once(wrapper.stdout, 'data'), text(wrapper.stderr)]);
  if (typeof line === 'string') throw new Error(`faketime did not start: ${line}`);
  const [library = '', shared = ''] = `${line}`.trim().split('|');
  return {
    env: {
      LD_PRELOAD: library,
      FAKETIME_SHARED: shared,
      FAKETIME: `${seconds < 0 ? '' : '+'}${seconds}`,
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    },
    [Symbol.dispose]: () => void wrapper.stdin.end(),
  };
}
