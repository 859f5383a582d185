import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import {
  allowSegments,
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

const secret = 'hunter2';
const clean = Buffer.from('state');

async function change(dir: string, work: (writer: Writer) => Promise<void>): Promise<void> {
  const { storage } = await openNode(dir);
  await work(new Writer(storage));
  await storage.close();
}

/** A node with 600 entries, which has the secret in entry 500 and in a snapshot. */
async function nodeWithSecret(store = 'a segment'): Promise<string> {
  const dir = await newDataDirectory();
  if (store === 'a segment') await allowSegments(dir);
  await change(dir, async (writer) => {
    const entries = entriesBetween(1, 600, 1).with(499, entry(500, 1, secret));
    await writer.write({ hardState: hardState(2), entries });
    await writer.saveSnapshot(snapshotMeta(500, 1), Buffer.from(secret));
  });
  await allowSegments(dir);
  expect(await filesWithSecret(dir)).toHaveLength(2);
  return dir;
}

async function filesWithSecret(dir: string): Promise<string[]> {
  const found: string[] = [];
  for (const file of await readdir(dir, { recursive: true, withFileTypes: true })) {
    const path = join(file.parentPath, file.name);
    if (file.isFile() && (await readFile(path)).includes(secret)) found.push(file.name);
  }
  return found;
}

async function erase(writer: Writer): Promise<void> {
  await writer.write({ renewsFiles: true, entries: [entry(601, 1)] });
  await writer.saveSnapshot(snapshotMeta(600, 1), clean);
  await writer.write({ renewsFiles: true, compactTo: 600 });
}

it.each(['a segment', 'LevelDB'])('erases an entry in %s, and keeps later ones', async (store) => {
  const dir = await nodeWithSecret(store);
  await change(dir, erase);
  expect(await filesWithSecret(dir)).toEqual([]);
  expect((await readDurableState(dir)).entries).toEqual([entry(601, 1)]);
});

it.each(['a segment', 'LevelDB'])('erases %s when a snapshot replaces the log', async (store) => {
  const dir = await nodeWithSecret(store);
  await change(dir, async (writer) => {
    await writer.saveSnapshot(snapshotMeta(700, 2), clean);
    await writer.write({ resetTo: snapshotMeta(700, 2), entries: [entry(701, 2)] });
  });
  expect(await filesWithSecret(dir)).toEqual([]);
  expect((await readDurableState(dir)).entries).toEqual([entry(701, 2)]);
});

it('erases a sealed segment whose last entries a new leader has replaced', async () => {
  const dir = await nodeWithSecret();
  const entries = entriesBetween(550, 551, 2);
  await change(dir, (writer) => writer.write({ renewsFiles: true, truncateFrom: 550, entries }));
  await change(dir, async (writer) => {
    await writer.saveSnapshot(snapshotMeta(549, 1), clean);
    await writer.write({ compactTo: 549 });
  });
  expect(await filesWithSecret(dir)).toEqual([]);
  expect((await readDurableState(dir)).entries).toEqual(entries);
});

it('removes at startup the files that a crash has left', async () => {
  const dir = await nodeWithSecret();
  const before = await copyOf(dir);
  await change(dir, erase);
  for (const file of ['log/000001.entries', 'snapshots/500-1.snap'])
    await cp(join(before, file), join(dir, file));
  expect((await readDurableState(dir)).entries).toEqual([entry(601, 1)]);
  expect(await filesWithSecret(dir)).toEqual([]);
});

it('remembers an unfinished erasure in the snapshot', async () => {
  const dir = await nodeWithSecret();
  const meta = { ...snapshotMeta(600, 1), eraseThrough: 590 };
  await change(dir, (writer) => writer.saveSnapshot(meta, clean));
  expect((await readDurableState(dir)).snapshot).toEqual(meta);
});
