import { expect, it, onTestFinished, vi } from 'vitest';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { exampleDashboard } from '../../../test/support/tui/example-dashboard.ts';
import {
  type ExampleScreen,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';
import type { Setup } from '../state/state.ts';
import { effect } from './key-action.ts';
import { keyActions } from './key-actions.ts';

stallProofClockForFile();

const ctrlC = '\x03';
const quit = [effect({ type: 'quit' })];

async function start(
  host: Setup['host'],
  control = vi.fn(async () => 'done'),
): Promise<ExampleScreen> {
  const at = await startExampleScreen(
    exampleDashboard({ size: { columns: 80, rows: 24 }, writes: 'on', setup: { host } }),
    { host: { type: 'dev', welcome: [], control } },
  );
  onTestFinished(() => at.end());
  return at;
}

it('Ctrl-C cancels the dialog, the text, the line and the watch before it quits', async () => {
  const { press, shows, store } = await start(undefined);
  await press('jj', 'i', '!\r');
  await shows('Ctrl-C back to the text');
  await press(ctrlC);
  await shows('greeting = the value!');
  await press(ctrlC, ':watch cfg/\r', 'get');
  await shows('Ctrl-C clear');
  await press(ctrlC);
  await shows('Ctrl-C unwatch');
  await press(ctrlC);
  await shows('Ctrl-C quit');
  expect(store.getState().ui.watch).toBeUndefined();
  expect(keyActions(store.getState(), 'ctrl-c')).toEqual(quit);
});

it.each(['dev', 'serve'] as const)('under %s only two Ctrl-C in a row quit', async (host) => {
  const { press, shows, store } = await start(host);
  expect(keyActions(store.getState(), 'q')).toEqual(quit);
  await press(ctrlC, 'j', ctrlC);
  await shows('Ctrl-C again to stop the');
  expect(keyActions(store.getState(), 'ctrl-c')).toEqual(quit);
});

it.each(['OK', 'KEYS'])(
  'the K in %s does not kill a node, but a standalone K does',
  async (text) => {
    const control = vi.fn(async () => 'done');
    const { press, shows, store } = await start('dev', control);
    await press('4', '\x1b[B', text);
    await shows(text === 'OK' ? 'ignored the K' : '> KEYS');
    store.dispatch({ type: 'promptAccepted' });
    await press('\x1b[B', '1', '\x1b[B', 'K');
    await shows('done');
    expect(control.mock.calls).toEqual([['kill', 'n2']]);
  },
);
