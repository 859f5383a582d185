import { statfs } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { expect, it } from 'vitest';
import { DiskReserve, type FileSystem, reservedBytes } from './disk-reserve.ts';

const mib = 2 ** 20;
const zfs = 0x2fc12fc1;

function disk(dev: number, mebibytes: number, type = 1): FileSystem {
  return { dev, type, bsize: mib, blocks: mebibytes, bavail: 0, files: 0, ffree: 0 };
}

it.each([
  ['a small disk', disk(1, 1000), disk(1, 1000), 50 + 7],
  ['a large disk', disk(1, 1e6), disk(1, 1e6), 256 + 7],
  ['a disk that has grown', disk(1, 2000), disk(1, 1000), 100 + 7],
  ['a subvolume', disk(2, 1000), disk(1, 1000), 50 + 7],
  ['another ZFS file system', disk(2, 2000, zfs), disk(1, 1000, zfs), 100 + 7],
  ['another disk', disk(2, 2000), disk(1, 1000), 0],
  ['a disk that does not report its size', disk(1, 0), disk(1, 0), 0],
])('is kept on %s', (_, target, data, mebibytes) => {
  expect(reservedBytes(target, data, 7 * mib) / mib).toBe(mebibytes);
});

it('counts the bytes that are to be written, and the next snapshot', async () => {
  const { bsize, blocks } = await statfs(tmpdir());
  const reserve = new DiskReserve();
  await reserve.enableFor(tmpdir());
  await reserve.check(tmpdir(), 1);
  await expect(reserve.check(tmpdir(), bsize * blocks)).rejects.toThrow('nearly full');
  reserve.snapshotBytes = () => bsize * blocks;
  await expect(reserve.check(tmpdir(), 1)).rejects.toThrow('nearly full');
});
