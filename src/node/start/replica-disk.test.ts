import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import {
  newDataDirectory,
  openNode,
  removeDataDirectories,
  snapshotMeta,
} from '../../../test/support/data-directory.ts';
import { Store } from '../kv/store.ts';
import { Pacer } from '../pacer/pacer.ts';
import { loadingLog, replicaDisk } from './replica-disk.ts';

afterEach(removeDataDirectories);

it('takes the store of a received snapshot once, without reading its file', async () => {
  const { storage } = await openNode(await newDataDirectory());
  const meta = snapshotMeta(5, 1);
  const store = new Store();
  const load = promisify(
    replicaDisk(storage, new Pacer(), undefined, new WeakMap([[meta, store]])).loadSnapshot,
  );
  expect(await load(meta)).toBe(store);
  await expect(load(meta)).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await storage.close();
});

describe('the log of a snapshot that is loaded', () => {
  it('has at most one line a second, and none for a snapshot that is loaded at once', () => {
    const log = new CapturedLog();
    let now = 0;
    const note = loadingLog(log, () => now);
    const bytesTotal = 500;
    for (const [at, bytes] of [
      [10, 100],
      [900, 200],
      [1010, 300],
      [1900, 400],
      [2100, 500],
      // This is the next snapshot.
      [9000, 500],
    ] as const) {
      now = at;
      note({ keys: bytes / 10, bytes, bytesTotal });
    }
    const told = [
      { keys: 30, bytes: 300, bytesTotal, percent: 60 },
      { keys: 50, bytes: 500, bytesTotal, percent: 100 },
    ];
    expect(log.lines).toEqual(
      told.map((facts) => ({ level: 'info', facts, message: 'loading a snapshot' })),
    );
  });
});
