import { readdirSync } from 'node:fs';
import { beforeEach, expect, it, vi } from 'vitest';
import { until } from '../../../test/support/poll.ts';
import { FakeNode } from '../../../test/support/server/fake-node.ts';
import { temporarySpools } from '../../../test/support/server/spools.ts';
import { encodeKeys } from '../kv/snapshot/snapshot-writer.ts';
import { BackupData } from './backup-data.ts';

const valueBytes = 200_000;
const keys = 50;

let node: FakeNode;
let expected: Buffer;

beforeEach(() => {
  node = new FakeNode();
  node.limitPinned(20 * valueBytes);
  overwrite('a', 0, keys);
  expected = Buffer.concat([...encodeKeys(node.view())]);
});

/** Overwrites keys in reverse order, starting with those that a backup reads last. */
function overwrite(fill: string, from: number, to: number): void {
  for (let at = from; at < to; at += 1) node.put(`${199 - at}`, fill.repeat(valueBytes));
}

async function chunksOf(data: BackupData): Promise<Uint8Array[]> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of data) chunks.push(chunk);
  return chunks;
}

function backup() {
  const cancel = vi.fn();
  const data = new BackupData(node, node.view(), { cancel });
  return { data, cancel, [Symbol.dispose]: () => data[Symbol.dispose]() };
}

/** A disk that is full after the first check. */
function fullSoon() {
  const check = vi.fn().mockResolvedValueOnce(undefined).mockRejectedValue(new Error('disk full'));
  return { check, failed: () => until('a full disk', () => check.mock.settledResults[1]) };
}

it('finishes although its consumer stalls while the whole store is overwritten', async () => {
  using temporary = temporarySpools();
  node.spools = temporary.spools;
  using one = backup();
  const chunks: Uint8Array[] = [];
  for await (const chunk of one.data) {
    if (chunks.push(chunk) !== 2) continue;
    overwrite('b', 0, keys);
    await until('the view to be drained', () => {
      node.views.tick();
      return !node.views.isUrgent || undefined;
    });
    expect(readdirSync(temporary.directory)).toEqual([]);
  }
  expect(Buffer.concat(chunks).equals(expected)).toBe(true);
  expect(one.cancel).not.toHaveBeenCalled();
});

it('continues from memory when the disk fills up', async () => {
  const disk = fullSoon();
  using temporary = temporarySpools(disk);
  node.spools = temporary.spools;
  using one = backup();
  overwrite('b', 0, 14);
  await disk.failed();
  expect(Buffer.concat(await chunksOf(one.data)).equals(expected)).toBe(true);
});

it('is canceled if both disk and memory are full', async () => {
  const disk = fullSoon();
  using temporary = temporarySpools(disk);
  node.spools = temporary.spools;
  using one = backup();
  overwrite('b', 0, keys);
  const [error] = await until('the cancellation', () => {
    node.views.tick();
    return one.cancel.mock.calls[0];
  });
  expect(error.message).toMatch(/could not be buffered in data-dir: disk full/);
  await expect(chunksOf(one.data)).rejects.toThrow(/cancelled/);
  expect(node.views.mayApply()).toBe(true);
});

it('spools at most four backups at a time', async () => {
  using temporary = temporarySpools();
  node.spools = temporary.spools;
  const backups = Array.from({ length: 5 }, backup);
  overwrite('b', 0, keys);
  await until('the cancellation', () => {
    node.views.tick();
    return backups[4]?.cancel.mock.calls[0];
  });
  for (const { data } of backups.slice(0, 4)) {
    expect(Buffer.concat(await chunksOf(data)).equals(expected)).toBe(true);
    data[Symbol.dispose]();
  }
  (await until('a free spool', () => node.spools.open())).close();
});
