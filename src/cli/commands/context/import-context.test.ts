import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { formatAccess } from '../../../client/contexts/access-file.ts';
import type { Environment } from '../../framework/environment.ts';
import { History } from '../../repl/editor/history.ts';

const secret = '7'.repeat(64);
const token = `mokv_0123456789ab_${secret}`;
const fields = { user: 'bob', endpoints: ['a:1', 'b:1'], token };
const access = formatAccess(fields);
let home: string;

beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-import-'));
  const { stdout } = await mokv(
    'context import - -j',
    {},
    Buffer.from(`\uFEFF${access}`, 'utf16le'),
  );
  expect(JSON.parse(stdout)).toMatchObject({ name: 'bob', current: true });
  await mokv('context add plain -e p:1');
});

afterEach(() => rm(home, { recursive: true }));

/** Runs a command line. No server is needed, because these commands don't connect. */
async function mokv(
  line: string,
  variables: Partial<Environment> = {},
  stdin: string | Buffer = '',
) {
  const result = await runCommand(line.split(' '), { environment: { home, ...variables }, stdin });
  expect(result.stdout + result.stderr).not.toContain(secret);
  expect(result.stdout + result.stderr).not.toContain(access.slice(20, 60));
  return result;
}

const imported = () => readdir(join(home, '.config/mokv/imported'));

it('writes no secrets to the contexts file, and only fields that released clients support', async () => {
  const text = await readFile(join(home, '.config/mokv/config.yaml'), 'utf8');
  expect(text).toMatch(/cert: .*\.token\n/);
  expect(text).not.toMatch(/tokenFile|mokv_/);
  expect((await mokv('context list -j')).stdout).toContain('"token_file"');
});

it('replaces a context only with --force, and removes the old secrets', async () => {
  expect((await mokv('context import -', {}, access)).exit).toBe(4);
  expect((await mokv('context import - --force', {}, access)).exit).toBe(0);
  await mokv('context rename bob old');
  expect(await imported()).toHaveLength(1);
  await mokv('context remove old');
  expect(await imported()).toEqual([]);
});

it('marks a context as production, and keeps its secrets when the mark changes', async () => {
  const show = async () => JSON.parse((await mokv('context show bob -j')).stdout);
  await mokv('context import - --force --production', {}, access);
  const marked = await show();
  expect(marked.production).toBe(true);
  await mokv('context set bob --no-production');
  expect(await show()).toEqual({ ...marked, production: false });
  expect(await imported()).toHaveLength(1);
});

it('never treats file contents as a path, and keeps the current context', async () => {
  const [own = ''] = await imported();
  const hostile = formatAccess({
    ...fields,
    user: 'eve',
    token: join(home, '.config/mokv/imported', own),
  });
  expect((await mokv('context import -', {}, hostile)).stderr).toContain(
    'stdin does not contain a token',
  );
  expect((await mokv('context import - --name eve -j', {}, access)).stdout).toContain(
    '"current":false',
  );
});

it.each([
  ['', {}, 'token', 'context bob'],
  [' -e b:1', {}, 'token', 'context bob'],
  ['', { token }, 'token', 'env MOKV_TOKEN'],
  ['', { access }, 'token', 'env MOKV_ACCESS'],
  ['', { cert: 'c' }, 'cert', 'env MOKV_CERT'],
  [' --cert c', { token }, 'cert', 'flag --cert'],
  [' --token-file t', { token, cert: 'c' }, 'token', 'flag --token-file'],
  [' -c bob', { token, access, endpoints: 'x:1', serverName: 'x' }, 'token', 'context bob'],
])('chooses one credential, case %#', async (flags, variables, kind, source) => {
  const settings = JSON.parse((await mokv(`context show --resolved -j${flags}`, variables)).stdout);
  expect(settings[kind].source).toBe(source);
  expect(settings[kind === 'cert' ? 'token' : 'cert']?.value).toBeFalsy();
  expect(settings.server_name.value).toBeNull();
});

it.each([
  ['context show -e b:1,x:1', {}, 'a different cluster'],
  ['context show', { cacert: 'x.pem' }, 'a different cluster'],
  ['context show', { access, endpoints: 'x:1' }, 'a different cluster'],
  ['context show', { token, cert: 'c' }, 'conflicting credentials'],
  ['context show', { token, tokenFile: 't' }, 'conflicting credentials'],
  ['context show', { token, access }, 'conflicting credentials'],
  ['context show -c plain', { token }, 'conflicting credentials'],
  ['repl --context plain -c .show', { token }, 'conflicting credentials'],
  ['context show', { token, insecure: 'true' }, 'mutually exclusive'],
  ['context show', { access: '' }, 'is not an access file'],
  ['context show', { tokenFile: token }, 'looks like a secret'],
  [`context add x --token-file ${token}`, {}, 'looks like a secret'],
  [`context import ${access}`, {}, 'looks like a secret'],
  [token, {}, 'unknown command'],
])(
  'rejects input that is ambiguous or would expose a secret, case %#',
  async (line, variables, words) => {
    expect(await mokv(line, variables)).toMatchObject({
      exit: 2,
      stderr: expect.stringContaining(words),
    });
  },
);

it('derives a valid context name from any user name', async () => {
  const file = formatAccess({ ...fields, user: 'system:node@a' });
  const { stdout } = await mokv('context import - -j', {}, file);
  expect(JSON.parse(stdout)).toMatchObject({ name: 'system-node-a', user: 'system:node@a' });
});

it('keeps secrets out of the REPL history', async () => {
  const path = join(home, 'history');
  const history = await History.open(path);
  const harmless = 'user add bob --read a:b';
  for (const line of [
    `token revoke ${token}`,
    access.trim(),
    'user add a:pw',
    'user passwd a pw',
    harmless,
  ]) {
    await history.add(line);
  }
  expect(await readFile(path, 'utf8')).toBe(`${harmless}\n`);
});

it('keeps every context that concurrent commands add, and imports a name only once', async () => {
  const names = ['c1', 'c2', 'c3', 'c4', 'c5', 'c6'];
  const results = await Promise.all([
    ...names.map((name) => mokv(`context add ${name} -e ${name}:1`)),
    ...[1, 2].map(() => mokv('context import - --name twice', {}, access)),
  ]);
  expect(results.map(({ exit }) => exit).sort()).toEqual([0, 0, 0, 0, 0, 0, 0, 4]);
  const { stdout } = await mokv('context list');
  for (const name of [...names, 'twice']) expect(stdout).toContain(name);
  expect(await imported()).toHaveLength(2);
});
