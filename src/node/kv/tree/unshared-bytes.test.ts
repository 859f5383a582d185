import { expect, it } from 'vitest';
import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { leavesOf } from './item-tree.ts';
import { Items } from './items.ts';
import { noItem, pack } from './packed-item.ts';
import { estimateUnsharedBytes } from './unshared-bytes.ts';

function set(items: Items, at: number, valueBytes: number): void {
  const key = `${at}`.padStart(23, '0') as ByteString;
  items.write(key, pack(key, { ...noItem, value: 'v'.repeat(valueBytes) as ByteString }));
}

/** Every page and long item, with its size. */
function buffersOf(items: Items): Map<unknown, number> {
  const buffers = new Map<unknown, number>();
  for (const { page, slots } of leavesOf(items.root, {})) {
    buffers.set(page, page.capacity);
    for (const slot of slots) if (typeof slot !== 'number') buffers.set(slot, slot.length);
  }
  return buffers;
}

it.each([
  ['small values', 20_000, () => 300],
  ['large values', 1000, () => 20_000],
  ['mixed values', 10_000, (at: number) => (at % 50 === 0 ? 50_000 : 200)],
])('stays close to an exact walk while %s are overwritten', (_, keys, sizeOf) => {
  const live = new Items();
  for (let at = 0; at < keys; at += 1) set(live, at, sizeOf(at));
  const view = live.clone();
  const held = [...buffersOf(view)];
  const allBytes = held.reduce((sum, [, bytes]) => sum + bytes, 0);
  const estimate = () => estimateUnsharedBytes(view, [live], view.footprint.bytes / 256);
  expect(estimate()).toBe(0);
  for (let written = 1; written <= keys; written += 1) {
    const at = (written * 7919) % keys;
    set(live, at, sizeOf(at));
    if (written % (keys / 20) !== 0) continue;
    const shared = buffersOf(live);
    const exact = held.reduce((sum, [buffer, bytes]) => sum + (shared.has(buffer) ? 0 : bytes), 0);
    expect(Math.abs(estimate() - exact) / allBytes).toBeLessThan(0.12);
  }
  expect(estimate()).toBeGreaterThan(allBytes);
});

it('falls piece by piece while a view of a few large values is drained', () => {
  const view = new Items();
  for (let at = 0; at < 40; at += 1) set(view, at, 200_000);
  const left = Array.from(view.drain(), () => estimateUnsharedBytes(view, [], 100_000));
  expect(left.length).toBeGreaterThanOrEqual(8);
  expect(left).toEqual(left.toSorted((a, b) => b - a));
  expect(left.at(-1)).toBe(0);
});
