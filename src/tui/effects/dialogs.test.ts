import { expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../test/support/cli/command-run.ts';
import {
  exampleCluster,
  exampleDashboard,
  exampleNowMs,
} from '../../../test/support/tui/example-dashboard.ts';
import { exampleSource, startExampleScreen } from '../../../test/support/tui/example-screen.ts';
import { openCommandShell } from '../../cli/repl/dashboard-shell.ts';
import { withUi } from '../state/state.ts';

const node = nodeForEachTest();

const [up, down, right, left] = ['\x1b[A', '\x1b[B', '\x1b[C', '\x1b[D'];
const keys = [...'abcdefg'].map((name) => `app/${name}`);

/** Writes all seven keys in one revision. */
async function deploy(pool: number): Promise<number> {
  const value = JSON.stringify({ pool, host: 'db' });
  const success = keys.map((key) => ({ type: 'set', key, value }) as const);
  return (await node.kv.txn({ success })).revision;
}

async function pools(): Promise<number[]> {
  return await Promise.all(
    keys.map(async (key) => JSON.parse(`${await node.kv.text().get(key)}`).pool),
  );
}

/** Opens the diff of app/a at `revision` with the real REPL, and presses `u`. */
async function undo(revision: number, isProduction = false) {
  const shell = await openCommandShell(commandContext([], { environment: node.environment }));
  const change = { key: 'app/a', revision, author: undefined, isDeletion: false, back: undefined };
  const state = exampleDashboard({
    size: { columns: 80, rows: 24 },
    writes: 'on',
    setup: { isProduction },
  });
  const detail = { type: 'key', key: 'app/a', format: 'auto', scroll: 0, change } as const;
  const at = await startExampleScreen(withUi(state, { detail }), { shell });
  onTestFinished(async () => {
    await at.end();
    await shell.close();
  });
  await at.press('u');
  return at;
}

it('shows a title, the diff and the choice, and undoes one key', async () => {
  await deploy(10);
  const at = await undo(await deploy(20));
  const screen = await at.shows('[ Undo all 7 keys ]');
  expect(screen).toMatch(
    /Undo revision \d+ of app\/a\?.*app\/a {2}update.*- .*"pool": 20.*\+ .*"pool": 10/s,
  );
  expect(screen).not.toMatch(/mokv:|hint:|\\"|--undo/);
  await at.press(right, right, left, '\r');
  await at.shows('undid revision');
  expect(await pools()).toEqual([10, 20, 20, 20, 20, 20, 20]);
});

it.each([[''], ['app/']])(
  'undoes all keys of a command for a user who can read %j',
  async (prefix) => {
    await deploy(10);
    const revision = await deploy(20);
    await node.permitReading([prefix]);
    const at = await undo(revision);
    await at.shows('[ Undo all 7 keys ]');
    await at.press(right, right);
    expect(await at.shows('lines 1-')).not.toContain('app/g');
    await at.press(down.repeat(40), up);
    await at.shows('app/g');
    await at.press('\r');
    await at.shows(`undid the command at revision ${revision} for all 7 keys`);
    expect(await pools()).toEqual(Array(7).fill(10));
  },
);

it('does not discard a later change to another key of the command', async () => {
  await deploy(10);
  const revision = await deploy(20);
  await node.kv.set('app/g', '{"pool":30}');
  const at = await undo(revision);
  await at.shows('[ Undo all keys ]');
  await at.press(right, right);
  await at.shows('without discarding later changes to "app/g"');
  await at.press('\r');
  await at.shows('failed: cannot undo');
  expect(await pools()).toEqual([20, 20, 20, 20, 20, 20, 30]);
});

it('offers to undo both halves of a rename', async () => {
  await node.run('set old 1');
  const at = await undo(JSON.parse((await node.run('rename old app/a --overwrite -j')).stdout).rev);
  expect(await at.shows('[ Undo all 2 keys ]')).toContain('renamed 1 key ("old")');
});

it('says that a change will wait while there is no leader', async () => {
  const at = await undo(await deploy(10));
  const updates = [{ type: 'cluster', value: { ...exampleCluster, leaderId: undefined } }] as const;
  at.store.dispatch({ type: 'received', nowMs: exampleNowMs, updates });
  expect(await at.shows('The cluster is unavailable')).toContain('Undo revision');
});

it('shows no values while they are hidden', async () => {
  await deploy(10);
  const at = await undo(await deploy(20), true);
  await at.shows('[ Undo all 7 keys ]');
  await at.press(right);
  // In production, Confirm is preselected, but one Right must still mean this key.
  expect(at.terminal.text()).toContain('of app/a?');
  await at.press(right);
  expect(await at.shows('app/g')).not.toContain('pool');
});

it.each([
  ['{"a":1}', true],
  ['a=1}', false],
])('warns before an inline edit of %s breaks JSON: %s', async (text, warns) => {
  const readValue = async () => ({ value: Buffer.from(text), revision: 7 });
  const state = exampleDashboard({ size: { columns: 80, rows: 24 }, writes: 'on' });
  const at = await startExampleScreen(state, { source: { ...exampleSource([]), readValue } });
  onTestFinished(() => at.end());
  await at.press('jj', 'i', '\x7f\r');
  const screen = await at.shows('Set greeting?');
  expect(screen).toContain(`- ${text}`);
  expect(screen.includes('no longer valid JSON')).toBe(warns);
});
