import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { nodeForFile } from '../../../../test/support/cli/command-node.ts';
import { runCommand } from '../../../../test/support/cli/command-run.ts';
import {
  releasedCommits,
  releasedSamples,
} from '../../../../test/support/processes/released-build.ts';
import { failedExportRecord } from '../../../trees/formats/json-records.ts';

const node = nodeForFile();
const dir = mkdtempSync(join(tmpdir(), 'mokv-from-backup-'));
const file = join(dir, 'backup.snap');
const saved = { 'c/a': '1', 'c/b': '\xff\0', 'c/same': '1', other: '1' };
const changed = { 'c/a': '2', 'c/new': '2', 'c/same': '1', other: '2' };
const reverted = { ...saved, other: '2' };

afterAll(() => rmSync(dir, { recursive: true }));

beforeEach(async () => {
  await replaceKeys(saved);
  await save();
  await replaceKeys(changed);
});

describe('revert --from-backup', () => {
  it('asks, changes only the prefix, and can be reverted', async () => {
    const { exit, stdout, stderr } = await revert('--prefix c/', { typed: 'y\n' });
    expect([exit, stdout]).toEqual([0, expect.stringContaining('1 created, 1 updated, 1 deleted')]);
    expect(stderr).toContain(`, cluster ${node.kv.clusterId}\nRevert 3 keys? [y/N] `);
    expect(stderr).not.toContain('another cluster');
    expect(await values()).toEqual(reverted);
    expect(await node.run('revert --prefix c/ -y')).toMatchObject({ exit: 0 });
    expect(await values()).toEqual(changed);
  });

  it('reverts one key from stdin', async () => {
    const result = await node.run('revert c/a --from-backup - -yj', { stdin: readFileSync(file) });
    expect(JSON.parse(result.stdout)).toMatchObject({ left_out: [] });
    expect(await values()).toEqual({ ...changed, 'c/a': '1' });
  });

  it('skips keys that have a lease now or had one in the backup', async () => {
    const leaseId = (await node.kv.grantLease(3_600_000)).id;
    await node.kv.set('c/released', '1', { leaseId });
    await save();
    await node.kv.delete('c/released');
    await node.kv.set('c/held', '1', { leaseId });
    const { stdout } = await revert('--prefix c/ -yj');
    expect(JSON.parse(stdout).left_out).toEqual([
      { key: 'c/held', reason: 'has a lease' },
      { key: 'c/released', reason: 'had a lease' },
    ]);
    expect(await values()).toEqual({ ...changed, 'c/held': '1' });
  });

  it('restores the TTL that is left, even if no selected key is permanent', async () => {
    await node.kv.set('d/a', '1', { ttlMs: 3_600_000 });
    const { expiresAtMs = 0 } = await node.kv.get('d/a');
    await save();
    await node.kv.delete('d/a');
    expect(await revert('--prefix d/ -y')).toMatchObject({ exit: 0 });
    expect((await node.kv.get('d/a')).expiresAtMs).toBeCloseTo(expiresAtMs, -4);
  });

  it('skips a key with a TTL in a backup from 0.6.0, but only with --allow-partial', async () => {
    const old = join(releasedSamples, '81bf489', 'backup.mokv');
    const words = `--prefix expiring --from-backup ${old} -yj`;
    await expectRefusal(words, 2, 'may be a lock');
    const { stdout } = await node.run(`revert ${words} --allow-partial`);
    expect(JSON.parse(stdout).left_out).toEqual([{ key: 'expiring', reason: 'had a TTL' }]);
    expect(await values()).toEqual(changed);
  });

  it('does not prune with an export that skipped such a key', async () => {
    const old = join(releasedSamples, '81bf489', 'backup.mokv');
    const { stdout: stdin } = await node.run(`export --from-backup ${old}`);
    await node.kv.set('x/expiring', 'live', { ttlMs: 3_600_000 });
    const { exit, stderr } = await node.run('apply - --prefix x/ --prune -y', { stdin });
    expect([exit, stderr]).toEqual([2, expect.stringContaining('[partial-export]')]);
  });

  it.each(['--prefix c/n --include-siblings', 'c/new'])(
    'only deletes %s with --allow-empty',
    async (keys) => {
      await expectRefusal(`${keys} --from-backup ${file} -y`, 2, '[empty-backup]');
      expect(await revert(`${keys} -y --allow-empty`)).toMatchObject({ exit: 0 });
      expect(Object.keys(await values())).toEqual(['c/a', 'c/same', 'other']);
    },
  );

  it('treats a backup with only a lock under the prefix as empty', async () => {
    await node.kv.set('d/lock', '', { leaseId: (await node.kv.grantLease(3_600_000)).id });
    await save();
    await node.kv.set('d/a', '1');
    await expectRefusal(`--prefix d/ --from-backup ${file} -y`, 2, 'that can be restored');
  });

  it.each([
    ['--prefix c/ --from-backup -', 2, 'stdin is not a terminal'],
    ['--prefix c/ --from-backup - -y', 2, 'stdin is not a mokv snapshot'],
    ['--prefix c/ --from-backup= -y', 2, 'the file name is empty'],
    ['--prefix none/ --from-backup FILE -y', 3, 'either now or in the backup'],
    ['--from-backup FILE -y', 2, 'missing argument: KEY'],
    ['c/a --from-backup FILE --to 1 -y', 2, 'cannot be used with'],
    ['c/a --from-backup FILE --undo 1 -y', 2, 'cannot be used with'],
    ['c/a --allow-empty -y', 2, 'requires --from-backup'],
  ])('rejects %s', (words, exit, reason) =>
    expectRefusal(words.replace('FILE', file), exit, reason),
  );

  it('writes nothing if the file is corrupt after the selected keys', async () => {
    corruptLastKey();
    await expectRefusal(`--prefix c/ --from-backup ${file} -y`, 8, 'checksum mismatch');
  });

  it.each(['--prefix c/', 'c/b'])(
    'rejects %s for a user who cannot read all of it',
    async (keys) => {
      const result = await node.runReading(['c/a'], `revert ${keys} --from-backup ${file} -y`);
      expect(result.exit, result.stderr).toBe(5);
      expect(await values()).toEqual(changed);
    },
  );
});

describe('export --from-backup', () => {
  it('prints what a live export did, without a cluster', async () => {
    await node.kv.retention.set('c/', { versions: 5 });
    await replaceKeys(saved);
    await save();
    await node.kv.retention.remove('c/');
    for (const words of [
      '',
      ' c/',
      ' --match *a*',
      ' c/s -o env --prefix',
      ' -o yaml --match *a*',
    ]) {
      const live = await node.run(`export${words}`);
      expect(await offline(`${file}${words}`), words).toEqual(live);
    }
  });

  it('prints no key if the file is corrupt', async () => {
    corruptLastKey();
    expect(await offline(file)).toMatchObject({ exit: 8, stdout: `${failedExportRecord}\n` });
  });

  it('leaves a lock out of YAML, where it would become permanent', async () => {
    await node.kv.set('c/lock', 'me', { leaseId: (await node.kv.grantLease(3_600_000)).id });
    await save();
    const { stdout, stderr } = await offline(`${file} c/ -o yaml`);
    expect([stdout.includes('lock'), stderr]).toEqual([false, expect.stringContaining('"c/lock"')]);
  });

  it('rejects a pattern as a prefix, as a live export does', async () => {
    expect(await offline(`${file} c/*`)).toEqual(await node.run('export c/*'));
  });
});

it.each(releasedCommits)('both commands read the backup of %s', async (commit) => {
  const sample = (name: string): string => join(releasedSamples, commit, name);
  const permanent = (text: string): object[] =>
    text
      .trimEnd()
      .split('\n')
      .map((line) => ({ ...JSON.parse(line), partial: undefined }))
      .filter((line) => !line.expires_at_ms && !line.lease_id);
  const expected = permanent(readFileSync(sample('one-node.ndjson'), 'latin1'));
  const exported = await offline(sample('backup.mokv'));
  expect(permanent(exported.stdout)).toEqual(expected);
  const { stderr } = await node.run(`revert once -yq --from-backup ${sample('backup.mokv')}`);
  expect(stderr).toContain('another cluster');
  expect(expected).toContainEqual(
    expect.objectContaining({ key: 'once', value: (await values()).once }),
  );
});

function revert(words: string, options?: Parameters<typeof node.run>[1]) {
  return node.run(`revert ${words} --from-backup ${file}`, options);
}

/** Runs without endpoints or certificates, and with a context that does not exist. */
function offline(words: string) {
  return runCommand(`export --from-backup ${words}`.split(' '), { environment: { context: 'no' } });
}

async function save(): Promise<void> {
  expect(await node.run(`snapshot save ${file} --force`)).toMatchObject({ exit: 0 });
}

function corruptLastKey(): void {
  writeFileSync(file, readFileSync(file, 'latin1').replace('other', 'othex'), 'latin1');
}

async function replaceKeys(keys: Readonly<Record<string, string>>): Promise<void> {
  await node.run('delete --all -y');
  const success = Object.entries(keys).map(
    ([key, value]) => ({ type: 'set', key, value: Buffer.from(value, 'latin1') }) as const,
  );
  await node.kv.txn({ success });
}

async function values(): Promise<Record<string, string>> {
  const all: Record<string, string> = {};
  for await (const item of node.kv.rangeAll({}))
    if (item.type === 'item') all[item.key] = Buffer.from(item.value).toString('latin1');
  return all;
}

async function expectRefusal(words: string, exit: number, reason: string): Promise<void> {
  const before = await values();
  const stderr = expect.stringContaining(reason);
  expect(await node.run(`revert ${words}`)).toMatchObject({ exit, stderr });
  expect(await values()).toEqual(before);
}
