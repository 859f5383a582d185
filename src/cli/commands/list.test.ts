import { expect, it } from 'vitest';
import { nodeForEachTest } from '../../../test/support/cli/command-node.ts';
import { type Line, plain, textOf } from '../../terminal/styled-text.ts';
import { AlignedRows } from '../framework/output/interactive-output.ts';

const node = nodeForEachTest({ sharesClient: true });

async function linesOf(line: string, columns = 40): Promise<string[]> {
  const { stdout } = await node.run(line, { isTerminal: true, columns });
  return Buffer.from(stdout, 'latin1').toString().trimEnd().split('\n');
}

it('fits each value on one row of a table at a terminal', async () => {
  await node.kv.set('binary', Uint8Array.of(0, 0xff));
  await node.kv.set('escape', '\x1b[2J');
  await node.kv.set('lines', 'a: 1\nb: 2');
  await node.kv.set('long', 'x'.repeat(100));
  await node.kv.set('日本語の鍵', '値'.repeat(30));
  expect(await linesOf('list --values')).toEqual([
    'KEY         VALUE',
    'binary      2 bytes (binary)',
    'escape      \\x1b[2J',
    'lines       a: 1 b: 2',
    `long        ${'x'.repeat(27)}…`,
    `日本語の鍵  ${'値'.repeat(13)}…`,
  ]);
});

it.each(['list --values -o plain', 'get --prefix l'])('%s prints whole values', async (line) => {
  await node.kv.set('long', 'x'.repeat(100));
  expect(await linesOf(line)).toEqual([`long\t${'x'.repeat(100)}`]);
});

it('prints a table of metadata, also if the terminal has no size', async () => {
  const { revision } = await node.kv.set('a', '1', { note: 'why' });
  const [head, row] = await linesOf('list --meta', 0);
  expect(head).toBe('KEY  REV  VERSION  EXPIRES  AGE  USER  NOTE');
  expect(row).toMatch(new RegExp(`^a    ${revision}    1        never    \\w+ +root  why$`));
});

it('does not widen a column for a cell that cannot fit anyway', async () => {
  const lines: string[] = [];
  const show = async (rows: readonly Line[]) => void lines.push(...rows.map(textOf));
  const rows = new AlignedRows({ show, columns: 60 }, new AbortController().signal);
  for (const user of ['root', 'u'.repeat(40)])
    await rows.add([...plain('k'.repeat(30)), ...plain(user)], 'note');
  await rows.flush();
  expect(lines[0]).toBe(`${'k'.repeat(30)}  root  note`);
});

it('prints no header without values or without keys', async () => {
  expect(await linesOf('list --values')).toEqual(['']);
  await node.kv.set('a', '1');
  expect(await linesOf('list')).toEqual(['a']);
});

it('prints the first rows of a long table before it has seen the last key', async () => {
  await Promise.all(Array.from({ length: 2000 }, (_, at) => node.kv.set(`k${1000 + at}`, '1')));
  await node.kv.set('the-longest-key', '2');
  const lines = await linesOf('list --values');
  expect([lines.length, lines[1], lines.at(-1)]).toEqual([2002, 'k1000  1', 'the-longest-key  2']);
});
