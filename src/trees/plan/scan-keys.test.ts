import { beforeAll, describe, expect, it, vi } from 'vitest';
import { nodeForFile } from '../../../test/support/cli/command-node.ts';
import { KvClient } from '../../client/kv-client.ts';

const node = nodeForFile();
const lines = (count: number, line: (at: number) => string) =>
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join('');

beforeAll(async () => {
  const unrelated = lines(4000, (at) => `user/${at + 1}: x`);
  const own = 'db/host: a\nzone/name: a\nzones: [a, b]\nuse/tls: a\n';
  await node.run('apply -', { stdin: unrelated + own });
});

/** Runs `diff`, and counts its range requests and the keys in their responses. */
async function countScans(stdin: string) {
  const { rangeAll } = KvClient.prototype;
  let keys = 0;
  using pages = vi.spyOn(KvClient.prototype, 'range');
  using scans = vi.spyOn(KvClient.prototype, 'rangeAll');
  scans.mockImplementation(async function* (this: KvClient, range, options) {
    // A server would scan keys for a pattern without returning them.
    expect(options?.match).toBeUndefined();
    for await (const entry of rangeAll.call(this, range, options)) {
      keys += 1;
      yield entry;
    }
  });
  const output = await node.run('diff -', { stdin });
  return { ...output, keys, requests: scans.mock.calls.length + pages.mock.calls.length };
}

it.each([
  ['new keys', lines(40, (at) => `${'az'[at % 2]}${at}: 1`)],
  ['lists', lines(200, (at) => `${'az'[at % 2]}${at}: [1]`)],
  ['a value that is named like a large folder', 'user: 1\n'],
])('skips unrelated keys for a file with %s', async (_, text) => {
  const { keys, requests, stderr } = await countScans(`${text}zones: a\n`);
  expect(stderr).toContain('2 keys ("zones/0", "zones/1")');
  expect(keys).toBeLessThan(300);
  expect(requests).toBeLessThan(8);
});

it('finds the keys of .env variables on both sides of unrelated keys', async () => {
  const { keys, stdout } = await countScans('DB_HOST=b\nUSE_TLS=b\nUSER_NAME=b\nZONE_NAME=b\n');
  expect(stdout.match(/^[+~] \S+/gm)).toEqual([
    '+ USER_NAME',
    '~ db/host',
    '~ use/tls',
    '~ zone/name',
  ]);
  expect(keys).toBeLessThan(1300);
});

it('reads a list that is longer than a page', async () => {
  const { stdout } = await node.run('diff - --replace-lists', { stdin: 'user: [a]' });
  expect(stdout).toContain('1 to create, 0 to update, 4000 to delete');
});

it.each(['', ' --replace-lists'])('apply%s fails only on a partly readable list', async (flag) => {
  const [readable, stdin] = [['db/', 'zones/0'], 'db/hosts: [a]\nzones: [a]'];
  const line = `apply - --dry-run${flag}`;
  const { exit, stderr } = await node.runReading(readable, line, { stdin });
  expect([exit, stderr.match(/under "[^"]*"/g)]).toEqual([5, ['under "zones/"']]);
  expect((await node.runReading(readable, `${line} --allow-partial`, { stdin })).exit).toBe(0);
});

describe('a file with many keys', () => {
  const users = lines(3000, (at) => `user/${at + 1}: ${at === 0 ? 'y' : 'x'}`);

  it('is compared with one range read if it has most of the keys in its range', async () => {
    using gets = vi.spyOn(KvClient.prototype, 'find');
    const { stdout } = await countScans(`${users}user/new: x\n`);
    expect(stdout).toContain('1 to create, 1 to update, 0 to delete, 2999 unchanged');
    expect(gets).not.toHaveBeenCalled();
  });

  it('skips the unrelated keys between them', async () => {
    const { keys, stdout } = await countScans(lines(600, (at) => `${'az'[at % 2]}${at}: 1`));
    expect([keys, stdout]).toEqual([0, expect.stringContaining('600 to create')]);
  });

  it('needs permission to read these keys, and no others', async () => {
    const stdin = `${users}db/host: a\n`;
    const { stdout } = await node.runReading(['db/', 'user/'], 'diff -', { stdin });
    expect(stdout).toContain('0 to create, 1 to update, 0 to delete, 3000 unchanged');
    expect((await node.runReading(['user/'], 'diff -', { stdin })).exit).toBe(5);
  });
});
