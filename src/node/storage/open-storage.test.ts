import { cp, mkdir, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import {
  copyOf,
  entriesBetween,
  entry,
  hardState,
  newDataDirectory,
  openNode,
  readDurableState,
  removeDataDirectories,
  snapshotMeta,
  Writer,
} from '../../../test/support/data-directory.ts';

afterEach(removeDataDirectories);

const nothing = { hardState: hardState(0), snapshot: undefined, entries: [] };

async function withStorage(dir: string, use: (writer: Writer) => Promise<void>): Promise<void> {
  const { storage } = await openNode(dir);
  await use(new Writer(storage));
  await storage.close();
}

async function newNode(): Promise<string> {
  const dir = await newDataDirectory();
  await withStorage(dir, async () => undefined);
  return dir;
}

async function nodeWithLog(last = 10): Promise<string> {
  const dir = await newDataDirectory();
  await withStorage(dir, (writer) =>
    writer.write({ hardState: hardState(3, 'n2'), entries: entriesBetween(1, last, 2) }),
  );
  return dir;
}

describe('the data directory', () => {
  it('is private, with one file or directory for each purpose', async () => {
    const dir = await nodeWithLog();
    expect((await readdir(dir)).sort()).toEqual(['high-water', 'log', 'node.json', 'snapshots']);
    for (const path of [dir, join(dir, 'log'), join(dir, 'snapshots')]) {
      expect((await stat(path)).mode & 0o777).toBe(0o700);
    }
    for (const path of [join(dir, 'node.json'), join(dir, 'high-water')]) {
      expect((await stat(path)).mode & 0o777).toBe(0o600);
    }
  });

  it.each([{ term: 0 }, { term: 3, blank: true as const }])(
    'gets a new ID at each start until it has caught up: %j',
    async (fields) => {
      const dir = await nodeWithLog();
      const storedId = async () =>
        JSON.parse(await readFile(join(dir, 'node.json'), 'utf8')).directoryId;
      const before = await storedId();
      const { storage, durable } = await openNode(dir);
      const id = await storage.directoryId({ ...durable.hardState, ...fields });
      await storage.close();
      expect(id).not.toBe(before);
      expect(await storedId()).toBe(id);
    },
  );

  it('keeps its ID, and gets one from a starting node if an older release created it', async () => {
    const dir = await nodeWithLog();
    const path = join(dir, 'node.json');
    const idOf = async () => {
      const { storage, durable } = await openNode(dir);
      return storage.directoryId(durable.hardState).finally(() => storage.close());
    };
    const { directoryId: first, ...older } = JSON.parse(await readFile(path, 'utf8'));
    expect(await idOf()).toBe(first);
    await writeFile(path, JSON.stringify(older));
    await withStorage(dir, async () => undefined);
    expect(JSON.parse(await readFile(path, 'utf8'))).toEqual(older);
    const second = await idOf();
    expect(second).toMatch(/^[0-9a-f]{16}$/);
    expect(second).not.toBe(first);
    expect(JSON.parse(await readFile(path, 'utf8'))).toEqual({ ...older, directoryId: second });
    expect(await idOf()).toBe(second);
  });

  it('can be opened by only one storage instance at a time', async () => {
    const dir = await newDataDirectory();
    const { storage } = await openNode(dir);
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${join(dir, 'log')}: another mokv is running on this data directory`,
    });
    await storage.close();
    expect(await readDurableState(dir)).toEqual(nothing);
  });

  it('is acquired by only one of several concurrent first starts', async () => {
    const dir = await newDataDirectory();
    const results = await Promise.allSettled([openNode(dir), openNode(dir), openNode(dir)]);
    const opened = results.filter((result) => result.status === 'fulfilled');
    const refused = results.filter((result) => result.status === 'rejected');
    expect(opened.length).toBe(1);
    expect(refused.map(({ reason }) => reason)).toMatchObject([
      { code: 'CONFIG' },
      { code: 'CONFIG' },
    ]);
    for (const { value } of opened) await value.storage.close();
  });

  it('cannot be opened by another node', async () => {
    const dir = await nodeWithLog();
    await expect(openNode(dir, 'n2')).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${join(dir, 'node.json')}: the data belongs to node "n1", but node-name is n2`,
      hint: 'start with --node-name n1 to use this data; each additional node needs its own data-dir',
    });
  });

  it('is rejected if its log belongs to another node', async () => {
    const dir = await nodeWithLog();
    const other = await newDataDirectory();
    await (await openNode(other, 'n2')).storage.close();
    await rm(join(dir, 'log'), { recursive: true });
    await cp(join(other, 'log'), join(dir, 'log'), { recursive: true });
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${join(dir, 'log')}: the data belongs to node "n2", but node-name is n1`,
    });
  });

  it('is rejected if a newer mokv wrote it', async () => {
    const dir = await newNode();
    const path = join(dir, 'node.json');
    const text = await readFile(path, 'utf8');
    await writeFile(path, text.replace('"format": 1', '"format": 99'));
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CONFIG',
      message: `${path}: written by a newer mokv (format 99)`,
    });
  });

  it('is rejected if it is a file, and accepted through a symbolic link to our own directory', async () => {
    const dir = await nodeWithLog();
    await expect(openNode(join(dir, 'node.json'))).rejects.toMatchObject({ code: 'CONFIG' });
    const link = `${dir}-link`;
    await symlink(dir, link);
    expect((await readDurableState(link)).entries.length).toBe(10);
  });
});

describe('a first start', () => {
  it.each([
    ['before node.json', ['node.json']],
    ['before the high-water mark', ['node.json', 'high-water']],
    ['before the snapshots', ['node.json', 'high-water', 'snapshots']],
    ['before the log', ['node.json', 'high-water', 'snapshots', 'log']],
  ])('starts again after a crash %s', async (_, missing) => {
    const dir = await newNode();
    for (const name of missing) await rm(join(dir, name), { recursive: true });
    await mkdir(join(dir, 'log.new-abcdef'));
    await writeFile(join(dir, 'high-water.tmp'), 'half');
    await writeFile(join(dir, 'node.json.tmp'), 'half');
    const { storage, durable, firstStart } = await openNode(dir);
    expect({ durable, firstStart }).toEqual({ durable: nothing, firstStart: true });
    await new Writer(storage).write({ hardState: hardState(1), entries: [entry(1, 1)] });
    await storage.close();
    expect((await readDurableState(dir)).entries).toEqual([entry(1, 1)]);
    expect(await readdir(dir)).not.toContain('log.new-abcdef');
  });

  it('never treats a directory that has lost its node.json as new', async () => {
    const dir = await nodeWithLog();
    for (const names of [['node.json'], ['high-water'], ['snapshots']]) {
      for (const name of names) await rm(join(dir, name), { recursive: true });
      await expect(openNode(dir)).rejects.toMatchObject({
        code: 'CORRUPT',
        message: `${join(dir, 'node.json')}: file is missing, but the directory contains node state`,
      });
    }
  });
});

describe('a log that lost data', () => {
  it('is rejected if it is missing', async () => {
    const dir = await nodeWithLog();
    await rm(join(dir, 'log'), { recursive: true });
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${join(dir, 'log')}: the Raft log is missing`,
    });
    expect(await readdir(dir)).not.toContain('log');
  });

  it('is rejected if a table file is corrupt, before LevelDB reads it', async () => {
    const dir = await nodeWithLog(200);
    await readDurableState(dir);
    const tables = (await readdir(join(dir, 'log'))).filter((name) => name.endsWith('.ldb'));
    const table = join(dir, 'log', tables.sort().at(-1) ?? '');
    const bytes = await readFile(table);
    bytes.writeUInt8(bytes.readUInt8(1) ^ 8, 1);
    await writeFile(table, bytes);
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${table}: corrupt block at offset 0`,
    });
  });

  it('is rejected if it was replaced with an older copy', async () => {
    const dir = await nodeWithLog();
    const backup = await copyOf(dir);
    await withStorage(dir, (writer) => writer.write({ entries: [entry(11, 3)] }));
    await rm(join(dir, 'log'), { recursive: true });
    await cp(join(backup, 'log'), join(dir, 'log'), { recursive: true });
    await expect(openNode(dir)).rejects.toMatchObject({ code: 'CORRUPT' });
  });

  it('is rejected even if only a vote is lost', async () => {
    const dir = await nodeWithLog();
    const backup = await copyOf(dir);
    await withStorage(dir, (writer) => writer.write({ hardState: hardState(4, 'n3') }));
    await rm(join(dir, 'log'), { recursive: true });
    await cp(join(backup, 'log'), join(dir, 'log'), { recursive: true });
    await expect(openNode(dir)).rejects.toMatchObject({ code: 'CORRUPT' });
  });

  it('is rejected if it is a different log with the same number of writes', async () => {
    const dir = await newNode();
    const sibling = await copyOf(dir);
    await withStorage(dir, (writer) =>
      writer.write({ hardState: hardState(1), entries: [entry(1, 1, 'a')] }),
    );
    await withStorage(sibling, (writer) =>
      writer.write({ hardState: hardState(1), entries: [entry(1, 1, 'b')] }),
    );
    await rm(join(dir, 'log'), { recursive: true });
    await cp(join(sibling, 'log'), join(dir, 'log'), { recursive: true });
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${join(dir, 'log')}: the log does not match ${join(dir, 'high-water')}`,
    });
  });

  it('is accepted if the mark is behind, as after a power failure', async () => {
    const dir = await nodeWithLog();
    const before = await copyOf(dir);
    await withStorage(dir, (writer) => writer.write({ truncateFrom: 5, entries: [entry(5, 3)] }));
    await cp(join(before, 'high-water'), join(dir, 'high-water'));
    expect((await readDurableState(dir)).entries).toEqual([
      ...entriesBetween(1, 4, 2),
      entry(5, 3),
    ]);
  });

  it('can be truncated without lowering the high-water mark', async () => {
    const dir = await nodeWithLog(100);
    await withStorage(dir, (writer) => writer.write({ truncateFrom: 2, entries: [] }));
    expect((await readDurableState(dir)).entries).toEqual([entry(1, 2)]);
  });
});

describe('snapshots and the log', () => {
  it('restarts the log after a snapshot that it does not reach', async () => {
    const dir = await nodeWithLog(10);
    await withStorage(dir, (writer) =>
      writer.saveSnapshot(snapshotMeta(50, 7), Buffer.from('installed')),
    );
    const expected = { hardState: hardState(7), snapshot: snapshotMeta(50, 7), entries: [] };
    expect(await readDurableState(dir)).toEqual(expected);
    expect(await readDurableState(dir)).toEqual(expected);
    await withStorage(dir, (writer) => writer.write({ entries: [entry(51, 7)] }));
    expect((await readDurableState(dir)).entries).toEqual([entry(51, 7)]);
  });

  it('restarts the log after a snapshot whose term it contradicts, and keeps the vote', async () => {
    const dir = await nodeWithLog(10);
    await withStorage(dir, (writer) =>
      writer.saveSnapshot(snapshotMeta(5, 3), Buffer.from('installed')),
    );
    expect(await readDurableState(dir)).toEqual({
      hardState: hardState(3, 'n2'),
      snapshot: snapshotMeta(5, 3),
      entries: [],
    });
  });

  it('falls back to the older snapshot if the log continues from it', async () => {
    const dir = await nodeWithLog(30);
    await withStorage(dir, async (writer) => {
      await writer.saveSnapshot(snapshotMeta(10, 2), Buffer.from('ten'));
      await writer.saveSnapshot(snapshotMeta(20, 2), Buffer.from('twenty'));
      await writer.write({ compactTo: 10 });
    });
    const damaged = join(dir, 'snapshots', '20-2.snap');
    await writeFile(damaged, 'nonsense');
    const { storage, durable, repairs } = await openNode(dir);
    await storage.close();
    expect(durable.snapshot).toEqual(snapshotMeta(10, 2));
    expect(durable.entries).toEqual(entriesBetween(11, 30, 2));
    expect(repairs).toMatchObject([
      { code: 'CORRUPT', message: `${damaged}: the snapshot header is corrupt` },
    ]);
    expect(await readdir(join(dir, 'snapshots'))).toEqual(['10-2.snap']);
  });

  it('rejects and preserves a corrupt snapshot that the log does not cover', async () => {
    const dir = await nodeWithLog(30);
    await withStorage(dir, async (writer) => {
      await writer.saveSnapshot(snapshotMeta(10, 2), Buffer.from('ten'));
      await writer.saveSnapshot(snapshotMeta(20, 2), Buffer.from('twenty'));
      await writer.write({ compactTo: 15 });
    });
    const damaged = join(dir, 'snapshots', '20-2.snap');
    await writeFile(damaged, 'nonsense');
    for (const _ of [1, 2]) {
      await expect(openNode(dir)).rejects.toMatchObject({
        code: 'CORRUPT',
        message: `${damaged}: the snapshot header is corrupt`,
      });
    }
  });

  it('rejects a log that begins after index 1 without a snapshot', async () => {
    const dir = await nodeWithLog(30);
    await withStorage(dir, async (writer) => {
      await writer.saveSnapshot(snapshotMeta(20, 2), Buffer.from('twenty'));
      await writer.write({ compactTo: 20 });
    });
    await rm(join(dir, 'snapshots'), { recursive: true });
    await expect(openNode(dir)).rejects.toMatchObject({
      code: 'CORRUPT',
      message: `${join(dir, 'snapshots')}: the log begins after index 20, but no snapshot covers that index`,
    });
  });

  it('removes files left by an interrupted snapshot', async () => {
    const dir = await nodeWithLog();
    const { storage } = await openNode(dir);
    const sink = await storage.createSnapshot(snapshotMeta(4, 2));
    await sink.write(Buffer.from('half of it'));
    const crashed = await copyOf(dir);
    await sink.abort();
    await storage.close();
    expect(await readdir(join(crashed, 'snapshots'))).toEqual(['4-2.snap.1.tmp']);
    expect((await readDurableState(crashed)).snapshot).toBeUndefined();
    expect(await readdir(join(crashed, 'snapshots'))).toEqual([]);
  });
});
