import { readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';
import { limits } from '../../../../shared/keys/size-limits.ts';

const node = nodeForEachTest({ sharesClient: true });
const integer = { schema: { type: 'integer' } };

/** Runs a command that must fail without writing. */
async function refused(line: string, stdin = ''): Promise<string> {
  const { revision } = await node.kv.count({});
  const { exit, stderr } = await node.run(line, { stdin });
  expect(exit).not.toBe(0);
  expect(await node.kv.count({})).toMatchObject({ revision });
  return stderr;
}

it.each([
  'apply - --format yaml --prefix b/',
  'copy -r a/ b/',
  'rename -r a/ b/ -y',
  'revert --prefix b/ -y',
])('%s lists every value that fails a schema, also in a dry run', async (line) => {
  const values = 'x: banana\ny: 1\nz: banana\n';
  for (const prefix of ['a/', 'b/'])
    await node.run(`apply - --format yaml --prefix ${prefix}`, { stdin: values });
  await node.run('delete --prefix b/ -y');
  await node.kv.guards.set('b/', integer);
  for (const flags of ['', ' --dry-run']) {
    const stderr = await refused(line + flags, values);
    expect(stderr).toMatch(/"b\/x" does not match.*\n.*"b\/z" does not match.*\n.*2 values/);
    expect(stderr).not.toContain('banana');
  }
});

it('lists at most 100 failures', async () => {
  await node.kv.guards.set('b/', integer);
  const values = Array.from({ length: 150 }, (_, at) => `k${at}: x\n`).join('');
  const stderr = await refused('apply - --format yaml --prefix b/', values);
  expect(stderr.match(/^mokv: the value of/gm)).toHaveLength(100);
  expect(stderr).toContain('150 values');
});

describe('an import', () => {
  const lines = (values: readonly string[]): string =>
    values.map((value, at) => `${JSON.stringify({ key: `b/${at}`, value })}\n`).join('');

  it('that a schema stops says how many keys it has written', async () => {
    await node.kv.guards.set('b/', integer);
    const values = Array.from({ length: 3000 }, (_, at) => (at === 2500 ? 'x' : '1'));
    const { exit, stderr } = await node.run('import -', { stdin: lines(values) });
    const { count } = await node.kv.count({});
    expect([exit, count >= 2500]).toEqual([2, true]);
    expect(stderr.replaceAll(',', '')).toContain(`; ${count} keys imported`);
    expect(stderr).not.toContain('nothing was written');
  });

  it('predicts a quota in a dry run, and counts a repeated key once', async () => {
    await node.kv.guards.set('b/', { quotaBytes: 10 });
    const fits = lines(['11', '22']);
    expect((await node.run('import - --dry-run', { stdin: fits + fits })).exit).toBe(0);
    expect(await refused('import - --dry-run', lines(['11', '222']))).toContain('11 B more needed');
  });
});

describe('a quota', () => {
  it('limits the net growth of a plan', async () => {
    await node.kv.set('a/old/k', '123');
    await node.kv.guards.set('a/', { quotaBytes: 11 });
    expect(await refused('copy -r a/old/ a/new/ --dry-run')).toContain(
      '10 B used, 10 B more needed',
    );
    expect((await node.run('rename -r a/old/ a/full/ -y')).exit).toBe(0);
    expect(await refused('rename -r a/full/ a/above/ -y --dry-run')).toContain(
      '11 B used, 1 B more needed',
    );
  });

  it('accepts a plan that does not grow a prefix that is over it', async () => {
    await node.kv.set('a/old/k', '123');
    await node.kv.guards.set('a/', { quotaBytes: 1 }, { force: true });
    expect((await node.run('rename -r a/old/ a/new/ -y')).exit).toBe(0);
  });

  it('must fit each revision of a large rename, which deletes last', async () => {
    const value = Buffer.alloc(Math.floor(limits.txnBytesMax * 0.6));
    for (const name of 'xyz') await node.kv.set(`a/old/${name}`, value);
    await node.kv.guards.set('a/', { quotaBytes: 4 * value.length + 1000 });
    expect(await refused('rename -r a/old/ a/new/ -y')).toContain(
      'until the last revision deletes the old keys',
    );
  });
});

describe('an edit that fails a schema', () => {
  const editor = `f() { read -r v <"$1"; case $v in 1) printf x >"$1";; x) printf 2 >"$1";; esac; }; f`;

  it('can be continued', async () => {
    await node.kv.set('k', '1');
    await node.kv.guards.set('k', integer);
    const options = { environment: { editor }, isStderrTty: true, typed: '\n' };
    expect((await node.run('edit k', options)).stderr).toMatch(/"integer"\nEdit again\?/);
    expect((await node.run('get k')).stdout).toBe('2');
  });

  it('is kept', async () => {
    await node.kv.set('k', '1');
    await node.kv.guards.set('k', integer);
    const { exit, stderr } = await node.run('edit k --no-validate', { environment: { editor } });
    const [, path = 'no path'] = /your changes are saved in (\S+)/.exec(stderr) ?? [];
    onTestFinished(() => rm(dirname(path), { recursive: true }));
    expect([exit, await readFile(path, 'utf8')]).toEqual([2, 'x']);
  });
});

it('revert says when the history is gone, and whether a retention rule would have helped', async () => {
  for (const value of '12') await node.kv.set('a/k', value);
  await node.forgetHistory();
  for (const line of ['revert a/k -y', 'revert --prefix a/ -y'])
    expect(await refused(line)).toMatch(/compacted, and no retention rule.*\n.*retention set a\//);
  await node.kv.retention.set('a/', { versions: 2 });
  expect(await refused('revert a/other -y')).toMatch(/have been compacted\n$/);
});

it('edit masks a secret in its diff, unless it is revealed', async () => {
  await node.kv.set('dsn', 'first');
  await node.kv.guards.set('dsn', { secret: true });
  const edit = async (value: string, flags = ''): Promise<string> => {
    const environment = { editor: `printf ${value} >` };
    return (await node.run(`edit dsn${flags}`, { environment, isTerminal: true })).stdout;
  };
  const masked = await edit('second');
  expect(masked).toContain('(changed)');
  expect(masked).not.toMatch(/first|second/);
  expect(await edit('third', ' --reveal')).toMatch(/second[^$]*third/);
});
