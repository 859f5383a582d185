import { createHash, randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { snapshotParts } from '../../test/support/cli/snapshot-parts.ts';
import { mokv } from './gen/messages.js';
import {
  encodeSnapshotFile,
  readSnapshot,
  readSnapshotData,
  readSnapshotFile,
  writeSnapshotFile,
} from './snapshot-file.ts';

let dir: string;

beforeAll(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mokv-snapshot-'));
});

afterAll(() => rm(dir, { recursive: true }));

const keys = { a: '1', b: 'two', c: '' };
const origin = {
  ...{ index: 9, term: 2, revision: 7, keys: 3, timeMs: 1_700_000_000_000 },
  ...{ nodeId: 'n1', version: '1.2.3' },
};

describe('a snapshot file', () => {
  it('is written completely, however its chunks align with blocks', async () => {
    const path = join(dir, 'blocks');
    const pieces = [5, 2 ** 20 - 5, 0, 7, 2.5e6, 1].map((bytes) => randomBytes(bytes));
    await writeSnapshotFile(path, Readable.from(pieces));
    expect((await readFile(path)).equals(Buffer.concat(pieces))).toBe(true);
  });

  it('contains the data that was sent and its origin', async () => {
    const path = join(dir, 'whole');
    const parts = snapshotParts(keys);
    const fileBytes = await save(path, parts);
    const data = Buffer.concat(parts.flatMap(({ data: piece }) => (piece ? [piece] : [])));
    expect(await readSnapshotFile(path)).toEqual({
      size: expect.objectContaining({
        shortItems: { items: 3, bytes: 7, expiring: 0 },
        storeBytes: 7,
      }),
      ...{
        origin,
        clusterId: '',
        fileBytes,
        keyBytes: 3,
        valueBytes: 4,
        keptBytes: 0,
        lastExpiryMs: Number.POSITIVE_INFINITY,
        marksLeases: false,
        users: 0,
        roles: 0,
        expiringKeys: 0,
      },
      digest: createHash('sha256').update(data).digest(),
    });
    const read: Uint8Array[] = [];
    for await (const piece of readSnapshotData(path)) read.push(piece);
    expect(Buffer.concat(read)).toEqual(data);
    expect((await stat(path)).mode & 0o777).toBe(0o600);
    expect((await readFile(path)).subarray(0, 16).toString()).toBe('mokv snapshot 1\n');
  });

  it('is read from a stream, wherever its chunks end', async () => {
    const path = join(dir, 'streamed');
    await save(path, snapshotParts({ a: 'x'.repeat(70_000), b: '2' }));
    const [whole, expected] = [await readFile(path), await readSnapshotFile(path)];
    for (const size of [1, 31, 32, 33, 64]) {
      const chunks = [whole.subarray(0, 5), whole.subarray(5, -100)];
      for (let at = whole.length - 100; at < whole.length; at += size)
        chunks.push(whole.subarray(at, at + size));
      const keys: string[] = [];
      const input = { name: 'pipe', chunks };
      const contents = await readSnapshot(
        input,
        () => undefined,
        ({ key }) => keys.push(`${key}`),
      );
      expect([contents, keys]).toEqual([expected, ['a', 'b']]);
    }
  });

  it('is reported as corrupt when any byte is flipped', async () => {
    const path = join(dir, 'flipped');
    await save(path, snapshotParts(keys));
    const whole = await readFile(path);
    const positions = fc.integer({ min: 0, max: whole.length - 1 });
    await fc.assert(
      fc.property(positions, fc.integer({ min: 0, max: 7 }), async (at, bit) => {
        const damaged = Buffer.from(whole);
        damaged[at] = (damaged[at] ?? 0) ^ (1 << bit);
        await writeFile(path, damaged);
        const code = at < 16 ? 'INVALID_ARGUMENT' : 'CORRUPT';
        await expect(readSnapshotFile(path)).rejects.toMatchObject({ code });
      }),
      { numRuns: 100 },
    );
  });

  it('is reported as corrupt when truncated at any offset', async () => {
    const path = join(dir, 'cut');
    await save(path, snapshotParts(keys));
    const whole = await readFile(path);
    for (let length = 16; length < whole.length; length += 7) {
      await writeFile(path, whole.subarray(0, length));
      await expect(readSnapshotFile(path)).rejects.toMatchObject({ code: 'CORRUPT' });
    }
  });

  it.each<[string, mokv.v1.SnapshotPart[]]>([
    ['truncated', snapshotParts(keys).slice(0, -1)],
    ['without its summary', snapshotParts(keys).slice(1)],
    ['with the wrong digest', [...snapshotParts(keys).slice(0, -1), wrongDigest()]],
  ])('that arrives %s is discarded', async (_, parts) => {
    const path = join(dir, 'partly', 'file');
    await rm(join(dir, 'partly'), { recursive: true, force: true });
    await mkdir(join(dir, 'partly'));
    await expect(save(path, parts)).rejects.toMatchObject({ code: 'CORRUPT' });
    expect(await readdir(join(dir, 'partly'))).toEqual([]);
  });

  it('is not mixed with an earlier save that is still in progress', async () => {
    const path = join(dir, 'twice');
    async function* interrupted(): AsyncGenerator<Uint8Array> {
      await save(path, snapshotParts(keys));
      yield Buffer.from('the rest of the earlier save');
    }
    await expect(writeSnapshotFile(path, interrupted())).rejects.toThrow('another process');
    expect((await readSnapshotFile(path)).origin.keys).toBe(3);
  });

  it('is corrupt if its key count differs from its header', async () => {
    const path = join(dir, 'short');
    await save(path, snapshotParts(keys, { announced: 4 }));
    await expect(readSnapshotFile(path)).rejects.toMatchObject({
      message: `${path} is corrupt: found 3 keys, expected 4`,
    });
  });
});

function save(path: string, parts: readonly mokv.v1.SnapshotPart[]): Promise<number> {
  return writeSnapshotFile(
    path,
    encodeSnapshotFile(streamOf(parts), () => undefined),
  );
}

async function* streamOf<Part>(parts: readonly Part[]): AsyncGenerator<Part, void, undefined> {
  for (const part of parts) yield await Promise.resolve(part);
}

function wrongDigest(): mokv.v1.SnapshotPart {
  return mokv.v1.SnapshotPart.create({ digest: Buffer.alloc(32) });
}
