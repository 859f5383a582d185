import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import { mokv } from '../../../api/gen/messages.js';
import { lengthBytes } from '../../../api/record-splitter.ts';
import { encodeSnapshotFile } from '../../../api/snapshot-file.ts';

const node = nodeForFile();
const dir = mkdtempSync(join(tmpdir(), 'mokv-read-backup-'));
const file = join(dir, 'backup.snap');
const hourMs = 3_600_000;

beforeEach(async () => {
  await node.run('delete --all -y');
});
afterAll(() => rmSync(dir, { recursive: true }));

/** Creates a backup of keys with these expiration times. */
async function backupOf(
  expiry: Readonly<Record<string, number>>,
  marksLeases: boolean,
): Promise<Buffer> {
  const keys = Object.entries(expiry).map(([key, expiresAtMs]) => ({
    key: Buffer.from(key),
    value: Buffer.from('old'),
    createRevision: 1,
    modRevision: 1,
    version: 1,
    expiresAtMs,
  }));
  const summary = { revision: 1, keys: keys.length };
  const data = Buffer.concat(
    [{ header: { format: 1, marksLeases, ...summary } }, ...keys].flatMap((record) => {
      const [length, bytes] = [
        Buffer.alloc(lengthBytes),
        mokv.v1.SnapshotRecord.encode(record).finish(),
      ];
      length.writeBigUInt64BE(BigInt(bytes.length));
      return [length, bytes];
    }),
  );
  const parts = [{ summary }, { data }, { digest: createHash('sha256').update(data).digest() }];
  return Buffer.concat(await Array.fromAsync(encodeSnapshotFile(parts, () => undefined)));
}

it('imports the keys of a backup with their TTL, except for leased ones', async () => {
  await node.kv.set('lock', 'me', { leaseId: (await node.kv.grantLease(hourMs)).id });
  await node.kv.set('session', '1', { ttlMs: hourMs });
  await node.run(`snapshot save ${file}`);
  await node.run('delete --all -y');
  const { stdout: stdin } = await node.run(`export --from-backup ${file}`);
  expect((await node.run('import -', { stdin })).stderr).toContain('1 key ("lock") skipped');
  expect(await node.kv.find('lock')).toBeUndefined();
  expect((await node.kv.find('session'))?.remainingMs).toBeGreaterThan(hourMs / 2);
});

it('has value types, also after an offline restore and save', async () => {
  await node.kv.set('pin', '0482', { valueType: 'string' });
  const [typed, again] = [join(dir, 'typed.snap'), join(dir, 'again.snap')];
  await node.run(`snapshot save ${typed}`);
  const data = (...words: string[]) =>
    runCommand(['data', ...words, '--data-dir', join(dir, 'data')], { environment: { home: dir } });
  expect(await data('restore', typed, '--node-name', 'n7')).toMatchObject({ exit: 0 });
  await data('save', again);
  const results = [
    await node.run('get pin -j'),
    await data('export'),
    await node.run(`export --from-backup ${again}`),
  ];
  expect(results.map(({ stdout }) => JSON.parse(stdout).value_type)).toEqual(
    Array(3).fill('string'),
  );
});

it.each([
  [true, '', ['kept', 'ttl'], '1 key ("expired") skipped'],
  [false, '', ['kept'], '2 keys ("expired", "ttl") skipped'],
  [false, ' --include-expiring', ['expired', 'kept', 'ttl'], ''],
])('exports a backup with marksLeases %s%s', async (marksLeases, flag, keys, note) => {
  const stdin = await backupOf({ expired: 1, kept: 0, ttl: Date.now() + hourMs }, marksLeases);
  const { stdout, stderr } = await node.run(`export --from-backup -${flag}`, { stdin });
  expect(stdout.match(/(?<="key":")\w+/g)).toEqual(keys);
  expect(stderr).toEqual(note && expect.stringContaining(note));
});

it.each([{}, { expired: 1 }])('restores %j over keys only with --allow-empty', async (expiry) => {
  const stdin = await backupOf(expiry, true);
  await node.kv.set('order', 'paid');
  const stderr = expect.stringContaining('[empty-backup]');
  expect(await node.run('snapshot restore - -y', { stdin })).toMatchObject({ exit: 2, stderr });
  expect(await node.kv.find('order')).toBeDefined();
  expect(await node.run('snapshot restore - -y --allow-empty', { stdin })).toMatchObject({
    exit: 0,
  });
  expect(await node.kv.find('order')).toBeUndefined();
});

it('restores an empty backup over an empty store, and one with only expiring keys over any', async () => {
  const restore = async (stdin: Buffer) =>
    (await node.run('snapshot restore - -y', { stdin })).exit;
  expect(await restore(await backupOf({}, true))).toBe(0);
  await node.kv.set('order', 'paid');
  expect(await restore(await backupOf({ ttl: Date.now() + hourMs }, true))).toBe(0);
});
