import { expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../test/support/cli/command-node.ts';
import { commandContext } from '../../test/support/cli/command-run.ts';
import { type ExampleScreen, startExampleScreen } from '../../test/support/tui/example-screen.ts';
import { openCommandShell } from '../cli/repl/dashboard-shell.ts';
import { readClocks } from '../shared/time/steady-time.ts';
import { LiveSource } from './source/live-source.ts';
import { initialState } from './state/state.ts';
import { subscriptionsOf } from './state/subscriptions.ts';

const node = nodeForEachTest();
const confirm = '\x1b[C\r';

/** Opens the whole dashboard on the node. */
async function open(columns = 130): Promise<ExampleScreen> {
  const setup = { clusterName: 'test', isProduction: false, charset: 'unicode' } as const;
  const size = { columns, rows: 30 };
  const state = initialState({ setup, ...readClocks(), intervalMs: 500, writes: 'on', size });
  const shell = await openCommandShell(commandContext([], { environment: node.environment }));
  const source: Pick<LiveSource, 'refresh' | 'nodeAt' | 'readValue' | 'exists'> = {
    refresh: () => live.refresh(),
    nodeAt: async () => undefined,
    readValue: (key) => live.readValue(key),
    exists: (key) => live.exists(key),
  };
  const screen = await startExampleScreen(state, { shell, source });
  const live = new LiveSource({ client: node.kv, store: screen.store, subscriptionsOf });
  const ending = new AbortController();
  const running = live.run(ending.signal);
  onTestFinished(async () => {
    ending.abort();
    await Promise.all([running, screen.end(), shell.close()]);
  });
  return screen;
}

async function stored(key: string): Promise<string> {
  return Buffer.from((await node.kv.get(key)).value).toString();
}

it("shows a folder's current size and its quota, highlighted from 90%", async () => {
  await node.kv.guards.set('pay/', { quotaBytes: 100 });
  await node.kv.set('pay/a', 'x'.repeat(84));
  const at = await open(80);
  await at.shows('quota: 89% of 100 B');
  expect(at.terminal.styledText()).not.toMatch(/⟦5\w*: *89%⟧/);
  await node.kv.set('pay/a', 'x'.repeat(85));
  expect(await at.shows('quota: 90% of 100 B')).toMatch(/pay\/ .*1 key +90B +90%/);
  expect(at.terminal.styledText()).toMatch(/⟦5\w*: *90%⟧/);
});

it('never draws a secret while browsing, or while undoing a change to it', async () => {
  await node.kv.guards.set('dsn', { secret: true });
  for (const value of ['hunter1', 'hunter2']) await node.kv.set('dsn', value);
  const at = await open();
  await at.shows('7 B masked');
  await at.press('\r');
  await at.shows('Recent versions');
  await at.press('j', '\r');
  await at.shows('•••• (changed)');
  await at.press('u');
  await at.shows('dsn  update');
  await at.press(confirm);
  await expect.poll(() => stored('dsn')).toBe('hunter1');
  await at.shows('undid revision');
  await at.press('6');
  await expect.poll(() => at.terminal.text()).toMatch(/changed +dsn +•••• +••••/);
  expect(at.terminal.stdout.written).not.toContain('hunter');
});

it('masks a value on a frozen screen when it gets a guard', async () => {
  await node.kv.set('dsn', 'hunter2');
  const at = await open();
  await at.shows('hunter2');
  await at.press('z');
  await node.kv.guards.set('dsn', { secret: true });
  expect(await at.shows('••••')).not.toContain('hunter2');
});

it('copies and edits the real value, and keeps it out of the console', async () => {
  await node.kv.set('password', 'hunter2');
  const at = await open();
  expect(await at.shows('7 B masked')).toContain('console  v reveal');
  await at.press('v');
  expect(await at.shows('hunter2')).toContain('REVEALED');
  await at.press('i');
  await at.shows('password = hunter2');
  await at.press('!\r', confirm);
  await expect.poll(() => stored('password')).toBe('hunter2!');
  await at.shows('OK rev');
  await at.press('v');
  expect(await at.shows('8 B masked')).not.toContain('hunter');
  await at.press('y');
  await at.shows('copied the value');
  expect(at.terminal.stdout.written).toContain(btoa('hunter2!'));
  await at.press('i');
  expect(await at.shows('press v to reveal')).not.toContain('hunter');
});

it('does not reveal secrets for a v that is part of a word', async () => {
  await node.kv.set('password', 'hunter2');
  const at = await open();
  await at.shows('7 B masked');
  const revealed: boolean[] = [];
  at.store.subscribe(() => revealed.push(at.store.getState().ui.revealsSecrets));
  await at.press('version');
  await at.shows('> version');
  expect(revealed).not.toContain(true);
});
