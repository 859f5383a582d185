import { describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../test/support/cli/command-cluster.ts';
import { afterTarget } from '../../../../test/support/cli/command-run.ts';

const cluster = commandsForEachTest();

describe('delete of named keys', () => {
  it.each([
    ['a', 'OK rev 3\n', 'mokv: 1 key deleted\n'],
    ['typo', 'OK rev 2\n', 'mokv: 0 keys deleted; key "typo" not found\n'],
    ['a a typo b', 'OK rev 4\n', 'mokv: 2 keys deleted; key "typo" not found\n'],
    ['typo --if-exists', 'OK rev 2\n', 'mokv: 0 keys deleted\n'],
    ['a typo --dry-run', 'would delete 1 key\n', 'mokv: key "typo" not found\n'],
    ['typo -q', '', ''],
    ['typo -j', '{"keys":["typo"],"deleted":0,"rev":2}\n', ''],
  ])('%s reports how many keys existed', async (words, stdout, stderr) => {
    cluster.setKeys({ a: '', b: '' });
    expect(await cluster.run(`delete ${words}`)).toEqual({ exit: 0, stdout, stderr });
  });

  it('reports the count in a cluster that was never written to', async () => {
    expect((await cluster.run('delete a')).stderr).toContain('0 keys deleted');
  });

  it('checks the revision in a dry run', async () => {
    cluster.setKeys({ a: '' });
    expect(await cluster.run('delete a --dry-run --if-rev 7')).toMatchObject({
      exit: 4,
      stdout: '',
    });
    expect(await cluster.run('delete a --dry-run --if-rev 1')).toMatchObject({ exit: 0 });
  });
});

describe('delete of a pattern', () => {
  it('prompts, then deletes more keys than fit in one transaction', async () => {
    for (let index = 0; index < 130; index += 1) cluster.store.put(`s/${index}/tmp`, '');
    cluster.setKeys({ 's/1/kept': '' });
    expect((await cluster.run('delete --match s/*/tmp --dry-run')).stdout).toBe(
      'would delete 130 keys\n',
    );
    expect(await cluster.run('delete --match s/*/tmp', { typed: 'n\n' })).toMatchObject({
      exit: 9,
      stderr: expect.stringContaining('Delete 130 keys matching "s/*/tmp" ("s/0/tmp", '),
    });
    expect((await cluster.run('delete --match s/*/tmp -y')).stdout).toBe(
      'OK 130 keys deleted, rev 133\n',
    );
    expect([...cluster.store.items.keys()]).toEqual(['s/1/kept']);
  });

  it.each([
    ['--match a*', ['A1', 'b']],
    ['--match a* -i', ['b']],
    ['--match a\\**', ['A1', 'a1', 'b']],
    ['--match * --prefix b', ['A1', 'a*', 'a1']],
  ])('%s leaves %j', async (flags, left) => {
    cluster.setKeys({ A1: '', 'a*': '', a1: '', b: '' });
    await cluster.run(`delete ${flags} -y`);
    expect([...cluster.store.items.keys()]).toEqual(left);
  });
});

describe('delete of a range', () => {
  it('prompts with the key count and sample keys', async () => {
    cluster.setKeys({ 'x/1': '', 'x/2': '', 'x/3': '', 'x/4': '', y: '' });
    expect(await cluster.run('delete --prefix x/', { typed: 'y\n' })).toEqual({
      exit: 0,
      stdout: 'OK 4 keys deleted, rev 6\n',
      stderr: afterTarget(latin1('Delete 4 keys under "x/" ("x/1", "x/2", "x/3", …)? [y/N] ')),
    });
    expect([...cluster.store.items.keys()]).toEqual(['y']);
  });

  it('changes nothing if declined', async () => {
    cluster.setKeys({ a: '', b: '', c: '' });
    expect(await cluster.run('delete --range a c', { typed: 'n\n' })).toMatchObject({
      exit: 9,
      stdout: '',
      stderr: expect.stringContaining('Delete 2 keys from "a" before "c" ("a", "b")? [y/N] '),
    });
    expect(await cluster.run('delete --all', { typed: '\n' })).toMatchObject({ exit: 9 });
    expect(cluster.store.items.size).toBe(3);
  });

  it('prompts for a single key, but not for zero keys or with --yes', async () => {
    cluster.setKeys({ 'x/1': '', 'y/1': '', 'y/2': '' });
    const stderr = '';
    expect(await cluster.run('delete --prefix x/', { typed: 'y\n' })).toMatchObject({
      exit: 0,
      stderr: afterTarget('Delete 1 key under "x/" ("x/1")? [y/N] '),
    });
    expect(await cluster.run('delete --prefix none', { typed: '' })).toMatchObject({
      exit: 0,
      stderr,
    });
    expect(await cluster.run('delete --prefix y/ -y -j')).toEqual({
      exit: 0,
      stdout: '{"deleted":2,"rev":5}\n',
      stderr: '',
    });
  });

  it.each(['--prefix x/', '--all', '--range a b', '--prefix x/ --no-input'])(
    '%s fails before contacting the cluster if it cannot prompt',
    async (flags) => {
      expect(await cluster.run(`delete ${flags}`)).toMatchObject({ exit: 2, stdout: '' });
      expect(cluster.calls).toEqual([]);
    },
  );

  it.each([
    [['delete', '--prefix', '', '-y'], 'mokv: the prefix or pattern matches every key'],
    [['delete'], 'mokv: nothing to delete: specify a key, --prefix, --match, --range or --all'],
    [['delete', '--all', 'a', '-y'], 'mokv: --all cannot be combined with key arguments'],
    [
      ['delete', '--range', 'a', '-y'],
      'mokv: --range requires two keys: start (inclusive) and end (exclusive)',
    ],
    [['delete', '--all', '--if-rev', '1', '-y'], 'mokv: --if-rev requires a single key'],
    [
      ['delete', 'a', 'b', '--request-id', 'x'],
      'mokv: --if-rev and --request-id require a single key',
    ],
  ])('%j is rejected', async (words, message) => {
    const { exit, stderr } = await cluster.run(words);
    expect({ exit, message: stderr.split('\n')[0] }).toEqual({ exit: 2, message });
    expect(cluster.calls).toEqual([]);
  });
});

/** Encodes text like captured test output: one character per byte. */
function latin1(text: string): string {
  return Buffer.from(text).toString('latin1');
}

describe('delete -r', () => {
  it('prompts, then deletes folders but not their siblings', async () => {
    cluster.setKeys({ app: '', 'app/a': '', 'apple/a': '', 'web/a': '' });
    expect(await cluster.run('delete -r app')).toMatchObject({ exit: 2 });
    expect(await cluster.run('delete -r app web/ -y')).toMatchObject({ exit: 0 });
    expect([...cluster.store.items.keys()]).toEqual(['app', 'apple/a']);
  });

  it.each([[['-r']], [['-r', '']], [['-r', 'a', '--all']]])('rejects %j', async (words) => {
    expect(await cluster.run(['delete', '-y', ...words])).toMatchObject({ exit: 2 });
  });
});
