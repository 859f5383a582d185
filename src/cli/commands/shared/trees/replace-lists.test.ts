import * as fc from 'fast-check';
import { load } from 'js-yaml';
import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest({ sharesClient: true });
const users = 'u: [{name: ann, admin: true, port: 1}, {name: bob}]';

it.each([
  ['yaml', 'u: [ann, former]', 'u: [ann]'],
  ['yaml', users, 'u: [{name: bob}]'],
  ['yaml', users, 'u: [{name: ann, port: 2}, {name: bob}]'],
  ['yaml', users, 'u: [{name: carl, admin: null, port: 1}, {name: bob}]'],
  ['yaml', users, 'u: []'],
  ['yaml', users, 'u: ann'],
  ['yaml', 'u: ann', 'u: [ann, bob]'],
  ['yaml', 'u: {name: ann}', 'u: [ann]'],
  ['yaml', 'u: [ann]', 'u: [{name: ann}]'],
  ['yaml', 'u: [ann, {}]', 'u: [ann]'],
  ['yaml', 'u: [[a, b], [c]]', 'u: [[c], [c]]'],
  ['yaml', `t: [{name: ops, ${users}}]`, 't: [{name: ops, u: [{name: bob}]}]'],
  ['toml', '[[u]]\nname = "ann"\nadmin = true', '[[u]]\nname = "bob"'],
  ['properties', 'u[0].name=ann\nu[0].admin=true', 'u[0].name=bob'],
  ['mokv', '{"key":"u/0","value":"a"}\n{"key":"u/1","value":"b"}', '{"key":"u/0","value":"a"}'],
])('%s: after %j, %j needs a flag', async (format, before, stdin) => {
  const words = `- --prefix p/ --format ${format}`;
  const stderr = expect.stringMatching(/ambiguous-list.*\n.*--replace-lists.*--merge-lists/);
  await cluster.run(`apply ${words}`, { stdin: before });
  const { revision } = cluster.store;
  expect(await cluster.run(`apply ${words} -y`, { stdin })).toMatchObject({ exit: 2, stderr });
  expect(await cluster.run(`diff ${words}`, { stdin })).toMatchObject({ exit: 4, stderr });
  expect(cluster.store.revision).toBe(revision);
  expect(await cluster.run(`apply ${words} --merge-lists --strict`, { stdin })).toMatchObject({
    exit: 0,
    stdout: expect.stringContaining('0 deleted'),
  });
  expect((await cluster.run(`diff ${words} --merge-lists`, { stdin })).exit).toBe(0);
  await cluster.run(`apply ${words} --replace-lists`, { stdin });
  expect((await cluster.run(`diff ${words} --prune`, { stdin })).exit).toBe(0);
});

it.each([
  ['u: [ann]', 'u: [bob, ann]'],
  [users, 'u: [{name: bob, admin: false, port: 1}, {name: ann, admin: true}]'],
  ['u: []', 'u: [ann]'],
  ['u: []', 'u: {a: 1}'],
  ['u: []', 'u: {}'],
  ['u: {}', 'u: 1'],
  ['u: [{}]', 'u: [{a: 1}]'],
  ['u: [null, a]', 'u: [a, b]'],
  ['u: {0: a}', 'u: [a]'],
  ['u: [a]', 'u: {0: a}'],
])('after %j, %j needs no flag, and leaves nothing behind', async (before, stdin) => {
  await cluster.run('apply - --prefix p/', { stdin: before });
  expect((await cluster.run('apply - --prefix p/ --strict', { stdin })).exit).toBe(0);
  const result = await cluster.run('diff - --prefix p/ --prune', { stdin });
  expect(result).toMatchObject({ exit: 0, stderr: '' });
});

it('gives every list exactly the items of the file, or refuses without a change', async () => {
  const { list } = fc.letrec((tie) => ({
    node: fc.oneof({ maxDepth: 2 }, fc.constantFrom('x', '1'), tie('list'), tie('map')),
    list: fc.array(tie('node'), { maxLength: 2 }),
    map: fc.dictionary(fc.constantFrom('0', '1', 'a'), tie('node'), { noNullPrototype: true }),
  }));
  const apply = (u: unknown, flags: string) =>
    cluster.run(`apply - --prefix p/ -y${flags}`, { stdin: JSON.stringify({ u }) });
  const exported = async () => load((await cluster.run('export p/ -o yaml')).stdout);
  const property = fc.asyncProperty(list, list, async (before, after) => {
    await apply(before, ' --prune');
    if ((await apply(after, '')).exit !== 0) {
      expect(await exported()).toEqual({ u: before });
      await apply(after, ' --replace-lists');
    }
    expect(await exported()).toEqual({ u: after });
  });
  await fc.assert(property, { numRuns: 60 });
});

it('sets one item by its path without a flag', async () => {
  await cluster.run('apply -', { stdin: 'l: [a, b]\nm: {0: a, 1: b}' });
  await cluster.run('apply -', { stdin: 'l/0: c\nm: {1: c}' });
  expect((await cluster.run('export -o yaml')).stdout).toBe(
    'l:\n  - c\n  - b\nm:\n  "0": a\n  "1": c\n',
  );
});

it('--replace-lists empties a list and keeps every other key', async () => {
  cluster.setKeys({ 'a/l': 'x', 'a/l/0': 'x', 'a/l2/0': 'x', 'a/z': 'x' });
  await cluster.run('apply - --replace-lists', { stdin: 'a: {l: []}' });
  expect([...cluster.store.items.keys()]).toEqual(['a/l/', 'a/l2/0', 'a/z']);
});

it.each([0, 40])(
  '--replace-lists replaces a list with a value, among %i other keys',
  async (count) => {
    const others = Array.from({ length: count }, (_, at) => `k${at}=1\n`).join('');
    const lists = { 'a/0/name': 'x', 'a/1': 'x', 'b[0]': 'x' };
    const folders = { 'c/0': 'x', 'c/name': 'x', 'd/0': 'x', 'd/1': 'x' };
    cluster.setKeys({ a: '1', ...lists, ...folders });
    const stdin = `a=1\nb=1\nc=1\nd=1\nd/0=x\n${others}`;
    const { stdout } = await cluster.run('apply - --format properties --replace-lists', { stdin });
    expect(stdout.match(/(?<=^- ).*/gm)).toEqual(Object.keys(lists));
  },
);

it.each(['copy', 'rename'])('%s -r refuses to mix items, or replaces lists', async (command) => {
  await cluster.run('apply -', { stdin: `{qa: {u: [{name: bob}]}, prod: {${users}, z: 1}}` });
  const line = `${command} -r qa prod --overwrite -yq`;
  expect((await cluster.run(`${line} --dry-run`)).stderr).toContain('"prod/u/0/admin"');
  expect((await cluster.run(line)).exit).toBe(2);
  expect((await cluster.run(`${line} --dry-run --merge-lists`)).stderr).toBe('');
  expect(await cluster.run(`${line} --replace-lists`)).toMatchObject({ exit: 0, stderr: '' });
  expect((await cluster.run('export prod/ -o yaml')).stdout).toBe('u:\n  - name: bob\nz: 1\n');
});

it.each(['[ann]', '[]', 'ann', '{}', '{name: ann}'])(
  'copy -r of %s does not leave the rest of a list',
  async (list) => {
    await cluster.run('apply -', { stdin: `{qa: {u: ${list}}, prod: {u: [ann, former]}}` });
    const stderr = expect.stringContaining('[ambiguous-list]');
    expect(await cluster.run('copy -r qa prod -y')).toMatchObject({ exit: 2, stderr });
    await cluster.run('copy -r qa prod -y --replace-lists');
    expect(await cluster.run('diff -r qa prod')).toMatchObject({ exit: 0, stderr: '' });
  },
);
