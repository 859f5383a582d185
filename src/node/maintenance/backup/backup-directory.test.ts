import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { readSnapshotFile } from '../../../api/snapshot-file.ts';
import { drainKeys } from '../../kv/snapshot/snapshot-writer.ts';
import { Store } from '../../kv/store.ts';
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
  await directory.rotate(join(dir, 'mokv-c1-19700101T000000Z-100-n2.snap'), 3, 0);
  expect((await readdir(dir)).sort()).toEqual(kept);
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
  await directory.rotate(join(dir, nameOf(9)), 1, days);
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

async function create(names: readonly string[]): Promise<void> {
  for (const name of names) await writeFile(join(dir, name), '');
}
