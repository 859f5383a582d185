import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import {
  arrive,
  exampleDashboard,
  exampleNowMs,
  keysUpdate,
} from '../../../test/support/tui/example-dashboard.ts';
import {
  type ExampleScreen,
  exampleSource,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';
import type { ScreenOptions } from '../effects/screen-options.ts';
import { reduce } from '../state/store.ts';

stallProofClockForFile();

const enter = '\r';
const esc = '\x1b';
const tab = '\t';
const confirm = '\x1b[C\r';

describe('keys', () => {
  let screen: ExampleScreen | undefined;

  afterEach(async () => {
    await screen?.end();
    screen = undefined;
  });

  async function start(
    change: { readonly writes?: 'on' | 'off' | 'forbidden'; readonly isProduction?: boolean } = {},
    options: Partial<ScreenOptions> = {},
  ): Promise<ExampleScreen> {
    const { writes = 'off', isProduction = false } = change;
    const size = { columns: 80, rows: 24 };
    const state = exampleDashboard({ size, writes, setup: { isProduction } });
    screen = await startExampleScreen(
      reduce(state, { type: 'viewChosen', view: 'nodes' }),
      options,
    );
    return screen;
  }

  /** Delivers a page of keys, as the data source would when the pane opens or its query changes. */
  function answerKeys({ store }: ExampleScreen): void {
    const updates = keysUpdate(store.getState());
    store.dispatch({ type: 'received', nowMs: exampleNowMs, updates });
  }

  it('choose the view by number and by Tab', async () => {
    const { press, store } = await start();
    await press('9');
    expect(store.getState().ui.view).toBe('clients');
    await press(tab);
    expect(store.getState().ui.view).toBe('nodes');
    await press('\x1b[Z');
    expect(store.getState().ui.view).toBe('clients');
  });

  it('move the selection, even when they arrive in one chunk', async () => {
    const { press, store, shows } = await start();
    await press('jjk\x1b[B');
    expect(store.getState().ui.lists.nodes.selectedId).toBe('n3');
    expect(await shows('▸')).toMatch(/▸.*n3/);
    await press('G');
    expect(await shows('▸')).toMatch(/▸.*n4/);
  });

  it('filter while typing, keep it on Enter and drop it on Escape', async () => {
    const { press, store, terminal } = await start();
    await press('3', '/', ...'deni');
    expect(terminal.text().split('\n').at(-1)).toBe(' /deni');
    expect(terminal.text()).not.toContain('member-suspect');
    await press(enter);
    expect(store.getState().ui.lists.events.filter).toBe('deni');
    await press(esc);
    await expect.poll(() => store.getState().ui.lists.events.filter).toBe('');
  });

  it('search the keys from the first screen', async () => {
    const { press, shows } = await start();
    await press('/cfg');
    expect(await shows('Keys  /cfg')).toContain('searching');
  });

  it('are not confused with terminal replies', async () => {
    const { press, store } = await start();
    const before = store.getState();
    await press('\x1b[?1;2c', '\x1b]11;rgb:0000/', '0000/0000\x07');
    expect(store.getState()).toBe(before);
  });

  it('sort by a chosen column and reverse the order', async () => {
    const { press, store, shows } = await start();
    await press('s');
    await shows('Sort by');
    await press('jjjj', enter);
    expect(store.getState().ui.lists.nodes.sort).toEqual({ column: 'LAG', direction: 'down' });
    await press('r');
    expect(store.getState().ui.lists.nodes.sort).toEqual({ column: 'LAG', direction: 'up' });
    await press('S');
    expect(store.getState().ui.lists.nodes.sort).toBeUndefined();
  });

  it('freeze, step back and come back', async () => {
    const { press, shows, terminal } = await start();
    await press('[');
    await shows('FROZEN 00:30');
    await press('z');
    expect(terminal.text()).not.toContain('FROZEN');
  });

  it('enter and leave a prefix, and hide production values until requested', async () => {
    const at = await start({ isProduction: true });
    await at.press('4');
    answerKeys(at);
    await at.shows('greeting');
    expect(at.terminal.text()).not.toContain('hello');
    await at.press('v');
    answerKeys(at);
    await at.press('jj');
    await at.shows('hello, wide 値 and \\x1b[31mred');
    await at.press('kk', enter);
    expect(at.store.getState().ui.keys.prefix).toBe('cfg/');
    answerKeys(at);
    await at.press('\x1b[D');
    expect(at.store.getState().ui.keys.prefix).toBe('');
  });

  it('open the details of a node, and Escape closes them', async () => {
    const { press, shows, terminal } = await start();
    await press('j', enter);
    await shows('10.0.0.2:8400');
    await press(esc);
    await expect.poll(() => terminal.text()).not.toContain('10.0.0.2');
  });

  it('show every key with "?"', async () => {
    const { press, shows, terminal } = await start();
    await press('?');
    await shows('search key names');
    await press('G');
    await expect.poll(() => terminal.text()).toContain('suspend; resume with fg');
  });

  it('insert pasted text into the prompt, and never treat it as shortcuts', async () => {
    const { press, store } = await start({ writes: 'on' });
    await press('\x1b[200~x\rq\x1b[201~');
    expect(store.getState().ui.dialog).toBeUndefined();
    await press(':', '\x1b[200~get a\nget b\x1b[201~');
    expect(store.getState().ui.prompt?.text).toBe('get a\nget b');
  });

  it('copy a name by OSC 52', async () => {
    const { press, terminal, shows } = await start();
    await press('c');
    await shows('copied the name');
    expect(terminal.stdout.written).toContain(`\x1b]52;c;${btoa('n1')}\x07`);
  });

  it('copy a value that was not on the screen', async () => {
    const at = await start();
    await at.press('4');
    answerKeys(at);
    await at.shows('greeting');
    await at.press('jj', 'y');
    await at.shows('copied the value');
    expect(at.asked).toEqual(['read greeting']);
    expect(at.terminal.stdout.written).toContain(`\x1b]52;c;${btoa('the value')}\x07`);
  });

  it('change nothing while writes are off', async () => {
    const { press, asked, store, shows } = await start();
    await press('t');
    await shows('press W to enable write shortcuts');
    expect(store.getState().ui.dialog).toBeUndefined();
    expect(asked).toEqual([]);
  });

  it('confirm before a change, with Cancel as the default', async () => {
    const { press, asked, shows, store } = await start({ writes: 'on' });
    await press('j', 't');
    await shows('Transfer leadership to n2?');
    await press(enter);
    expect(store.getState().ui.dialog).toBeUndefined();
    expect(asked).toEqual([]);
  });

  it('apply a change confirmed with an arrow key, and show the result', async () => {
    const { press, asked, shows } = await start({ writes: 'on' });
    await press('jj', 'x');
    await shows('Remove n3 from the cluster');
    await press('jj', enter);
    await shows('impact of member remove -y --dry-run n3');
    await press(confirm);
    await shows('output of member remove -y n3');
    expect(asked).toEqual(['run member remove -y --dry-run n3', 'run member remove -y n3']);
  });

  it('require typing the cluster name in production', async () => {
    const { press, asked, shows } = await start({ writes: 'on', isProduction: true });
    await press('t');
    await shows('type the cluster name, prod');
    await press(...'pro', enter);
    expect(asked).toEqual([]);
    await press('d', enter);
    await shows('output of leader transfer');
  });

  it('delete a key at the revision that was seen', async () => {
    const at = await start({ writes: 'on' });
    await at.press('4');
    answerKeys(at);
    await at.shows('greeting');
    await at.press('jj', '\x04');
    await at.shows('Delete greeting?');
    await at.press(confirm);
    await at.shows('output of delete --if-rev 48213 greeting');
    expect(at.asked.at(-1)).toBe('run delete --if-rev 48213 greeting');
  });

  it('save the frame as text and the state as JSON', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'mokv-save-'));
    const at = await start({}, { saveDirectory: directory });
    const frame = at.terminal.text();
    await at.press('\x13');
    await at.shows('saved as ');
    const [json = '', text = ''] = (await readdir(directory)).sort();
    expect(await readFile(join(directory, text), 'utf8')).toBe(`${frame}\n`);
    expect(JSON.parse(await readFile(join(directory, json), 'utf8'))).toMatchObject({
      view: 'nodes',
      cluster: { leaderId: 'n1', term: 7 },
    });
    await rm(directory, { recursive: true });
  });

  async function onVersions(change: Parameters<typeof start>[0] = {}) {
    const at = await onGreeting(change);
    await at.press(enter);
    const history = Array.from(
      { length: 20 },
      (_, age) => ({ revision: 30 - age, change: { type: 'deleted' } }) as const,
    );
    const value = { key: 'greeting', item: undefined, history };
    at.store.dispatch({
      type: 'received',
      nowMs: exampleNowMs,
      updates: [{ type: 'keyDetail', value }],
    });
    return at;
  }

  it.each([
    [{}, ['u\r', 'undo\r', 'up yes\t\r', 'unset a 1\r'], 'canceled'],
    [{ writes: 'off' }, ['u', confirm], 'press W to enable write shortcuts'],
    [{ writes: 'forbidden' }, ['W', 'u', confirm], '--read-only'],
    [{ isProduction: true }, ['u', confirm], 'type the cluster name'],
  ] as const)('revert nothing with %j and %j', async (change, keys, answer) => {
    const at = await onVersions(change);
    await at.press('jj', ...keys);
    await at.shows(answer);
    expect(at.asked.filter((one) => /^run(?!.*--dry-run)/.test(one))).toEqual([]);
  });

  it('revert a key to the selected version, below the end of the pane', async () => {
    const at = await onVersions();
    await at.press('u');
    await at.shows('select an earlier version');
    await at.press('j'.repeat(15), 'k');
    await at.shows('> rev 17');
    await at.press('u');
    await at.shows('Revert greeting to revision 17?');
    await at.press(confirm);
    await expect.poll(() => at.asked).toContain('run revert -y -q --to 17 --if-rev 30 greeting');
    await at.shows('reverted greeting to revision 17');
  });

  it('show the diff of a version, undo it, and return to the version', async () => {
    const at = await onVersions({ isProduction: true });
    await at.press('jj', enter);
    const updates = [
      { type: 'diff', value: () => [[{ text: '- secret', tone: 'removed' }]] as const },
    ] as const;
    at.store.dispatch({ type: 'received', nowMs: exampleNowMs, updates });
    const frame = await at.shows('changed again since: latest is rev 30');
    expect(frame).toMatch(/rev 29 deleted(?!.*rev 30)/);
    expect(frame).not.toContain('- secret');
    await at.press('v');
    await at.shows('- secret');
    await at.press('u');
    await at.shows('revert -y -q --undo 29 --force --if-rev 30 --dry-run');
    await at.press('\x03', enter);
    await at.shows('> rev 29');
  });

  async function onGreeting(
    change: Parameters<typeof start>[0] = {},
    options: Partial<ScreenOptions> = {},
  ) {
    const at = await start({ writes: 'on', ...change }, options);
    await at.press('4');
    answerKeys(at);
    await at.shows('greeting');
    await at.press('jj');
    return at;
  }

  it.each([
    [['n', 'a/b', enter, 'one two', enter], 'set --if-absent -- a/b "one two"'],
    [['n', 'a', enter, '\x1b[200~1\r2\x1b[201~', enter], 'set --if-absent -- a "1\\n2"'],
    [['i-added\r'], 'set --if-rev 7 --keep-ttl -- greeting "the value-added"'],
    [['C', '2', enter], 'copy greeting greeting2'],
    [['R', '\x15', 'x', enter], 'rename greeting x'],
    [['T', '5', enter, 'm', enter], 'ttl --set 5m greeting'],
    [['T', 'never', enter], 'ttl --clear greeting'],
    [['kk', 'd'], 'delete -y --prefix=cfg/'],
  ])('%j run %s', async (keys, command) => {
    const at = await onGreeting();
    await at.press(...keys, confirm);
    await expect
      .poll(() => at.asked.filter((one) => /^run(?!.*--dry-run)/.test(one)))
      .toEqual([`run ${command}`]);
  });

  it.each([
    ['multi', 'has an open transaction'],
    ['stream', 'a command is running'],
  ])('change nothing after %s in the console', async (line, refusal) => {
    const at = await onGreeting();
    await at.press(`:${line}\r`, esc);
    await at.shows('q quit');
    await at.press('d');
    await at.shows(refusal);
    expect(at.asked).toEqual([`run ${line}`]);
  });

  it('change nothing while frozen, even from the node menu', async () => {
    const { press, shows, store } = await start({ writes: 'on' });
    await press('zx', enter);
    await shows('frozen: press z to resume');
    expect(store.getState().ui.dialog).toBeUndefined();
  });

  it('wait for search results before acting on one', async () => {
    const at = await start({ writes: 'on' });
    await at.press('/g\rjjC');
    expect(at.store.getState().ui.prompt).toBeUndefined();
    answerKeys(at);
    await at.shows('copy to: greeting');
  });

  it('require the cluster name in production even for a small change', async () => {
    const at = await onGreeting({ isProduction: true });
    await at.press('T', '1s', enter);
    await at.shows('type the cluster name');
    await at.press(enter);
    expect(at.asked).toEqual([]);
    await at.press('prod', enter);
    await at.shows('output of ttl --set 1s greeting');
  });

  it('open only one editor, however often they are pressed', async () => {
    const at = await onGreeting();
    await at.press('e\re\r');
    await at.shows('output of edit greeting');
    expect(at.asked).toEqual(['run edit greeting']);
    expect(at.terminal.stdout.written).toContain('\x1b[?1049l');
    expect(at.terminal.isAlternate).toBe(true);
  });

  it('do not confuse a non-UTF-8 name with a key that looks the same', async () => {
    const at = await onGreeting();
    const page = at.store.getState().keys.latest?.value;
    const entries = [{ type: 'group', prefix: 'a\ufffd/', keys: 1 }] as const;
    const updates = page ? [{ type: 'keys', value: { ...page, entries } } as const] : [];
    at.store.dispatch({ type: 'received', nowMs: exampleNowMs, updates });
    await at.press('d');
    await at.shows('this key is not valid UTF-8');
    expect(at.asked).toEqual([]);
  });

  it('reconnect on Ctrl-R', async () => {
    const refresh = vi.fn();
    const { press, shows } = await start({}, { source: { ...exampleSource([]), refresh } });
    await press('\x12');
    await shows('reconnecting');
    expect(refresh).toHaveBeenCalledOnce();
  });

  it('quit on "q"', async () => {
    const { ended, terminal } = await start();
    expect(terminal.isAlternate).toBe(true);
    terminal.press('q');
    await ended;
    await until('the screen as it was', () => !terminal.isAlternate || undefined);
    expect(terminal.stdin.isRaw).toBe(false);
    screen = undefined;
  });
});

describe('a lost connection', () => {
  it('keeps the last frame, dimmed, below a stale header', async () => {
    const size = { columns: 80, rows: 24 };
    const lost = arrive(exampleDashboard({ size }), exampleNowMs + 7000, [
      {
        type: 'disconnected',
        reason: 'cannot connect to 10.0.0.2',
        retryAtMs: exampleNowMs + 9000,
      },
    ]);
    const screen = await startExampleScreen(lost);
    const [head = '', ...rest] = screen.terminal.styledText().split('\n');
    await screen.end();
    expect(head).toContain('STALE 7s, retry in 2s (unreachable)');
    expect(rest.join('\n')).toContain('cannot connect to 10.0.0.2');
    expect(
      rest
        .slice(
          0,
          rest.findIndex((line) => line.includes('Console')),
        )
        .filter((line) => line !== '' && !/^⟦\w*d/.test(line)),
    ).toEqual([]);
  });
});
