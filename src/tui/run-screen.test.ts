import { beforeAll, describe, expect, it } from 'vitest';
import { exampleDashboard } from '../../test/support/tui/example-dashboard.ts';
import {
  exampleShell,
  exampleSource,
  FakeTerminal,
  startExampleScreen,
} from '../../test/support/tui/example-screen.ts';
import { runScreen } from './run-screen.tsx';
import { screenText } from './screen/dashboard.tsx';
import { createDashboardStore } from './state/store.ts';

const looks = {
  color: { colors: 'on', charset: 'unicode' },
  none: { colors: 'off', charset: 'unicode' },
  ascii: { colors: 'off', charset: 'ascii' },
} as const;

describe('the first frame', () => {
  beforeAll(() => {
    process.env.TZ = 'UTC';
  });

  const cases = [
    ['40x8', 'none'],
    ['80x24', 'color'],
    ['80x24', 'none'],
    ['100x30', 'ascii'],
    ['200x60', 'color'],
  ] as const;

  it.each(cases)('at %s with %s matches the golden file', async (size, look) => {
    const [columns = 0, rows = 0] = size.split('x').map(Number);
    const { colors, charset } = looks[look];
    const state = exampleDashboard({ size: { columns, rows }, setup: { charset } });
    const screen = await startExampleScreen(state, { colors });
    const frame = screen.terminal.styledText();
    await screen.end();
    await expect(`${frame}\n`).toMatchFileSnapshot(`screen/golden/first-${size}-${look}.txt`);
  });
});

describe('the terminal', () => {
  const state = exampleDashboard({ size: { columns: 80, rows: 24 } });

  it('is taken to be 80x24 if it reports no size', async () => {
    const terminal = new FakeTerminal(80, 24);
    Object.assign(terminal.stdout, { columns: 0, rows: 0 });
    const { stdin, stdout } = terminal;
    const stop = new AbortController();
    const ended = runScreen({
      ...{ store: createDashboardStore(state), source: exampleSource([]), shell: exampleShell([]) },
      ...{ stdin, stdout, colors: 'off', signal: stop.signal, saveDirectory: '/nonexistent' },
    });
    await expect.poll(() => terminal.text()).toBe(screenText(state).trimEnd());
    stop.abort();
    await ended;
  });

  it('reports the mouse until M is pressed, except while another program has it', async () => {
    const editor = Promise.withResolvers<number>();
    const shell = exampleShell([]);
    const { terminal, press, end } = await startExampleScreen(state, {
      shell: { ...shell, run: async (_, { lend }) => (await lend?.(() => editor.promise)) ?? 1 },
    });
    const reports = () => expect.poll(() => terminal.reportsMouse);
    await reports().toBe(true);
    await press('M');
    await reports().toBe(false);
    await press('M');
    await reports().toBe(true);
    terminal.press(':edit a\r');
    await reports().toBe(false);
    editor.resolve(0);
    await reports().toBe(true);
    await end();
  });

  it('and the process are left as they were, so that the screen can run again', async () => {
    const listeners = (): readonly string[] =>
      process.eventNames().map((name) => `${String(name)} ${process.listenerCount(name)}`);
    const before = listeners();
    const { terminal, ended } = await startExampleScreen(state);
    terminal.press('q');
    await ended;
    await expect.poll(() => terminal.reportsMouse || terminal.isAlternate).toBe(false);
    expect([terminal.stdin.isRaw, terminal.stdin.listenerCount('data')]).toEqual([false, 0]);
    expect(listeners().toSorted()).toEqual(before.toSorted());
  });
});
