import { expect, it, onTestFinished } from 'vitest';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import {
  arrive,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import {
  type ExampleScreen,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';
import { sealValue } from '../lists/sealed.ts';
import { withFilter } from '../state/reduce-prompt.ts';
import { keysQuery } from '../state/selectors.ts';

stallProofClockForFile();

const longKey =
  'services/payments/eu-west-1/production/database/primary/replicas/read-only/failover/candidates/first-choice/connection/pool-size';
const key = 'services/pool-size';
const text = Array.from({ length: 90 }, (_, at) =>
  at % 30 === 29 ? `a Needle in ${at + 1}` : 'hay',
).join('\n');
const value = sealValue({ key, value: Buffer.from(text) }, 4096);
const facts = { revision: 1, leaseId: 0, expiresAtMs: undefined, value };

/** Opens an 80x24 screen without colors, with a single key as the search result. */
async function searched(filter: string, name = key): Promise<ExampleScreen> {
  const state = withFilter(exampleDashboard({ size: { columns: 80, rows: 24 } }), filter);
  const entries = [{ type: 'key', key: name, changedAtMs: undefined, ...facts } as const];
  const page = { query: keysQuery(state), entries, more: false, earlier: false, total: 1 };
  const screen = await startExampleScreen(
    arrive(state, exampleNowMs, [{ type: 'keys', value: page }]),
    { colors: 'off' },
  );
  onTestFinished(() => screen.end());
  return screen;
}

async function open({ press, store }: ExampleScreen, shown = value): Promise<void> {
  await press('\r');
  const detail = {
    key,
    item: { ...facts, value: shown, createRevision: 1, version: 1 },
    history: [],
  };
  store.dispatch({
    type: 'received',
    nowMs: exampleNowMs,
    updates: [{ type: 'keyDetail', value: detail }],
  });
  await press();
}

it('shows the match in the middle of a long name', async () => {
  expect((await searched('DATAB', longKey)).terminal.styledText()).toMatch(/▸….*⟦bi:datab⟧/);
});

it('shows the last part of a pattern, and the end of the name', async () => {
  expect((await searched('serv*primary', longKey)).terminal.text()).toMatch(
    /▸….*primary.*….*size /,
  );
});

it.each([25, 40, 70])('gives a name of %d cells the room that it needs', async (cells) => {
  const name = 'pool-'.padEnd(cells, 'x');
  expect((await searched('pool', name)).terminal.text()).toContain(`▸${name} `);
});

it('reports how much of a long value was searched', async () => {
  const screen = await searched('');
  await open(
    screen,
    sealValue({ key, value: Buffer.from(`${'hay '.repeat(20_000)}needle`) }, 64 * 1024),
  );
  await screen.press('/needle\r');
  expect(screen.terminal.text()).toContain('/needle no match in the first 64 KiB');
});

it('shows the match of a value search in the row, in the preview and in the opened key', async () => {
  const screen = await searched('=needle');
  expect(screen.terminal.text()).toMatch(/▸.*Needle in 30[\s\S]*│ a Needle in 30/);
  await open(screen);
  expect(screen.terminal.text()).toMatch(/a Needle in 30[\s\S]*\/needle 1 of 3/);
});

it('finds text in an open value, and steps through the matches in both directions', async () => {
  const screen = await searched('');
  const { press, terminal, store } = screen;
  await open(screen);
  await press('/needle\r', 'n');
  expect(terminal.styledText()).toMatch(/a ⟦bi:Needle⟧ in 60[\s\S]*2 of 3/);
  await press('N', 'N');
  expect(terminal.text()).toMatch(/a Needle in 90[\s\S]*3 of 3/);
  await press('\x1b[H');
  expect(terminal.text()).toContain('lines 1-');
  await press('/nothing\r');
  expect(terminal.text()).toContain('/nothing no match');
  await press('\x1b');
  await expect.poll(() => store.getState().ui.detail).toMatchObject({ key, search: undefined });
});

it('zooms the focused pane, and goes back', async () => {
  const { press, terminal } = await searched('');
  const before = terminal.text();
  await press('Z');
  expect(terminal.text().match(/[┏╭]/g)).toEqual(['┏']);
  expect(terminal.text().split('\n')[22]).toMatch(/^┗━{78}┛$/);
  await press('Z');
  expect(terminal.text()).toBe(before);
});
