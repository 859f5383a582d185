import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { commandContext } from '../../../../test/support/cli/command-run.ts';
import { textOf } from '../../../terminal/styled-text.ts';
import { commandTable } from '../../command-table.ts';
import { openCommandShell } from '../dashboard-shell.ts';
import { History } from './history.ts';

const node = nodeForFile();
let directory: string;
let path: string;

beforeAll(async () => {
  await node.kv.guards.set('shop/*/dsn', { secret: true });
  await node.kv.guards.set('pay/pin', { secret: true });
  await node.kv.set('shop/eu/dsn', 'hidden');
});

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-history-'));
  path = join(directory, 'history');
  await writeFile(path, '', { mode: 0o600 });
});

afterEach(() => rm(directory, { recursive: true }));

/** Returns what the history file and the suggestion have of a line. */
async function tracesOf(line: string, prefix = '', signal?: AbortSignal): Promise<string[]> {
  const context = commandContext([], { environment: node.environment, ...(signal && { signal }) });
  const commands = [...context.folderCommands, ...context.commands];
  const folder = { prefix, previous: undefined, change: () => undefined };
  const history = await History.open(path, commands);
  await history.add(line, { ...context, commands, folder });
  expect(history.entries).toEqual([line]);
  return [await readFile(path, 'utf8'), history.suggest(line.charAt(0))];
}

it.each([
  ['set db/PASSWORD x', ''],
  ['set shop/eu/dsn x', ''],
  ['PUT --ttl 5m shop/eu/dsn -- -x', ''],
  ['3 mokv -q set shop/eu/dsn x', ''],
  ['get a; multi; set shop/eu/dsn x; exec', ''],
  ['set dsn x', 'shop/eu/'],
  ['set ../eu/dsn x', 'shop/us/'],
  ['set a x', 'secrets/'],
  ['set pay/pin x', 'pay/'],
  ['cd shop; cd eu; cd ~; cd -; set dsn x', ''],
  ['mset a 1 shop/eu/dsn x', ''],
  ['kv put shop/eu/dsn x', ''],
  ['sett shop/eu/dsn x', ''],
  ['set shop/eu/dsn=x', ''],
  ['set app --field db.password x', ''],
  ['set app x --field=db.pwd', ''],
  ['set app x --field \'db["pass"]\'', ''],
  ['set app --field spec.env[1].value x', ''],
  ['set dsn x --field host', 'shop/eu/'],
  ['set a postgres://u:x@db', ''],
  ['set a -- "-----BEGIN PRIVATE KEY-----\\nx"', ''],
  ['.context prod; set a x', ''],
  ['set a x -c prod', ''],
])('neither saves nor suggests %j in the folder %j', async (line, prefix) => {
  expect(await tracesOf(line, prefix)).toEqual(['', '']);
});

it.each([
  ['get db/password shop/eu/dsn', ''],
  ['set db/password', ''],
  ['set auth/mode token', ''],
  ['set app --field db.pool 20', ''],
  ['get app --field db.password', ''],
  ['set a 1 --timeout 1s', ''],
  ['set dsn x', 'shop/'],
  ['set ~/a x', 'shop/eu/'],
  ['cd shop/eu; set pool 20', ''],
])('saves and suggests %j in the folder %j', async (line, prefix) => {
  expect(await tracesOf(line, prefix)).toEqual([`${line}\n`, line.slice(1)]);
});

it('does not save a write if Ctrl-C keeps it from fetching the guards', async () => {
  expect(await tracesOf('set shop/eu/dsn x', '', AbortSignal.abort())).toEqual(['', '']);
});

it('removes the secrets that an earlier version saved', async () => {
  await writeFile(path, 'get db/password\nset db/password x\nset a x://u:p@h\nset a 1\n');
  expect((await History.open(path, commandTable)).entries).toEqual(['set a 1', 'get db/password']);
  expect(await readFile(path, 'utf8')).toBe('get db/password\nset a 1\n');
});

it("hides secrets in the dashboard's console, and mentions --reveal once", async () => {
  const environment = { ...node.environment, historyFile: path };
  const shell = await openCommandShell(commandContext([], { environment }));
  const shown: string[] = [];
  for (const line of ['cd shop/eu', 'ls -l', 'ls -l', 'set dsn x']) {
    await shell.history.add(line);
    await shell.run(line, {
      columns: 80,
      signal: new AbortController().signal,
      readOnlyHint: 'W allows changes',
      onLine: (one) => shown.push(textOf(one)),
    });
  }
  await shell.close();
  const table = ['KEY  VALUE', 'dsn  ••••'];
  expect(shown.slice(0, 5)).toEqual([...table, expect.stringContaining('--reveal'), ...table]);
  expect(await readFile(path, 'utf8')).toBe('cd shop/eu\nls -l\n');
});
