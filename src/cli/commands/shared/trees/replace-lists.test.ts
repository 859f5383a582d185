import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest({ sharesClient: true });
const users = 'u: [{name: ann, admin: true, port: 1}, {name: bob}]';

it.each([
  ['yaml', users, 'u: [{name: bob}]'],
  ['yaml', users, 'u: [{name: carl, admin: null, port: 1}]'],
  ['yaml', users, 'u: [{group: ops}]'],
  ['yaml', 'u: [{name: a, n: 1, admin: true}, {name: a, n: 2}]', 'u: [{name: a, n: 3}]'],
  ['yaml', `t: [{name: ops, ${users}}]`, 't: [{name: ops, u: [{name: bob}]}]'],
  ['yaml', 'u: [{host: db, user: ann, admin: true}]', 'u: [{host: db, user: bob}]'],
  ['yaml', 'u: [[a, b], [c]]', 'u: [[c]]'],
  ['toml', '[[u]]\nname = "ann"\nadmin = true', '[[u]]\nname = "bob"'],
  ['properties', 'u[0].name=ann\nu[0].admin=true', 'u[0].name=bob'],
])('%s: after %j, %j needs --replace-lists', async (format, before, stdin) => {
  const words = `- --prefix p/ --format ${format}`;
  const stderr = expect.stringMatching(/would inherit.*\nhint: --replace-lists/);
  await cluster.run(`apply ${words}`, { stdin: before });
  expect(await cluster.run(`apply ${words}`, { stdin })).toEqual({ exit: 2, stdout: '', stderr });
  expect(await cluster.run(`diff ${words}`, { stdin })).toMatchObject({ exit: 4, stderr });
  await cluster.run(`apply ${words} --replace-lists`, { stdin });
  expect((await cluster.run(`diff ${words} --prune`, { stdin })).exit).toBe(0);
});

it.each([
  [users, 'u: [{name: ann}]'],
  [users, 'u: [{name: ann, port: 2}]'],
  [users, 'u: [{name: bob, admin: false, port: 1}]'],
  [users, 'u: []'],
  ['u: ann', 'u: [ann, bob]'],
  [users, 'u: ann'],
  ['u: [{a: 1, b: 2}]', 'u: [{a: 1, c: 3}]'],
])('after %j, %j mixes no items and deletes nothing', async (before, stdin) => {
  await cluster.run('apply -', { stdin: before });
  expect(await cluster.run('apply -', { stdin })).toEqual({
    exit: 0,
    stdout: expect.stringContaining('0 deleted'),
    stderr: expect.stringContaining('left over'),
  });
});

it('--replace-lists empties a list and keeps every other key', async () => {
  cluster.setKeys({ 'a/l': 'x', 'a/l/0': 'x', 'a/l2/0': 'x', 'a/z': 'x' });
  await cluster.run('apply - --replace-lists', { stdin: 'a: {l: []}' });
  expect([...cluster.store.items.keys()]).toEqual(['a/l2/0', 'a/z']);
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

it.each(['copy', 'rename'])('%s -r warns of mixed items, or replaces lists', async (command) => {
  await cluster.run('apply -', { stdin: `{qa: {u: [{name: bob}]}, prod: {${users}, z: 1}}` });
  const line = `${command} -r qa prod --overwrite -yq`;
  expect((await cluster.run(`${line} --dry-run`)).stderr).toContain('"prod/u/0/admin"');
  expect(await cluster.run(`${line} --replace-lists`)).toMatchObject({ exit: 0, stderr: '' });
  expect((await cluster.run('export prod/ -o yaml')).stdout).toBe('u:\n  - name: bob\nz: 1\n');
});
