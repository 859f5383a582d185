import { execFileSync } from 'node:child_process';
import { copyFile, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { releasedSamples } from '../../../../test/support/processes/released-build.ts';
import { readSnapshotFile } from '../../../api/snapshot-file.ts';
import { drainKeys } from '../../kv/snapshot/snapshot-writer.ts';
import { Store } from '../../kv/store.ts';
import { onSpareThread } from '../../runtime/spare-threads.ts';
import { snapshotParts } from '../../server/administration/save-snapshot.ts';
import { DiskReserve } from '../../storage/disk-reserve.ts';
import { BackupDirectory } from './backup-directory.ts';

const origin = { node: 'db-1.lan', timeMs: Date.UTC(2026, 0, 2, 3, 4, 5, 6), index: 12 };
const source = { nodeId: origin.node, version: '1', term: 1, timeMs: origin.timeMs };
const never = new AbortController().signal;
let dir: string;
let directory: BackupDirectory;

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mokv-backups-'));
  directory = new BackupDirectory(dir, 'c1', new DiskReserve());
});

afterEach(() => rm(dir, { recursive: true }));

it('names the file after its origin', async () => {
  const { file, bytes } = await directory.save(
    origin,
    snapshotParts(new Store().view(), source),
    never,
  );
  expect(file).toBe(join(dir, 'mokv-c1-20260102T030405Z-12-db-1.lan.snap'));
  expect((await readSnapshotFile(file)).fileBytes).toBe(bytes);
});

it('removes a file that fails verification', async () => {
  const view = { ...new Store().view(), keys: 1 };
  const parts = snapshotParts(view, source, drainKeys(view));
  await expect(directory.save(origin, parts, never)).rejects.toThrow('found 0 keys, expected 1');
  expect(await readdir(dir)).toEqual([]);
});

it('removes a file that would use the space reserved for the data directory', async () => {
  const reserve = new DiskReserve();
  await reserve.enableFor(dir);
  reserve.snapshotBytes = () => Number.MAX_SAFE_INTEGER;
  const parts = snapshotParts(new Store().view(), source);
  const saved = new BackupDirectory(dir, 'c1', reserve).save(origin, parts, never);
  await expect(saved).rejects.toThrow('the disk is nearly full');
  expect(await readdir(dir)).toEqual([]);
});

it('rotates by log index, keeps the new file, and ignores unrelated files', async () => {
  const kept = [
    'mokv-c0-20200101T000000Z-1-n1.snap',
    'mokv-c1-19700101T000000Z-100-n2.snap',
    'mokv-c1-20260101T000000Z-1-n1.snap.gz',
    'mokv-c1-20260101T000000Z-2-n3.snap.part',
    'mokv-c1-20260103T000000Z-100-n1.snap',
    'mokv-c1-20260104T000000Z-100-n3.snap',
    'notes.snap',
  ];
  await create([
    ...kept,
    'mokv-c1-20260102T000000Z-100-n1.snap',
    'mokv-c1-20990101T000000Z-99-n1.snap',
  ]);
  await directory.rotate(join(dir, 'mokv-c1-19700101T000000Z-100-n2.snap'), {
    keep: 3,
    keepDaily: 0,
    everyMs: 1000,
  });
  expect((await readdir(dir)).sort()).toEqual(kept);
});

it('keeps the scheduled backups when restarts add extra ones', async () => {
  const times = ['01T000000', '02T000000', '03T000000', '03T140000', '03T140100', '03T140200'];
  const names = times.map((time, at) => `mokv-c1-202601${time}Z-${at}-n${at % 3}.snap`);
  await create(names);
  await directory.rotate(join(dir, `${names[5]}`), { keep: 2, keepDaily: 0, everyMs: 86_400_000 });
  expect((await readdir(dir)).sort()).toEqual([1, 2, 4, 5].map((at) => names[at]));
});

it.each([
  [0, [9]],
  [1, [7, 9]],
  [2, [4, 7, 9]],
  [3, [2, 4, 7, 9]],
  [9, [1, 2, 4, 7, 9]],
])('also keeps the first backup of the last %i days that have any', async (days, indexes) => {
  // The first file has a wrong date, and there were no backups from January 3 to 8.
  const times = ['20990101T000000', '20260101T120000', '20260101T235959', '20260102T000000'];
  times.push('20260102T000500', '20260102T230000');
  times.push('20260109T000000', '20260109T000500', '20260109T001000');
  const nameOf = (index: number): string => `mokv-c1-${times[index - 1]}Z-${index}-n1.snap`;
  await create(times.map((_, at) => nameOf(at + 1)));
  await directory.rotate(join(dir, nameOf(9)), { keep: 1, keepDaily: days, everyMs: 300_000 });
  expect((await readdir(dir)).sort()).toEqual(indexes.map(nameOf).sort());
});

it('removes the partial files of the named nodes of its own cluster', async () => {
  const kept = [
    'mokv-c0-20260101T000000Z-1-n1.snap.part',
    'mokv-c1-20260101T000000Z-1-n1.snap',
    'mokv-c1-20260101T000000Z-1-n2.snap.part',
  ];
  await create([...kept, 'mokv-c1-20260101T000000Z-2-n1.snap.part']);
  await directory.removePartial((node) => node === 'n1');
  expect((await readdir(dir)).sort()).toEqual(kept);
});

it("describes this cluster's backups and then the others, skipping whatever is not a backup", async () => {
  const view = { ...new Store().view(), revision: 7 };
  const { file, bytes } = await directory.save(origin, snapshotParts(view, source), never);
  const released = join(dir, 'mokv-c0-20270101T000000Z-1-n1.snap');
  await copyFile(join(releasedSamples, '81bf489', 'backup.mokv'), released);
  await create(['mokv-c1-20260103T000000Z-13-n2.snap', 'mokv-c1-20260104T000000Z-14-n2.snap.part']);
  await symlink('gone', join(dir, 'mokv-c1-20260105T000000Z-15-n2.snap'));
  execFileSync('mkfifo', [join(dir, 'mokv-c1-20260106T000000Z-16-n2.snap')]);
  const own = { clusterId: 'c1', isOtherCluster: false };
  const { revision } = (await readSnapshotFile(released)).origin;
  expect((await directory.describe()).files).toEqual([
    {
      ...own,
      path: expect.stringContaining('-13-'),
      savedBy: 'n2',
      timeMs: Date.UTC(2026, 0, 3),
      bytes: 0,
    },
    { ...own, path: file, savedBy: origin.node, timeMs: origin.timeMs - 6, bytes, revision: 7 },
    expect.objectContaining({ path: released, clusterId: 'c0', isOtherCluster: true, revision }),
  ]);
});

it('describes only the newest 400 backups', async () => {
  await create(
    Array.from({ length: 402 }, (_, at) => `mokv-c1-${2000 + at}0101T000000Z-1-n1.snap`),
  );
  const { files, omitted } = await directory.describe();
  expect([files?.length, files?.at(-1)?.timeMs, omitted]).toEqual([400, Date.UTC(2002, 0), 2]);
});

it('blocks only one thread while it hangs', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const hung = [directory.run(() => promise), directory.run(() => promise)];
  await setImmediate();
  expect(await onSpareThread(async () => 'free')).toBe('free');
  resolve();
  await Promise.all(hung);
});

it.each([true, false])(
  'keeps what the settings promise while nodes alternate (shared: %s)',
  async (isShared) => {
    const names = Array.from({ length: 15 }, (_, at) => {
      return `mokv-c1-2026010${1 + Math.floor(at / 3)}T0${at % 3}0000Z-${at}-n${at % 2}.snap`;
    });
    for (const [at, name] of names.entries()) {
      const path = join(dir, isShared ? 'all' : `${at % 2}`);
      await mkdir(path, { recursive: true });
      await writeFile(join(path, name), '');
      await new BackupDirectory(path, 'c1', new DiskReserve()).rotate(join(path, name), {
        keep: 2,
        keepDaily: 3,
        everyMs: 1000,
      });
    }
    const kept = (await readdir(dir, { recursive: true })).map((path) => basename(path));
    expect(kept).toEqual(expect.arrayContaining([6, 9, 12, 13, 14].map((at) => names[at])));
  },
);

async function create(names: readonly string[]): Promise<void> {
  for (const name of names) await writeFile(join(dir, name), '');
}
