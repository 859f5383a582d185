import { mkdtempDisposable, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { nodeForFile } from '../../test/support/cli/command-node.ts';
import { formatWhole } from '../cli/framework/output/output.ts';
import { limits } from '../shared/keys/size-limits.ts';
import { failedExportRecord } from './formats/json-records.ts';

const node = nodeForFile();
const actual = { ...limits };
const stdin = 'a: 1234\nb: 1234\nc: 1234\n';
const records = ['a', 'b', 'c'].map((name) => `{"key":"new/${name}","value":"1234"}\n`).join('');
const revision = async () => (await node.kv.count({})).revision;

beforeAll(async () => {
  await node.run('apply - --prefix old/', { stdin });
  await node.run('delete --prefix old/ -y');
  await node.run('apply - --prefix big/', { stdin });
  await node.kv.set('one/a', '1');
});
afterEach(() => void Object.assign(limits, actual));

describe.each([
  ['treeKeysMax', 3],
  ['treeBytesMax', 27],
])('a tree with %s', (name, size) => {
  it.each([
    ['apply - --prefix new/', stdin, 'import'],
    ['diff -', records, 'import'],
    ['apply - --prefix big/ --prune -y', 'a: 1', 'narrower prefix'],
    ['diff -r big/ one/', '', 'narrower prefix'],
    ['diff -r one/ big/', '', 'narrower prefix'],
    ['copy -r big/ new/', '', 'narrower prefix'],
    ['rename -r big/ new/ -y', '', 'narrower prefix'],
    ['revert --prefix big/ -y', '', 'narrower prefix'],
    ['revert --prefix old/ -y', '', 'narrower prefix'],
    ['revert --prefix old/ --to 1 -y', '', 'narrower prefix'],
    ['export big/ -o yaml', '', 'omit -o'],
    ['export big/ -o env', '', 'omit -o'],
    ['export big/ -o sh', '', 'omit -o'],
  ])('exceeded is refused by %s, which changes nothing', async (line, input, hint) => {
    const before = await revision();
    Object.assign(limits, { [name]: size - 1 });
    const { exit, stdout, stderr } = await node.run(line, { stdin: input });
    expect([exit, stderr]).toEqual([2, expect.stringMatching(`exceeds the limit.*\n.*${hint}`)]);
    expect(stdout).toBe(line.startsWith('export') ? `${failedExportRecord} (no output)\n` : '');
    expect(await revision()).toBe(before);
  });

  it('reached exactly is accepted', async () => {
    Object.assign(limits, { [name]: size });
    expect((await node.run('copy -r big/ new/ --dry-run')).exit).toBe(0);
  });
});

it('refuses a large directory before it reads any file', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'mokv-tree-'));
  for (let at = 0; at <= limits.treeBytesMax / limits.valueBytesMax; at += 1) {
    await writeFile(join(directory.path, `${at}`), '');
    await truncate(join(directory.path, `${at}`), limits.valueBytesMax);
  }
  using alloc = vi.spyOn(Buffer, 'alloc');
  const { exit, stderr } = await node.run(['diff', directory.path]);
  expect([exit, stderr]).toEqual([2, expect.stringMatching(/1\.0 GiB\n.*'mokv import'/)]);
  expect(alloc.mock.calls.filter(([bytes]) => bytes >= limits.valueBytesMax)).toEqual([]);
});

it('suggests import for a stream that is too long', async () => {
  const { exit, stderr } = await node.run('apply -', { stdin: ' '.repeat(2 ** 25 + 1) });
  expect([exit, stderr]).toEqual([2, expect.stringMatching(/longer than.*\n.*'mokv import'/)]);
});

it('refuses output beyond the longest string, and passes on other errors', () => {
  const refusal = expect.objectContaining({ code: 'USAGE', hint: 'stream it' });
  expect(() => formatWhole(() => 'x'.repeat(2 ** 29), 'stream it')).toThrow(refusal);
  expect(() => formatWhole(() => JSON.parse(''), 'stream it')).toThrow(SyntaxError);
});
