import { afterEach, beforeEach, expect, it } from 'vitest';
import {
  arrive,
  exampleDashboard,
  exampleNowMs,
  keysUpdate,
} from '../../../test/support/tui/example-dashboard.ts';
import {
  type ExampleScreen,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';

const [up, down, esc] = ['\x1b[A', '\x1b[B', '\x1b'];

let at: ExampleScreen;

beforeEach(async () => {
  const state = exampleDashboard({ size: { columns: 80, rows: 24 } });
  at = await startExampleScreen(arrive(state, exampleNowMs, keysUpdate(state)));
});

afterEach(() => at.end());

function typed(): string | undefined {
  return at.store.getState().ui.prompt?.text;
}

it('shows a result of one line in one line, and leaves the keys to the list', async () => {
  await at.press(':get a\r');
  const lines = (await at.shows('output of get a')).split('\n');
  expect(lines.at(-2)).toBe(' :get a  output of get a');
  await at.press('j');
  await at.shows('▸n2');
});

it('shows more lines in a pane that scrolls, below the nodes and the keys', async () => {
  await at.press(':many\r');
  expect(await at.shows('row     1 ')).toMatch(/★ leader +alive.*cfg\/.*lines 1-\d of 50/s);
  await at.press('G');
  await at.shows('row     50');
  await at.press('o');
  expect(at.terminal.text()).not.toContain('★ leader');
});

it('stops a command on Esc, and runs the next one after it', async () => {
  await at.press(':stream\r', ':get a\r');
  await at.shows('it waits for the command before it');
  expect(at.asked).toEqual(['run stream']);
  await at.press(esc);
  expect(await at.shows('output of get a')).not.toContain('output of stream');
});

it.each([
  ['y\r', 'you said "y"'],
  [esc, 'you said ""'],
])('answers the question of a command with %j', async (keys, said) => {
  await at.press(':ask\r');
  await at.shows('Delete 2 keys? [y/N]');
  await at.press(keys);
  expect(await at.shows(said)).toContain('★ leader');
});

it('goes through the earlier lines that begin with what is typed, or contain it', async () => {
  await at.press(':', up, up);
  expect(typed()).toBe('get cfg/a');
  await at.press(down, down);
  expect(typed()).toBe('');
  await at.press('l', up);
  expect(typed()).toBe('list');
  await at.press('\x15', 'cfg', '\x12');
  expect(typed()).toBe('get cfg/a');
});

it('completes as far as the candidates agree, shows them, and says what may follow', async () => {
  await at.press(':get c\t');
  await at.shows('2:  alpha  also');
  expect(typed()).toBe('get cfg/al');
  await at.press('p\t');
  await expect.poll(typed).toBe('get cfg/alpha ');
  await at.press('\x15', 'set ');
  await at.shows(':set <key> [value]');
});

it.each([
  ['watch cfg/', { view: 'nodes', watch: { prefix: 'cfg/', isPinned: true } }],
  ['changes 1m cfg/', { view: 'changes', watch: { prefix: 'cfg/', fromRevision: 47_614 } }],
  ['LOCKS', { view: 'locks' }],
  ['edit a', { notice: { text: 'read-only: W allows changes' } }],
])('takes %j for itself', async (line, ui) => {
  await at.press(`:${line}\r`);
  expect(at.store.getState().ui).toMatchObject(ui);
  expect(at.asked).toEqual([]);
});
