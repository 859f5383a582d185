import { rmSync } from 'node:fs';
import { cp, readdir, rename, rm, truncate } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it } from 'vitest';
import {
  allowSegments,
  entriesBetween,
  hardState,
  newDataDirectory,
  removeDataDirectories,
  snapshotMeta,
  Writer,
} from '../../../test/support/data-directory.ts';
import { openStorage } from './open-storage.ts';

afterEach(removeDataDirectories);

/** A storage with a snapshot, a full segment and an open one. */
async function watchedStorage() {
  const dir = await newDataDirectory();
  await allowSegments(dir);
  const failures: string[] = [];
  const onFailure = ({ message }: Error) => failures.push(message.replaceAll(dir, 'DIR'));
  const { storage } = await openStorage({ dir, nodeId: 'n1', segmentBytes: 1, onFailure });
  const writer = new Writer(storage);
  await writer.write({ hardState: hardState(1), entries: entriesBetween(1, 2, 1) });
  await writer.write({ entries: entriesBetween(3, 4, 1) });
  await writer.saveSnapshot(snapshotMeta(1, 1), Buffer.from('store'));
  await storage.watchFiles();
  return { dir, storage, writer, failures, [Symbol.asyncDispose]: () => storage.close() };
}

/** Synchronous, so that a periodic check cannot see a directory that is half removed. */
const remove = async (path: string) => rmSync(path, { recursive: true });
const move = (path: string) => rename(path, `${path}-old`);

async function replace(path: string): Promise<void> {
  await move(path);
  await cp(`${path}-old`, path, { recursive: true });
}

it.each([
  ['', remove, 'was deleted or moved'],
  ['', move, 'was deleted or moved'],
  ['', replace, 'was replaced by another directory'],
  ['/log', remove, 'was deleted or moved'],
  ['/log/000001.entries', remove, 'was deleted or moved'],
  ['/log/000002.entries', remove, 'was deleted or moved'],
  ['/log/000002.entries', replace, 'was replaced by another file'],
  ['/log/000002.entries', truncate, 'was truncated or overwritten'],
  ['/log/LOCK', remove, 'was deleted or moved'],
  ['/high-water', replace, 'was replaced by another file'],
  ['/node.json', move, 'was deleted or moved'],
  ['/snapshots/1-1.snap', remove, 'was deleted or moved'],
])('rejects writes when DIR%s is affected by %o', async (name, harm, problem) => {
  await using watched = await watchedStorage();
  await harm(watched.dir + name);
  await watched.storage.watchFiles();
  expect(watched.failures).toEqual([`DIR${name} ${problem} while the node was running`]);
  const written = watched.writer.write({ entries: entriesBetween(5, 5, 1) });
  await expect(written).rejects.toMatchObject({ code: 'DISK' });
});

it('detects the loss of the LevelDB file that holds the vote', async () => {
  await using watched = await watchedStorage();
  const log = join(watched.dir, 'log');
  const name = (await readdir(log)).find((file) => file.endsWith('.log')) ?? '';
  await rm(join(log, name));
  await watched.storage.watchFiles();
  expect(watched.failures).toEqual([
    `DIR/log/${name} was deleted or moved while the node was running`,
  ]);
});

it('ignores files that the storage itself adds and removes', async () => {
  await using watched = await watchedStorage();
  const { storage, writer } = watched;
  let isWriting = true;
  const checking = (async () => {
    while (isWriting) await storage.watchFiles();
  })();
  for (let index = 5; index < 25; index += 1) {
    await writer.write({ entries: entriesBetween(index, index, 1), compactTo: index - 4 });
    await writer.saveSnapshot(snapshotMeta(index, 1), Buffer.from('store'));
  }
  isWriting = false;
  await checking;
  expect(watched.failures).toEqual([]);
});
