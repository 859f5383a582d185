import { afterEach, beforeEach, expect, it } from 'vitest';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import {
  arrive,
  exampleDashboard,
  exampleNowMs,
  keysUpdate,
} from '../../../test/support/tui/example-dashboard.ts';
import {
  type ExampleScreen,
  exampleShell,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';
import { withUi } from '../state/state.ts';

stallProofClockForFile();

const [up, down, esc] = ['\x1b[A', '\x1b[B', '\x1b'];

let at: ExampleScreen;

beforeEach(async () => {
  const state = exampleDashboard({ size: { columns: 80, rows: 26 } });
  at = await startExampleScreen(arrive(state, exampleNowMs, keysUpdate(state)));
});

afterEach(() => at.end());

function typed(): string | undefined {
  return at.store.getState().ui.prompt?.text;
}

it('keeps its prompt, commands and output', async () => {
  await at.press(':get a\r', 'count\r', ':q');
  expect(await at.shows('output of count')).toMatch(/> get a.*output of get a.*> count.*> q/s);
  await at.press(esc);
  await at.shows('line back');
  await at.press('j');
  expect(await at.shows('▸users/')).toMatch(/Console.*\n│ > count {2}output of count +│\n╰/);
  await at.press(':');
  await at.shows('output of get a');
});

it('shows the folder of cd, and applies it only to typed lines', async () => {
  const state = at.store.getState();
  await at.end();
  const shell = exampleShell([]);
  const ran: string[] = [];
  at = await startExampleScreen(state, {
    shell: {
      ...shell,
      run: (line, terminal) => {
        ran.push(`${line.split(' ')[0]} ${terminal.hasFullKeys}`);
        return shell.run(line, terminal);
      },
    },
  });
  await at.press(':cd cfg\r');
  await at.shows('cfg/> ');
  await at.press(esc);
  await at.shows('output of cd');
  await at.press('Wd');
  await at.shows('impact of delete');
  await at.press('\x1b[C\r');
  await expect.poll(() => ran).toEqual(['cd false', 'delete true', 'delete true']);
});

it('shows the responding node, its reported role, and the nodes tried before it', async () => {
  await at.press(':failover\r');
  expect(await at.shows('tried n1')).toMatch(/> failover +tried n1 {2}n2 leader +[\d.]+m?s/);
});

it('shows the start of long output, scrolls, and grows', async () => {
  await at.press(':many\r');
  expect(await at.shows('43 more below')).toMatch(/cfg\/.*> many.*row +1 /s);
  await at.press('\x1b[6~'.repeat(12));
  await at.shows('row     50');
  await at.press('\x0f');
  expect(await at.shows('row     40')).not.toContain('cfg/');
});

it('stops a command on Ctrl-C, and runs the next one after it', async () => {
  await at.press(':stream\r');
  await at.shows('output of stream');
  await at.press('get a\r');
  await at.shows('queued behind the running command');
  expect(at.asked).toEqual(['run stream']);
  await at.press('\x03');
  expect(await at.shows('output of get a')).toMatch(/> stream +stopped/);
});

it('does not block commands on the preview of a canceled change', async () => {
  const state = at.store.getState();
  await at.end();
  const shell = exampleShell([]);
  at = await startExampleScreen(state, {
    shell: {
      ...shell,
      run: (line, terminal) => shell.run(line.includes('--dry-run') ? 'stream' : line, terminal),
    },
  });
  await at.press('Wd');
  await at.shows('checking the impact');
  await at.press('\r:get a\r');
  expect(await at.shows('output of get a')).not.toContain('output of stream');
});

it.each([
  ['y\r', 'you said "y"'],
  ['\x03', 'you said ""'],
])("answers a command's prompt with %j", async (keys, said) => {
  await at.press(':ask\r');
  await at.shows('Delete 2 keys? [y/N]');
  await at.press(keys);
  expect(await at.shows(said)).toMatch(/^┃ > /m);
});

it("gives a shortcut's question the focus until it is answered", async () => {
  const state = at.store.getState();
  await at.end();
  const shell = exampleShell([]);
  at = await startExampleScreen(state, {
    shell: { ...shell, run: (_, terminal) => shell.run('ask', terminal) },
  });
  await at.press('Wjj', 'e', '\r');
  await at.shows('Delete 2 keys? [y/N]');
  await at.press('n\r');
  await at.shows('you said "n"');
  expect(typed()).toBeUndefined();
});

it.each([
  'get greeting',
  'set a 1',
  'delete scr',
  'list',
  'edit other',
  'WATCH a b',
  'GET Welcome',
  'rename Web v2',
  'count a',
])('accepts %j typed into a pane', async (line) => {
  await at.press('Wjj', `${line}\r`);
  expect(await at.shows(`output of ${line}`)).toContain('▸greeting');
  expect(at.store.getState().ui).toMatchObject({ dialog: undefined, writes: 'on' });
});

it.each([
  'import file\r\r',

  'node info\rx\r\t\r',
  'cd d\t\r',
  'T5m\ry\r',
  'echo\r',
  '1txn\t\r',
  '1x\r\t\r',
])('does not let %j in a pane change anything', async (text) => {
  const dialogs = new Set<unknown>();
  at.store.subscribe(() => dialogs.add(at.store.getState().ui.dialog?.type));
  await at.press(`Wjj${text}\x1b\x1b:last\r`);
  await at.shows('output of last');
  expect(dialogs).toContain('confirm');
  expect(at.asked.filter((one) => /^run(?!.*--dry-run)/.test(one))).toEqual(['run last']);
});

it.each([
  'undelete a',
  'unset a 1',
  '# delete a',
  'etcdctl del a b',
  'WHOAMI',
  'version',
  'count',
  'incr user:rm a',
])('moves %j from a pane to the console, and undoes the shortcuts it triggered', async (line) => {
  const { writes, keys } = at.store.getState().ui;
  await at.press(`${line}\r`);
  await expect.poll(() => at.asked).toEqual([`run ${line}`]);
  expect(at.store.getState().ui).toMatchObject({ writes, keys });
});

it.each(['ljh', 'lljjkkhh', 'jlkh1l2h', 'gGgG', 'ujjkkhl', 'lsjj', 'b  [] '])(
  'never moves the navigation keys %j to the console',
  async (keys) => {
    const prompts = new Set<unknown>();
    at.store.subscribe(() => prompts.add(at.store.getState().ui.prompt?.text));
    await at.press(`jj${keys}${esc}`, ':last\r');
    await at.shows('output of last');
    expect([...prompts].filter((text) => !'last'.startsWith(`${text ?? ''}`))).toEqual([]);
  },
);

it.each(['k delete a', 'hdel a b'])('does not run the end of %j as a command', async (line) => {
  await at.press(`jj${line}\r`);
  await expect.poll(() => at.asked).toEqual([`run ${line}`]);
});

it.each(['git rm a', 'ctx rm a'])('runs no part of %j', async (line) => {
  await at.press(`${line}\r${esc}:last\r`);
  await at.shows('output of last');
  expect(at.asked).toEqual(['run last']);
});

it.each([
  ['off', false, '', 'run set a 1'],
  ['off', true, '', 'run set a 1, read-only'],
  ['off', true, 'W', 'run set a 1'],
  ['forbidden', false, 'W', 'run set a 1, read-only'],
] as const)(
  'with writes %s and production %s, after %j: %s',
  async (writes, isProduction, keys, asked) => {
    const state = at.store.getState();
    await at.end();
    at = await startExampleScreen({
      ...withUi(state, { writes }),
      setup: { ...state.setup, isProduction },
    });
    await at.press(`${keys}:set a 1\r`);
    await expect.poll(() => at.asked).toEqual([asked]);
  },
);

it('recalls history entries that start with or contain the input', async () => {
  await at.press(':', up, up);
  expect(typed()).toBe('get cfg/a');
  await at.press(down, down);
  expect(typed()).toBe('');
  await at.press('l', up);
  expect(typed()).toBe('list');
  await at.press('\x15', 'cfg', '\x12');
  expect(typed()).toBe('get cfg/a');
});

it('keeps a half-typed line in the history when the user leaves the console', async () => {
  await at.press(':set half', esc);
  await at.shows('Up to get your line back');
  await at.press(':');
  expect(typed()).toBe('');
  await at.press(up);
  expect(typed()?.trim()).toBe('set half');
});

it('edits a pasted script as lines, and takes a value of any size', async () => {
  await at.press(':', '\x1b[200~set a "1\r2\x1b[201~', '\r', '"', up, 'x');
  await at.shows('... 2x');
  expect(typed()).toBe('set a "1\n2x\n"');
  await at.press(`\x1b[200~${'x'.repeat(20_000)}\x1b[201~`);
  expect(typed()).toHaveLength(20_013);
  await at.press('\r');
  await at.shows('output of set a');
});

it('completes the common prefix, selects from a menu, and shows hints', async () => {
  await at.press(':get c\t');
  await at.shows('also   3 B');
  expect(typed()).toBe('get cfg/al');
  await at.press('\t', down);
  expect(typed()).toBe('get cfg/also ');
  await at.press('\x07p\t');
  await expect.poll(typed).toBe('get cfg/alpha ');
  await at.press('\x15', 'set ');
  await at.shows('> set <key> [value]');
});

it.each([
  ['watch cfg/', { view: 'keys', watch: { prefix: 'cfg/', isPinned: true } }],
  ['changes 1m cfg/', { view: 'changes', watch: { prefix: 'cfg/', fromRevision: 47_614 } }],
  ['LOCKS', { view: 'locks', prompt: undefined }],
  ['7', { view: 'leases', prompt: undefined }],
  ['clear', { console: { rows: [] } }],
])('handles %j as a dashboard command', async (line, ui) => {
  await at.press(`:${line}\r`);
  expect(at.store.getState().ui).toMatchObject(ui);
  expect(at.asked).toEqual([]);
});
