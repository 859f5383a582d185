import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import {
  type Change,
  deleteFolder,
  deleteKey,
  expireKey,
  moveKey,
  setKey,
  undoChange,
} from './changes.ts';

const cluster = commandsForEachTest({ sharesClient: true });

async function run(line = '') {
  const { exit, stdout, stderr } = await cluster.run(['repl', '-c', line]);
  return exit === 0 ? stdout : `failed: ${stderr}`;
}

async function stored() {
  const { stdout } = await cluster.run('list --values -o ndjson');
  const lines = stdout.split('\n').filter(Boolean);
  return Object.fromEntries(
    lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, value]),
  );
}

it.each([
  'plain',
  '--all',
  '-h',
  '-',
  '--',
  '@/etc/passwd',
  '*',
  '|',
  'NX',
  '#a; delete other',
  `"'\\ \n`,
])('treats %j as a literal name and value', async (text) => {
  cluster.setKeys({ other: 'stays', [`${text}/x`]: '' });
  const make = async ({ command, previewCommand }: Change) => {
    const before = await stored();
    if (previewCommand !== undefined)
      expect(await run(previewCommand)).toBe('would delete 1 key\n');
    expect(await stored()).toEqual(before);
    expect(await run(command)).not.toMatch(/^failed/);
  };
  await make(deleteFolder(`${text}/`));
  await make(setKey(text, text, undefined));
  await make(expireKey(text, '1h'));
  await make(moveKey('rename', text, 'moved'));
  await make(moveKey('copy', 'moved', text));
  expect(await stored()).toEqual({ other: 'stays', moved: text, [text]: text });
  await make(deleteKey(text, undefined));
  expect(await stored()).toEqual({ other: 'stays', moved: text });
});

it('replaces and deletes nothing that the user has not seen', async () => {
  cluster.setKeys({ a: '1', b: '2' });
  for (const { command } of [
    setKey('b', 'x', undefined),
    setKey('b', 'x', 1),
    deleteKey('b', 1),
    moveKey('rename', 'a', 'b'),
    moveKey('copy', 'a', 'b'),
  ]) {
    expect(await run(command)).toMatch(/^failed/);
  }
  expect(await stored()).toEqual({ a: '1', b: '2' });
});

it('undoes a change, and only those later changes that the user has seen', async () => {
  for (const value of '123') cluster.setKeys({ a: value });
  const undo = (last: number) => run(undoChange({ key: 'a', revision: 2 }, last).command);
  expect(await undo(2)).toMatch(/^failed/);
  expect(await stored()).toEqual({ a: '3' });
  await undo(3);
  expect(await stored()).toEqual({ a: '1' });
});
