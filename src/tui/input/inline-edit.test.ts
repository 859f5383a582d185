import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { exampleDashboard } from '../../../test/support/tui/example-dashboard.ts';
import {
  type ExampleScreen,
  startExampleScreen,
} from '../../../test/support/tui/example-screen.ts';

stallProofClockForFile();

const confirm = '\x1b[C\r';
const up = '\x1b[A';
let at: ExampleScreen;

beforeEach(async () => {
  at = await startExampleScreen(
    exampleDashboard({ size: { columns: 80, rows: 24 }, writes: 'on' }),
  );
  onTestFinished(() => at.end());
  await at.press('jj');
});

function commands(): readonly string[] {
  return at.asked.filter((one) => one.startsWith('run'));
}

it.each([
  ['i', 'run set --if-rev 7 --keep-ttl -- greeting "the value5m"'],
  ['R', 'run rename greeting greeting5m'],
  ['T', 'run ttl --set 5m greeting'],
])(
  'neither saves nor discards what was typed after %s, however often Enter is pressed',
  async (key, command) => {
    await at.press(key, '5m\r\r\r');
    await at.shows('Not saved yet');
    expect(commands()).toEqual([]);
    await at.press(confirm);
    await expect.poll(commands).toEqual([command]);
    expect(at.store.getState().ui.prompt).toBeUndefined();
  },
);

it.each(['\x1b', '\x1b[D\r'])('returns from the confirmation to the text with %j', async (keys) => {
  await at.press('i', '!\r');
  await at.shows('Set greeting?');
  await at.press(keys);
  await at.shows('greeting = the value!');
  expect(commands()).toEqual([]);
});

it('keeps the text when the change is rejected', async () => {
  await at.press(':multi\r');
  await at.shows('output of multi');
  await expect.poll(() => at.store.getState().ui.console.activity).toBe('idle');
  await at.press('\x1bi', '!\r');
  expect(await at.shows('has an open transaction')).toContain('greeting = the value!  ! ');
});

it('shows pasted lines as lines, and edits them', async () => {
  await at.press('i', '\x1b[200~\rtwo\x1b[201~', `${up}!`);
  expect(await at.shows('greeting = the! value↵two')).toMatch(/^┃ the! value +┃\n┃ two/m);
  await at.press(`\r${confirm}`);
  await expect
    .poll(commands)
    .toEqual(['run set --if-rev 7 --keep-ttl -- greeting "the! value\\ntwo"']);
});

it.each([
  ['one\rtwo\r\r\tthree\r', 'one\ntwo\n\n\tthree\n'],
  ['one\r\ntwo', 'one\ntwo'],
  ['one\x0ftwo', 'one\ntwo'],
])('keeps the lines of %j, which is not bracketed', async (keys, text) => {
  await at.press('i', '\x15', keys);
  await at.shows('Ctrl-O adds a line');
  expect(at.store.getState().ui).toMatchObject({ prompt: { text }, dialog: undefined });
});

it('saves a value that is typed ahead together with its confirmation', async () => {
  await at.press('i', `!\r${confirm}`);
  await expect.poll(commands).toEqual(['run set --if-rev 7 --keep-ttl -- greeting "the value!"']);
});

it('stays in the dialog when more lines arrive there', async () => {
  await at.press('i', '!\r', 'two\r', 'three\r');
  expect(await at.shows('Not saved yet')).toContain('Set greeting?');
});

it('rejects the name of an existing key before its value is typed', async () => {
  await at.press('n', 'greeting\r');
  expect(await at.shows('already exists')).toContain('new key: greeting  ! ');
});

it('keeps the typed value when an Esc turns out to start an arrow key or a paste', async () => {
  await at.press('i', '13');
  for (const tail of ['[D', '[200~2\x1b[201~']) {
    await at.press('\x1b');
    await expect.poll(() => at.store.getState().ui.prompt).toBeUndefined();
    await at.press(tail);
  }
  await at.shows('greeting = the value123');
});
