import { expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';

const cluster = commandsForEachTest({ sharesClient: true });
const users = 'u: [{name: ann, admin: true, port: 1}, {name: bob}]';
const backends = 'u: [{addr: a, weight: 1, pw: x}, {addr: b, weight: 2, pw: y}]';

it.each([
  ['yaml', users, 'u: [{name: bob}]'],
  ['yaml', users, 'u: [{name: carl, admin: null, port: 1}]'],
  ['yaml', backends, 'u: [{addr: b}]'],
  ['yaml', backends, 'u: [{addr: b, weight: 1}]'],
  ['yaml', backends, 'u: [{addr: new}, {addr: a}, {addr: b}]'],
  ['yaml', 'u: [{port: 1, user: x}, {port: 2, user: y}]', 'u: [{port: 2}]'],
  ['yaml', 'u: [{user: app, db: a, pw: x}]', 'u: [{user: app, db: new}, {user: app, db: a}]'],
  ['yaml', `t: [{name: ops, ${users}}]`, 't: [{name: ops, u: [{name: bob}]}]'],
  ['yaml', 'u: [{host: db, user: ann, admin: true}]', 'u: [{host: db, user: bob}]'],
  ['yaml', 'u: [[a, b], [c]]', 'u: [[c]]'],
  ['toml', '[[u]]\nname = "ann"\nadmin = true', '[[u]]\nname = "bob"'],
  ['properties', 'u[0].name=ann\nu[0].admin=true', 'u[0].name=bob'],
])('%s: after %j, %j needs a flag', async (format, before, stdin) => {
  const words = `- --prefix p/ --format ${format}`;
  const stderr = expect.stringMatching(
    /wrong-list-item.*\n.*--merge-lists.*--replace-lists to delete/,
  );
  await cluster.run(`apply ${words}`, { stdin: before });
  expect(await cluster.run(`apply ${words}`, { stdin })).toMatchObject({ exit: 2, stderr });
  expect(await cluster.run(`diff ${words}`, { stdin })).toMatchObject({ exit: 4, stderr });
  expect(await cluster.run(`apply ${words} --merge-lists --strict`, { stdin })).toEqual({
    exit: 0,
    stdout: expect.stringContaining('0 deleted'),
    stderr: expect.not.stringContaining('list'),
  });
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
  ['u: [ann]', 'u: [{name: ann}]'],
  ['t: [{u: [a, b]}]', 't: [{u: [c]}]'],
])('after %j, %j leaves keys over only with --merge-lists', async (before, stdin) => {
  await cluster.run('apply -', { stdin: before });
  const stderr = expect.stringContaining('[list-leftovers]');
  expect(await cluster.run('apply -', { stdin })).toMatchObject({ exit: 2, stderr });
  expect((await cluster.run('apply - --merge-lists', { stdin })).stdout).toContain('0 deleted');
  expect((await cluster.run('apply - --replace-lists', { stdin })).exit).toBe(0);
  expect((await cluster.run('apply -', { stdin })).exit).toBe(0);
});

it.each([
  [users, 'u: [{name: ann, port: 2}, {name: bob}]'],
  ['u: [{id: 1, name: ann, pw: x}]', 'u: [{id: 1, name: anne}]'],
  [backends, 'u: [{addr: a, weight: 2}, {addr: b, weight: 1}]'],
  ['u: [{a: 1, b: 2}]', 'u: [{a: 1, c: 3}]'],
])('after %j, %j keeps the other fields without a flag', async (before, stdin) => {
  await cluster.run('apply -', { stdin: before });
  expect(await cluster.run('apply - --strict', { stdin })).toEqual({
    exit: 0,
    stdout: expect.stringContaining('0 deleted'),
    stderr: '',
  });
});

it.each([
  [backends, 'u: [{weight: 2}, {weight: 1}]'],
  [users, 'u: [{group: ops}, {group: dev}]'],
  ['u: [{name: ann, admin: true}]', 'u: [{username: bob}]'],
  ['u: [{configMapRef: {name: a}}]', 'u: [{secretRef: {name: b}}]'],
  ['u: [{address: smtp, login: ann, pw: x}]', 'u: [{address: smtp, login: bob}]'],
  ['u: [{role: db, weight: 1, pw: x}, {role: db, weight: 2}]', 'u: [{role: db, weight: 3}]'],
  ['u: [{id: 1, name: ann, pw: x}]', 'u: [{id: 1, name: eve}, {id: 2, name: ann}]'],
  ['u: [{id: 1, name: ann, pw: x}, {id: 2, name: bob}]', 'u: [{id: 1, name: bob}]'],
  [backends, 'u: [{addr: new}, {addr: b}]'],
  ['u: [{name: a, mode: slow}, {name: b, mode: fast}]', 'u: [{mode: fast}]'],
  ['u: [{name: a, n: 1, admin: true}, {name: a, n: 2}]', 'u: [{name: a, n: 3}]'],
])('after %j, %j keeps the other fields only with --merge-lists', async (before, stdin) => {
  await cluster.run('apply -', { stdin: before });
  const stderr = expect.stringContaining('[inherited-fields]');
  expect(await cluster.run('apply - -yq', { stdin })).toMatchObject({ exit: 2, stderr });
  expect((await cluster.run('apply - --merge-lists', { stdin })).stdout).toContain('0 deleted');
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

it.each(['copy', 'rename'])('%s -r refuses to mix items, or replaces lists', async (command) => {
  await cluster.run('apply -', { stdin: `{qa: {u: [{name: bob}]}, prod: {${users}, z: 1}}` });
  const line = `${command} -r qa prod --overwrite -yq`;
  expect((await cluster.run(`${line} --dry-run`)).stderr).toContain('"prod/u/0/admin"');
  expect((await cluster.run(line)).exit).toBe(2);
  expect((await cluster.run(`${line} --dry-run --merge-lists`)).stderr).toBe('');
  expect(await cluster.run(`${line} --replace-lists`)).toMatchObject({ exit: 0, stderr: '' });
  expect((await cluster.run('export prod/ -o yaml')).stdout).toBe('u:\n  - name: bob\nz: 1\n');
});
