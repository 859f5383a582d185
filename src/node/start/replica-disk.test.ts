import { describe, expect, it } from 'vitest';
import { CapturedLog } from '../../../test/support/captured-log.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import { Pacer } from '../runtime/pacer/pacer.ts';
import type { Storage } from '../storage/storage.ts';
import { fromCallback } from './local-node.ts';
import { createProgressLogger, replicaDisk } from './replica-disk.ts';

it('writes an urgent snapshot in fewer pieces, with the same bytes', async () => {
  const sizes = [100, 100, 300, 300, 300, 300, 2000, 100, 600, 100].map(
    (kibibytes) => kibibytes * 1024,
  );
  // Reuses one buffer for all chunks, as the encoder does.
  function* chunks() {
    const buffer = Buffer.alloc(Math.max(...sizes));
    for (const [at, size] of sizes.entries()) yield buffer.fill(at).subarray(0, size);
  }
  const save = async (isUrgent: boolean) => {
    const written: Buffer[] = [];
    const sink = { write: (chunk: Uint8Array) => written.push(Buffer.from(chunk)), commit() {} };
    const disk = replicaDisk({ createSnapshot: () => sink } as unknown as Storage, new Pacer());
    await fromCallback((done) =>
      disk.saveSnapshot({} as SnapshotMeta, chunks(), done, () => isUrgent),
    );
    return written;
  };
  const [calm, urgent] = [await save(false), await save(true)];
  expect([calm.length, urgent.length]).toEqual([10, 4]);
  expect(Buffer.concat(urgent).equals(Buffer.concat(calm))).toBe(true);
});

describe('the log of a snapshot that is loaded', () => {
  it('has at most one line a second, and none for a snapshot that is loaded at once', () => {
    const log = new CapturedLog();
    let now = 0;
    const note = createProgressLogger(log, () => now);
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
