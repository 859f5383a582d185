import { buffer } from 'node:stream/consumers';
import { beforeEach, describe, expect, it } from 'vitest';
import { commandsForEachTest } from '../../../../../test/support/cli/command-cluster.ts';
import { nodeForEachTest } from '../../../../../test/support/cli/command-node.ts';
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
    expect(await cluster.run(line.split(' '), { stdin: 'a: 1' })).toMatchObject({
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
});

describe('revert', () => {
  const node = nodeForEachTest();
  const [a, b] = ['p/\xfe', 'p/\xff'].map((key) => Buffer.from(key, 'latin1'));
  const set = (rawKey: Buffer | undefined, value: string) =>
    node.kv.txn({ success: [{ type: 'set', key: 'p/\ufffd', rawKey, value }] });
  const stored = async () => (await node.run('list -j --values')).stdout;

  it.each(['--to 2', '--from-backup -'])('%s creates, updates and deletes it', async (flags) => {
    await set(a, '1');
    await set(b, '2');
    const before = await stored();
    expect(before).toMatch(/"cC\/\+".*"1".*\n.*"cC\/\/".*"2"/);
    const stdin = Buffer.from((await node.run('snapshot save -')).stdout, 'latin1');
    await node.kv.txn({ success: [{ type: 'delete', key: 'p/\ufffd', rawKey: a }] });
    await set(b, '3');
    await set(Buffer.from('p/\xfd', 'latin1'), '4');
    const { exit, stdout } = await node.run(`revert --prefix p/ -y ${flags}`, { stdin });
    expect([exit, stdout]).toEqual([0, expect.stringContaining('1 created, 1 updated, 1 deleted')]);
    expect(await stored()).toBe(before);
  });

  it('undoes its deletion', async () => {
    await set(a, '1');
    const before = await stored();
    await node.run('delete --prefix p/ -y');
    expect(await node.run('revert --prefix p/ -y')).toMatchObject({ exit: 0 });
    expect(await stored()).toBe(before);
  });
});

it('delete --prefix deletes it', async () => {
  expect(await cluster.run(['delete', '--prefix', 'p/', '--yes'])).toMatchObject({ exit: 0 });
  expect(cluster.store.items.size).toBe(0);
});
