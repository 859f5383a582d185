import { buffer } from 'node:stream/consumers';
import { beforeEach, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';
import { snapshotParts } from '../../../../../test/support/cli/snapshot-parts.ts';
import { encodeSnapshotFile } from '../../../../api/snapshot-file.ts';

const cluster = commandsForEachTest();

beforeEach(() => cluster.store.putRaw(['p/\xff'], Buffer.from('v')));

it('list prints the bytes of a non-UTF-8 key', async () => {
  const { stdout } = await cluster.run(['list', '-o', 'json']);
  expect(JSON.parse(Buffer.from(stdout, 'latin1').toString())).toEqual({
    key: 'p/\ufffd',
    key_b64: 'cC//',
  });
});

it.each(['export', 'list --after p/\ufffd', 'apply - --prefix p/ --prune --yes'])(
  '%s rejects the key and reports its name',
  async (line) => {
    expect(await cluster.run(line.split(' '), { stdin: '{"key":"a","value":"1"}' })).toMatchObject({
      exit: 2,
      stdout: line === 'export' ? expect.stringContaining('export is incomplete') : '',
      stderr: expect.stringMatching(/"p\/.+".* is not UTF-8/),
    });
    expect(cluster.store.revision).toBe(1);
  },
);

it('--from-backup skips and reports it, instead of using another name', async () => {
  const parts = snapshotParts({ 'p/a': '1', 'p/\xfe': '2' });
  const stdin = await buffer(encodeSnapshotFile(parts, () => undefined));
  expect(await cluster.run('export --from-backup -', { stdin })).toMatchObject({
    exit: 2,
    stdout: expect.stringMatching(/^\{"key":"p\/a".*\n.*export is incomplete.*\n$/),
    stderr: expect.stringContaining('is not UTF-8'),
  });
  const revert = 'revert --prefix p/ --from-backup - -yj';
  expect(await cluster.run(revert, { stdin })).toMatchObject({ exit: 2 });
  expect(cluster.store.items.size).toBe(1);
  const { stdout } = await cluster.run(`${revert} --allow-partial`, { stdin });
  const skipped = { reason: 'is not UTF-8' };
  expect(JSON.parse(stdout)).toMatchObject({ left_out: [skipped, skipped] });
  expect(cluster.store.items.size).toBe(2);
});

it('delete --prefix deletes it', async () => {
  expect(await cluster.run(['delete', '--prefix', 'p/', '--yes'])).toMatchObject({ exit: 0 });
  expect(cluster.store.items.size).toBe(0);
});
