import { readdir, readFile, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import {
  allowSegments,
  copyOf,
  entriesBetween,
  entry,
  flipBit,
  hardState,
  newDataDirectory,
  readDurableState,
  removeDataDirectories,
  snapshotMeta,
  Writer,
} from '../../../../test/support/data-directory.ts';
import { Alarms } from '../../observability/alarms.ts';
import { Journal } from '../../observability/journal.ts';
import { openStorage } from '../../storage/open-storage.ts';
import { FileScrub } from './file-scrub.ts';

afterEach(removeDataDirectories);

/** A storage with every kind of file: a snapshot at 4, and the entries up to 12 in several segments. */
async function runningNode() {
  const dir = await newDataDirectory();
  await allowSegments(dir);
  const onFailure = (error: Error) => expect.unreachable(error.message);
  const { storage } = await openStorage({ dir, nodeId: 'n1', onFailure, segmentBytes: 300 });
  const writer = new Writer(storage);
  const log = new CapturedLog();
  const alarms = new Alarms(log, new Journal(Date.now));
  const applied = { index: 4 };
  const takeSnapshot = async (): Promise<number> => {
    const { index } = applied;
    await writer.saveSnapshot(snapshotMeta(index, 1), Buffer.alloc(10_000, index));
    return index;
  };
  await writer.write({ hardState: hardState(1) });
  for (const one of entriesBetween(1, 12, 1)) await writer.write({ entries: [one] });
  await writer.write({ compactTo: await takeSnapshot() });
  // The compacted segment is removed in the background.
  await expect.poll(() => readdir(join(dir, 'log'))).not.toContain('000001.entries');
  applied.index = 12;
  const remedy = () => 'start empty';
  const scrub = new FileScrub({ everyMs: 3_600_000, storage, alarms, log, takeSnapshot, remedy });
  return {
    dir,
    writer,
    applied,
    takeSnapshot,
    alarms,
    log,
    /** The alarms after a pass. */
    pass: async () => {
      await scrub.runPass();
      return alarms.raised.map(({ kind, subject }) => `${kind} ${subject}`);
    },
    /** Returns the last file, in sorted order, whose path matches. */
    file: async (pattern: RegExp) => {
      const names = (await readdir(dir, { recursive: true })).filter((name) => pattern.test(name));
      return join(dir, names.sort().at(-1) ?? expect.unreachable(`no file ${pattern}`));
    },
    [Symbol.asyncDispose]: async () => {
      scrub.close();
      await storage.close();
    },
  };
}

it.each([
  ['a full segment', /02\.entries$/, 50],
  ['the zero padding of a full segment', /02\.entries$/, 100_000],
  ['the newest segment', /\.entries$/, 50],
  ['the header of the snapshot', /\.snap$/, 20],
  ['the payload of the snapshot', /\.snap$/, 5000],
  ['the head', /\d\.log$/, 60],
  ['the length of the head', /\d\.log$/, 5],
])('replaces %s from memory, and the node can start again', async (_, pattern, place) => {
  await using node = await runningNode();
  const path = await node.file(pattern);
  await flipBit(path, place);
  expect(await node.pass()).toEqual([`mended-file ${path}`]);
  expect(node.log.lines[0]?.facts).toMatchObject({ alarm: 'damaged-file', subject: path });
  await node.writer.write({ entries: [entry(13, 1)] });
  expect(await node.pass()).toEqual([]);
  expect(await readDurableState(await copyOf(node.dir))).toMatchObject({
    hardState: { term: 1 },
    snapshot: { index: 12 },
    entries: [{ index: 13 }],
  });
});

it('replaces a snapshot at the current index, and a truncated high-water mark', async () => {
  await using node = await runningNode();
  await node.takeSnapshot();
  await flipBit(await node.file(/12-1\.snap$/), 5000);
  await node.pass();
  await truncate(join(node.dir, 'high-water'), 10);
  // The delayed mark for the last write may repair the file first.
  expect((await node.pass()).join()).not.toContain('damaged-file');
  expect(await readDurableState(await copyOf(node.dir))).toMatchObject({ snapshot: { index: 12 } });
});

it('keeps a corrupt segment whose entries no snapshot covers', async () => {
  await using node = await runningNode();
  node.applied.index = 11;
  const path = await node.file(/\.entries$/);
  await flipBit(path, 50);
  expect(await node.pass()).toEqual([`damaged-file ${path}`]);
  node.applied.index = 12;
  expect(await node.pass()).toEqual([`mended-file ${path}`]);
});

it.each([
  [/node\.json$/, 0, 'invalid JSON'],
  [/\.ldb$/, 10, 'corrupt block at offset 0'],
  [/MANIFEST-\d+$/, 10, 'corrupt record at offset 0'],
  [/CURRENT$/, 10, 'does not point to an existing manifest'],
])('reports %s with a fix, and changes nothing', async (pattern, place, problem) => {
  await using node = await runningNode();
  const path = await node.file(pattern);
  await flipBit(path, place);
  const before = [await readdir(node.dir, { recursive: true }), await readFile(path)];
  await node.pass();
  expect(node.alarms.raised).toMatchObject([
    {
      kind: 'damaged-file',
      message: `a file needed to restart the node is corrupt: ${path}: ${problem}`,
      remedy: 'check the disk, its free space and the kernel log; start empty',
    },
  ]);
  expect([await readdir(node.dir, { recursive: true }), await readFile(path)]).toEqual(before);
  await flipBit(path, place);
  expect(await node.pass()).toEqual([]);
});

it('finds nothing while the log is written, truncated and compacted', async () => {
  await using node = await runningNode();
  const { writer, applied } = node;
  let isOver = false;
  const writing = (async () => {
    while (!isOver) {
      const next = applied.index + 1;
      await writer.write({ entries: entriesBetween(next, next + 5, 1) });
      await writer.write({ truncateFrom: next + 3, entries: [entry(next + 3, 1, 'another')] });
      applied.index = next + 3;
      await writer.write({ compactTo: await node.takeSnapshot() });
    }
  })();
  for (let passes = 0; passes < 10; passes += 1) await node.pass();
  isOver = true;
  await writing;
  expect(node.log.lines).toEqual([]);
});
