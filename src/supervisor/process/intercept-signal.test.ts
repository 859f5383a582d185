import { expect, it, onTestFinished, vi } from 'vitest';
import { withCtrlCIntercepted } from './intercept-signal.ts';

it('intercepts a Ctrl-C that arrives after the program has exited', async () => {
  const [ending, taking] = [vi.fn(), vi.fn()];
  process.on('SIGINT', ending);
  onTestFinished(() => void process.off('SIGINT', ending));
  await withCtrlCIntercepted(async () => void setImmediate(() => process.emit('SIGINT')), taking);
  await expect.poll(() => ending.mock.calls.length + taking.mock.calls.length).toBe(1);
  expect(ending).not.toHaveBeenCalled();
  expect(process.listeners('SIGINT')).toContain(ending);
  expect(process.listeners('SIGINT')).not.toContain(taking);
});
