import { expect, it } from 'vitest';
import { reservedBytes } from '../storage/disk-reserve.ts';
import { diskAlarms } from './disk-alarms.ts';

const mib = 2 ** 20;

function alarmsOf(size: number, free: number, snapshot = 0, [inodes, freeInodes] = [0, 0]) {
  const disk = { dev: 1, type: 1, bsize: mib, blocks: size, bavail: free, files: 0, ffree: 0 };
  const needs = { logBytes: reservedBytes(disk, disk, 0), snapshotBytes: snapshot * mib };
  return diskAlarms({ bytes: size * mib, freeBytes: free * mib, inodes, freeInodes, ...needs });
}

it.each([
  ['a small volume that is nearly full', [48, 0.7, 0], 'disk-full'],
  ['a small volume that is filling up', [48, 9, 0], 'disk-nearly-full'],
  ['a small volume that is mostly empty', [64, 50, 1], undefined],
  ['a large disk that is 99% full', [1e6, 10_000, 100], undefined],
  ['a large disk with under 1 GiB', [1e6, 1000, 0], 'disk-nearly-full'],
  ['a large disk with room for one snapshot', [1e6, 4000, 2000], 'disk-nearly-full'],
  ['a large disk without room for a snapshot', [1e6, 2100, 2000], 'disk-full'],
] as const)('judges %s', (_, [size, free, snapshot], kind) => {
  expect(alarmsOf(size, free, snapshot)[0]?.kind).toBe(kind);
});

it.each([
  [1e6, 31, 'disk-full'],
  [1e6, 999, 'disk-nearly-full'],
  [1e6, 1000, undefined],
  [500, 450, undefined],
])('judges %d inodes with %d free', (inodes, free, kind) => {
  expect(alarmsOf(1e4, 1e4, 0, [inodes, free])[0]?.kind).toBe(kind);
});

it('gives nodes that sample one disk at different times the same alarm', () => {
  expect(alarmsOf(48, 0.7, 0.01)).toEqual(alarmsOf(48, 0.6, 0.02));
  expect(diskAlarms(undefined)).toEqual([]);
});
