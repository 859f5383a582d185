import { cp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  allowSegments,
  copyOf,
  entriesBetween,
  entry,
  flipBit,
  hardState,
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
  snapshotMeta,
  Writer,
} from '../../../test/support/data-directory.ts';
import { clusterVersions, encodeClusterIdentity } from '../../shared/cluster/cluster-identity.ts';
import { entryTypes } from '../raft/entry.ts';

afterEach(removeDataDirectories);

type Change = Parameters<Writer['write']>[0];

async function write(dir: string, ...changes: Change[]): Promise<void> {
  const { storage } = await openNode(dir);
  const writer = new Writer(storage);
  for (const change of changes) await writer.write(change);
  await storage.close();
}

async function nodeWith(...changes: Change[]): Promise<string> {
  const dir = await newDataDirectory();
  await allowSegments(dir);
  await write(dir, { hardState: hardState(2) }, ...changes);
  return dir;
}

const appends = (first: number, last: number): Change[] =>
  entriesBetween(first, last, 1).map((each) => ({ entries: [each] }));

/** Two of these entries fill a segment. */
const large = (index: number): Change => ({
  entries: [{ ...entry(index, 1), data: Buffer.alloc(4_200_000, index) }],
});

const firstSegment = (dir: string) => join(dir, 'log', '000001.entries');

async function segmentsIn(dir: string): Promise<string[]> {
  return (await readdir(join(dir, 'log'))).filter((name) => name.endsWith('.entries')).sort();
}

async function indicesIn(dir: string): Promise<number[]> {
  return (await readDurableState(dir)).entries.map(({ index }) => index);
}

describe('entries', () => {
  it('are stored in segments starting with the write that raises the cluster version', async () => {
    const dir = await newDataDirectory();
    const raising = (index: number, version: number) => {
      const data = Buffer.from(encodeClusterIdentity({ id: '0123456789abcdef', version }));
      return { ...entry(index, 1), type: entryTypes.cluster, data };
    };
    const before = [entry(1, 1), raising(2, clusterVersions.etcd)];
    await write(dir, { hardState: hardState(1), entries: before });
    expect(await segmentsIn(dir)).toEqual([]);
    await write(dir, { entries: [raising(3, clusterVersions.segments)] }, ...appends(4, 5));
    expect(await segmentsIn(dir)).toEqual(['000001.entries']);
    expect((await stat(firstSegment(dir))).mode & 0o777).toBe(0o600);
    expect(await indicesIn(dir)).toEqual([1, 2, 3, 4, 5]);
  });

  it('are still stored in segments if node.json reverts to an older format', async () => {
    const dir = await nodeWith(...appends(1, 2));
    const path = join(dir, 'node.json');
    const raised = await readFile(path, 'utf8');
    await writeFile(path, raised.replace('"format": 5', '"format": 4'));
    await write(dir, ...appends(3, 3));
    expect(await readFile(path, 'utf8')).toBe(raised);
    expect(await indicesIn(dir)).toEqual([1, 2, 3]);
  });

  it('seen at one startup are detected as lost at the next, even if the mark was behind', async () => {
    const dir = await nodeWith();
    const mark = await readFile(join(dir, 'high-water'));
    await write(dir, ...appends(1, 2));
    await writeFile(join(dir, 'high-water'), mark);
    await readDurableState(dir);
    await writeFile(firstSegment(dir), '');
    await expect(openNode(dir)).rejects.toThrow('acknowledged writes were lost');
  });

  it('are stored with the commit index', async () => {
    const dir = await nodeWith({ entries: entriesBetween(1, 3, 1), commitIndex: 2 });
    expect((await readDurableState(dir)).commitIndex).toBe(2);
  });

  it('are written by the thousand', async () => {
    const entries = entriesBetween(1, 3000, 1);
    expect((await readDurableState(await nodeWith({ entries }))).entries).toEqual(entries);
  });
});

describe('a segment', () => {
  it('is removed when a compaction has passed its last entry', async () => {
    const dir = await nodeWith(...[1, 2, 3, 4].map(large), ...appends(5, 6));
    const compact = async (compactTo: number) => {
      const { storage } = await openNode(dir);
      const writer = new Writer(storage);
      await writer.saveSnapshot(snapshotMeta(compactTo, 1), Buffer.from('state'));
      await writer.write({ compactTo });
      await storage.close();
    };
    await compact(3);
    expect(await segmentsIn(dir)).toEqual(['000002.entries', '000003.entries']);
    expect(await indicesIn(dir)).toEqual([4, 5, 6]);
    await compact(6);
    await write(dir, ...appends(7, 7));
    expect(await segmentsIn(dir)).toEqual(['000003.entries']);
    expect(await indicesIn(dir)).toEqual([7]);
  });

  it('that is full is rejected if corrupt or missing', async () => {
    const dir = await nodeWith(large(1), large(2), ...appends(3, 3));
    await flipBit(firstSegment(dir), 8_000_000);
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${firstSegment(dir)}: corrupt data at byte 4200065`,
    });
    await rm(firstSegment(dir));
    await expect(openNode(dir)).rejects.toMatchObject({ code: 'CORRUPT' });
  });

  it('is rejected and left unchanged if a write follows the corruption, regardless of the mark', async () => {
    const dir = await nodeWith();
    const mark = await readFile(join(dir, 'high-water'));
    await write(dir, ...appends(1, 2));
    await writeFile(join(dir, 'high-water'), mark);
    await flipBit(firstSegment(dir), 5);
    const damaged = await readFile(firstSegment(dir));
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${firstSegment(dir)}: corrupt data at byte 0`,
    });
    expect(damaged.equals(await readFile(firstSegment(dir)))).toBe(true);
  });

  it('is rejected if LevelDB lost a vote from before its last frame, regardless of the mark', async () => {
    const dir = await nodeWith(...appends(1, 1));
    const older = await copyOf(dir);
    await write(dir, { hardState: hardState(3, 'n2') }, ...appends(2, 2));
    await cp(firstSegment(dir), firstSegment(older));
    await expect(openNode(older)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${firstSegment(older)}: write 4 is missing, but the log continues after it`,
    });
  });

  it('is rejected if its head is lost and a later write has begun', async () => {
    const dir = await nodeWith(...appends(1, 1));
    const older = await copyOf(dir);
    await write(dir, { hardState: hardState(3), entries: [entry(2, 1)] });
    const segment = await readFile(firstSegment(dir));
    await writeFile(firstSegment(older), Buffer.concat([segment, Buffer.from('torn')]));
    await expect(openNode(older)).rejects.toThrow(
      'write 4 is missing, but the log continues after it',
    );
  });
});

describe('a crash', () => {
  const sectorBytes = 512;
  const threeSectors = (index: number, term: number) => [entry(index, term, 'x'.repeat(1100))];

  /** The directory before the change, and its segment before and after. */
  async function around(change: Change) {
    const before = await nodeWith(...appends(1, 3));
    const after = await copyOf(before);
    await write(after, change);
    const written = await readFile(firstSegment(after));
    const old = Buffer.alloc(written.length);
    (await readFile(firstSegment(before))).copy(old);
    return { before, old, written };
  }

  it('keeps an append atomic, whichever sectors reached the disk', async () => {
    const { before, old, written } = await around({ entries: threeSectors(4, 1) });
    for (let sectors = 0; sectors < 8; sectors += 1) {
      const crashed = await copyOf(before);
      const torn = Buffer.from(old);
      for (const sector of [0, 1, 2].filter((each) => sectors & (1 << each))) {
        written.copy(torn, sector * sectorBytes, sector * sectorBytes, (sector + 1) * sectorBytes);
      }
      await writeFile(firstSegment(crashed), torn);
      const found = sectors === 7 ? [1, 2, 3, 4] : [1, 2, 3];
      await write(crashed, ...appends(found.length + 1, found.length + 1));
      expect(await indicesIn(crashed)).toEqual([...found, found.length + 1]);
    }
  });

  it('between a frame and its head leaves nothing of the write, also after the next head', async () => {
    const change = { hardState: hardState(3), truncateFrom: 2, entries: threeSectors(2, 3) };
    const { before: crashed, written } = await around(change);
    await writeFile(firstSegment(crashed), written);
    await write(crashed, { hardState: hardState(4) });
    expect(await readDurableState(crashed)).toMatchObject({ entries: entriesBetween(1, 3, 1) });
  });

  it('after a segment was created leaves an empty one, which is used', async () => {
    const dir = await nodeWith(...appends(1, 2));
    await writeFile(join(dir, 'log', '000002.entries'), '');
    await write(dir, ...appends(3, 3));
    expect(await indicesIn(dir)).toEqual([1, 2, 3]);
  });
});
