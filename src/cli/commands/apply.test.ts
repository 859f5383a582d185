import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../test/support/cli/command-cluster.ts';
import { failedExportRecord } from '../../trees/formats/json-records.ts';

const cluster = commandsForEachTest();
let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-apply-'));
  await writeFile(join(directory, 'a'), '1');
});

afterEach(() => rm(directory, { recursive: true }));

it('prompts before deleting, and changes nothing if declined', async () => {
  cluster.setKeys({ 'p/x': '', 'p/y': '' });
  const words = ['apply', directory, '--prefix', 'p/', '--prune'];
  expect(await cluster.run(words, { typed: 'n\n' })).toMatchObject({
    exit: 9,
    stdout: '+ p/a\n- p/x\n- p/y\n',
    stderr: expect.stringContaining('Delete 2 keys missing from the file ("p/x", "p/y")? [y/N] '),
  });
  expect(cluster.store.items.size).toBe(2);
  expect(await cluster.run(words, { typed: 'y\n' })).toMatchObject({ exit: 0 });
  expect([...cluster.store.items.keys()]).toEqual(['p/a']);
});

it('keeps an empty list from --prune, because a directory cannot have one', async () => {
  await cluster.run('apply - --prefix p/', { stdin: '{a: 1, b: 2, allow: []}' });
  await cluster.run(`apply ${directory} --prefix p/ --prune -y`);
  expect((await cluster.run('export p/ -o yaml')).stdout).toBe('a: 1\nallow: []\n');
});

it('does nothing when there is nothing to do', async () => {
  cluster.setKeys({ 'p/a': '1' });
  expect(await cluster.run(['apply', directory, '--prefix', 'p/'])).toEqual({
    exit: 0,
    stdout: '0 created, 0 updated, 0 deleted, 1 unchanged\n',
    stderr: '',
  });
  expect(cluster.calls).not.toContain('txn');
});

it('preserves file bytes, follows internal symlinks, and reports skipped ones', async () => {
  const bytes = Buffer.from('\uFEFFa\r\nb\r', 'utf16le');
  await writeFile(join(directory, '..data'), bytes);
  await symlink('..data', join(directory, 'in'));
  await symlink(import.meta.filename, join(directory, 'out'));
  expect(await cluster.run(['apply', directory])).toMatchObject({
    exit: 0,
    stderr: `skipping ${directory}/out: not a regular file inside ${directory}\n`,
  });
  expect([...cluster.store.items.keys()]).toEqual(['a', 'in']);
  expect(JSON.parse((await cluster.run(['get', 'in', '-j'])).stdout).value_b64).toBe(
    bytes.toString('base64'),
  );
});

async function create(files: Record<string, string>, links: Record<string, string> = {}) {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), text);
  }
  for (const [name, target] of Object.entries(links)) await symlink(target, join(directory, name));
}

function stored(): Record<string, unknown> {
  return Object.fromEntries([...cluster.store.items].map(([key, { value }]) => [key, value]));
}

it('reads the folders and hidden files of a mounted ConfigMap', async () => {
  await create(
    { '..v1/conf/acl': '2', '..v1/conf/.htaccess': '3', '..v1/.htpasswd': '4', '..v0/old': '' },
    { '..data': '..v1', conf: '..data/conf', '.htpasswd': '..data/.htpasswd' },
  );
  expect(await cluster.run(['apply', directory])).toMatchObject({ exit: 0, stderr: '' });
  expect(stored()).toEqual({ a: '1', 'conf/acl': '2', 'conf/.htaccess': '3', '.htpasswd': '4' });
});

it('follows no link to a folder that leaves the directory or forms a loop', async () => {
  await create(
    { 'x/1': '', 'y/2': '' },
    { out: import.meta.dirname, root: '.', self: 'self', 'x/y': '../y', 'y/x': '../x' },
  );
  const { stderr } = await cluster.run(['apply', directory]);
  expect(stderr.match(/^skipping/gm)).toHaveLength(5);
  expect(Object.keys(stored()).sort()).toEqual(['a', 'x/1', 'x/y/2', 'y/2', 'y/x/1']);
});

describe.each(['.htpasswd', 'web/.ssh/keys'])('the hidden file %s', (name) => {
  const apply = (flags = '') => cluster.run(`apply ${directory} --prefix p/ -y${flags}`);
  beforeEach(() => create({ [name]: 'new', '.git/config': '', '.a.swp': '' }));

  it('keeps its key from --prune', async () => {
    cluster.setKeys({ [`p/${name}`]: 'new', 'p/.gone': '' });
    expect((await apply(' --prune --strict')).exit).toBe(0);
    expect(stored()).toEqual({ 'p/a': '1', [`p/${name}`]: 'new' });
  });

  it('updates its key only on request', async () => {
    cluster.setKeys({ [`p/${name}`]: 'old' });
    expect((await apply()).stderr).toMatch(/\[hidden-file\]\n.*--update-hidden/);
    expect(stored()).toEqual({ [`p/${name}`]: 'old' });
    const diff = `diff ${directory} --prefix p/`;
    expect(await cluster.run(diff)).toMatchObject({ exit: 2, stdout: '' });
    expect((await cluster.run(`${diff} --update-hidden`)).stdout).toContain(`~ p/${name}`);
    await apply(' --update-hidden');
    expect(stored()).toEqual({ 'p/a': '1', [`p/${name}`]: 'new' });
  });
});

it.each([
  ['YAML in UTF-16 with CR', Buffer.from('\uFEFF# mine\rk: é\r', 'utf16le')],
  ['an export of one key', '{"key":"k","value":"é","rev":7,"create_rev":7,"version":1}\n'],
])('reads %s, whatever the file is called', async (_, content) => {
  await writeFile(join(directory, 'a'), content);
  await cluster.run(['apply', join(directory, 'a')]);
  expect([...cluster.store.items.keys()]).toEqual(['k']);
  expect(Buffer.from((await cluster.run(['get', 'k'])).stdout, 'latin1').toString()).toBe('é');
});

it('prunes no key that follows a comment in JSON', async () => {
  cluster.setKeys({ 'p/port': '8400' });
  const stdin = '{\n  // where we listen\n  "port": 8400\n}\n';
  expect(await cluster.run('apply - --prefix p/ --prune -y', { stdin })).toMatchObject({
    exit: 0,
    stdout: '0 created, 0 updated, 0 deleted, 1 unchanged\n',
  });
});

it('does not empty a key whose value YAML reads as syntax', async () => {
  cluster.setKeys({ full: 'precious', empty: '' });
  for (const stdin of ['full: >\n', 'full: |\nnew: 1\n', 'full: ##x1\n', 'full: #\n']) {
    expect(await cluster.run('apply -', { stdin })).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('"full" has a value in the cluster but none in the file'),
    });
  }
  expect((await cluster.run('apply -', { stdin: 'new:\nempty:\nfull: ""\n' })).stdout).toContain(
    '1 created, 2 updated, 0 deleted',
  );
});

it('uses only the last record of a repeated key', async () => {
  const path = join(directory, 'keys.ndjson');
  await writeFile(path, '{"key":"a","value":"1","ttl_ms":50000}\n{"key":"a","value":"2"}\n');
  expect((await cluster.run(['apply', path, '-j'])).stderr).toBe(
    'mokv: 1 key ("a") defined more than once; using the last value\n',
  );
  expect((await cluster.run('get a -j')).stdout).not.toContain('ttl_ms');
});

it('warns about empty input, e.g. from a failed program', async () => {
  expect((await cluster.run('diff -')).stderr).toBe('mokv: no keys found in stdin\n');
});

it('does not prune with a directory that has only skipped files', async () => {
  cluster.setKeys({ 'p/a': '1' });
  await rm(join(directory, 'a'));
  await symlink('missing', join(directory, 'b'));
  const { exit, stderr } = await cluster.run(`apply ${directory} --prefix p/ --prune -y`);
  expect([exit, stderr]).toEqual([2, expect.stringContaining('[empty-input]')]);
});

it('neither clears nor prunes keys that are null in the file', async () => {
  cluster.setKeys({ 'p/a': '1', 'p/ab': '2', 'p/b/c': '3' });
  expect(
    await cluster.run('apply - --prefix p/ --prune -y --allow-empty', { stdin: 'a: null\nb: ~' }),
  ).toMatchObject({
    stdout: expect.stringMatching(/^- p\/ab\n0 created, 0 updated, 1 deleted/),
    stderr: expect.stringContaining('2 keys ("p/a", "p/b/c") not pruned'),
  });
});

it.each(['apply -yq --allow-empty', 'diff'])(
  '%s never prunes with a partial export',
  async (line) => {
    cluster.setKeys({ 'p/z': '1' });
    const stdin = '{"kvs":[{"create_revision":1,"key":"YQ==","value":"Yg=="}],"more":true}';
    expect(await cluster.run(`${line} - --prefix p/ --prune`, { stdin })).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining('[partial-export]'),
    });
  },
);

it.each(['apply -y --allow-empty', 'diff'])('%s rejects a failed export', async (line) => {
  cluster.setKeys({ 'p/z': '1' });
  for (const start of ['', '{"key":"a","value":"1","rev":1,"create_rev":1}\n']) {
    const stdin = `${start}${failedExportRecord}\n`;
    expect(await cluster.run(`${line} - --prefix p/ --prune`, { stdin })).toEqual({
      exit: 2,
      stdout: '',
      stderr: expect.stringContaining('the export failed here'),
    });
  }
});

it.each([
  ['', '- --prune', undefined],
  ['z:', '-', ''],
  ['z=', '-', ''],
  ['', 'DIRECTORY', ''],
])('erases a value with %j from %s only with --allow-empty', async (stdin, source, value) => {
  cluster.setKeys({ 'p/z': '1' });
  await writeFile(join(directory, 'z'), '');
  const run = (line: string) =>
    cluster.run(`${line} ${source.replace('DIRECTORY', directory)} --prefix p/`, { stdin });
  const stderr = expect.stringMatching(/1 key \("p\/z"\).*\[empty-input\]\n.*--allow-empty/);
  expect(await run('diff')).toMatchObject({
    exit: 4,
    stdout: expect.stringContaining('p/z'),
    stderr,
  });
  expect(await run('apply --dry-run')).toMatchObject({ exit: 2, stderr });
  expect(await run('apply -yq')).toMatchObject({ exit: 2, stderr });
  expect(cluster.store.items.get('p/z')?.value).toBe('1');
  expect((await run('apply -y --allow-empty')).exit).toBe(0);
  expect(cluster.store.items.get('p/z')?.value).toBe(value);
});

it.each(['', 'new:'])('needs no flag for %j if no data is lost', async (stdin) => {
  cluster.setKeys({ 'p/folder/': '' });
  expect((await cluster.run('apply - --prefix p/ --prune -y', { stdin })).exit).toBe(0);
});

it('warns when an update removes a TTL', async () => {
  await cluster.run('set a 1 --ttl 1h');
  expect((await cluster.run('apply -', { stdin: 'a: 2' })).stderr).toContain(
    '("a") will lose the current TTL',
  );
});

it('passes --var, --no-interpolate and --document to the reader', async () => {
  await cluster.run('apply - --var X=1 --var Y=a=b', { stdin: 'A=$X$Y' });
  await cluster.run('apply - --no-interpolate', { stdin: 'B=$X' });
  await cluster.run('apply - --document 3,2', { stdin: 'D: 1\n---\nC: 2\n---\nC: 3' });
  expect([...cluster.store.items.values()].map(({ value }) => value)).toEqual(['1a=b', '$X', '2']);
});
