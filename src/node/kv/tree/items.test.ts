import * as fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { scaledRuns } from '../../../../test/support/run-length.ts';
import { seededRandom, testSeed } from '../../../../test/support/seeded-random.ts';
import { type ByteString, byteStringOfText, bytesOf } from '../../../shared/keys/byte-string.ts';
import { ItemsReader } from '../snapshot/snapshot-items.ts';
import type { ItemEntry } from './item-range.ts';
import { bytesIn, leavesOf } from './item-tree.ts';
import { type Item, Items } from './items.ts';
import { KeyRecord } from './key-record.ts';
import { keyOf, pack, unpack } from './packed-item.ts';
import { Page } from './page.ts';

/** Enough for a tree of three levels. */
const places = 9000;
/** Number of leases that items are randomly attached to. */
const leases = 3;
const place = fc.nat(places);
const span = fc.tuple(place, fc.oneof(fc.nat(3), fc.nat(200), place));
const arbitraryStep = fc.record({
  type: fc.constantFrom(
    'set',
    'set',
    'setDown',
    'thin',
    'removeRange',
    'removeRest',
    'clone',
    'removeKeys',
  ),
  span,
});
type Step = typeof arbitraryStep extends fc.Arbitrary<infer Value> ? Value : never;

/** A tree and the expected item at each index. */
interface Modelled {
  readonly items: Items;
  readonly model: (Item | undefined)[];
}

describe('items', () => {
  it('match the model, as do their clones and removed ranges', async () => {
    const steps = fc.array(fc.tuple(arbitraryStep, fc.nat(5)), { minLength: 8, maxLength: 16 });
    await fc.assert(
      fc.property(steps, fc.nat(), (taken, seed) => {
        const random = seededRandom(seed);
        const all = [loaded(random)];
        for (const [step, which] of taken) {
          const made = take(step, all[which] ?? (all[0] as Modelled), random);
          if (made !== undefined) all.push(made);
        }
        for (const each of all) expectContent(each, random);
      }),
      { numRuns: scaledRuns(8) },
    );
  });

  it('are drained from a clone completely and in order, leaving the original unchanged', () => {
    const items = new Items();
    const keys = Array.from({ length: 3 * places }, (_, at) => keyAt(at));
    for (const key of keys) items.put(items.lookUp(key), itemOf(Math.random));
    const clone = items.clone();
    const left = new Set<number>();
    const drained = Array.from(
      clone.drain(items.footprint.bytes / 4),
      (part) => left.add(clone.size) && [...part.allPacked()],
    );
    expectSame(drained.flat().map(keyOf), keys);
    expectSame([...items.allPacked()].map(keyOf), keys);
    expect([left.size > 3, clone.size]).toEqual([true, 0]);
  });

  it('leave at most one leaf of spare capacity after sorted inserts, even if cloned meanwhile', () => {
    const items = new Items();
    const item = itemOf(() => 0.5);
    for (let at = 0; at < 2000; at += 1) {
      items.put(items.lookUp(keyAt(at)), item);
      items.clone();
    }
    const freeBytes = [...leavesOf(items.root, {})].reduce(
      (sum, { page }) => sum + page.freeBytes,
      0,
    );
    expect(freeBytes).toBeLessThanOrEqual(64 * pack(keyAt(0), item).length);
  });

  it('find leased keys without scanning the whole tree', () => {
    const items = new Items();
    for (let at = 0; at < places; at += 1) {
      items.put(items.lookUp(keyAt(at)), { ...itemOf(Math.random), leaseId: at === 4000 ? 1 : 0 });
    }
    using read = vi.spyOn(Page.prototype, 'at');
    expect([...items.leased()]).toEqual([[keyAt(4000), 1]]);
    expect(read.mock.calls.length).toBeLessThan(200);
  });

  it('are unchanged by removing an inverted range', () => {
    const items = new Items();
    items.write(keyAt(1), pack(keyAt(1), itemOf(Math.random)));
    expect([items.removeRange(keyAt(2), keyAt(0)).size, items.size]).toEqual([0, 1]);
    expect(items.count(keyAt(2), keyAt(0))).toBe(0);
  });

  it.each([0.02, 0.5, 0.97, 1])('support removing a fraction %d of their keys', (share) => {
    const random = seededRandom(testSeed + 1);
    const before = loaded(random);
    const after = { items: before.items.clone(), model: [...before.model] };
    const removed = removeKeys(after, () => random() < share);
    for (const each of [after, removed, before]) expectContent(each, random);
  });

  it('report the restore revision everywhere, but not in earlier clones', () => {
    const staged = new Items();
    const item = { ...itemOf(Math.random), createRevision: 0, modRevision: 0 };
    for (const key of [keyAt(1), keyAt(2)]) staged.write(key, pack(key, item));
    const items = staged.restoredAt(7);
    const packed = items.packed(keyAt(1));
    const seen = [
      items.get(keyAt(1)),
      packed && unpack(packed),
      ...[...items.clone().allPacked()].map(unpack),
      ...[...items.removeRange(keyAt(0), undefined).entries().reversed()].map(([, each]) => each),
    ];
    expect(seen).toEqual(new Array(6).fill({ ...item, createRevision: 7, modRevision: 7 }));
    expect(staged.get(keyAt(1))).toEqual(item);
  });
});

/** Bulk-loads every other key, as when reading a snapshot. */
function loaded(random: () => number): Modelled {
  const model = Array.from({ length: places }, (_, at) => (at % 2 ? itemOf(random) : undefined));
  const [reader, record] = [new ItemsReader(), new KeyRecord()];
  for (const bytes of model.flatMap((item, at) => (item ? [bytesOf(pack(keyAt(at), item))] : []))) {
    expect(record.read(bytes, 0, bytes.length) && reader.add(record)).toBe(true);
  }
  return { items: reader.items, model };
}

/** Returns the removed items. */
function removeKeys({ items, model }: Modelled, isChosen: (at: number) => boolean): Modelled {
  const removed = model.map((item, at) => (isChosen(at) ? item : undefined));
  const chosen = removed.flatMap((item, at) => (item ? [at] : []));
  for (const at of chosen) model[at] = undefined;
  return { items: items.removeKeys(chosen.map(keyAt)), model: removed };
}

/** Applies a step and returns the new tree it produced, if any. */
function take({ type, span }: Step, target: Modelled, random: () => number): Modelled | undefined {
  const { items, model } = target;
  const [from, count] = span;
  const to = type === 'removeRest' ? Number.POSITIVE_INFINITY : from + count;
  if (type === 'clone') return { items: items.clone(), model: [...model] };
  if (type === 'removeKeys')
    return removeKeys(target, (at) => from <= at && at < to && random() < 0.8);
  if (type === 'removeRange' || type === 'removeRest') {
    const removed = model.map((item, at) => (from <= at && at < to ? item : undefined));
    model.fill(undefined, from, to);
    const end = type === 'removeRest' ? undefined : keyAt(to);
    return { items: items.removeRange(keyAt(from), end), model: removed };
  }
  write({ type, span }, target, random);
  return undefined;
}

function write(
  { type, span: [from, count] }: Step,
  { items, model }: Modelled,
  random: () => number,
) {
  for (let step = 0; step < count; step += 1) {
    const at = type === 'setDown' ? from + count - 1 - step : from + step;
    if (random() < 0.1) continue;
    const item = type === 'thin' ? undefined : itemOf(random);
    model[at] = item;
    if (item === undefined) items.write(keyAt(at), undefined);
    else items.put(items.lookUp(keyAt(at)), item);
  }
}

function expectContent({ items, model }: Modelled, random: () => number): void {
  const entries = model.flatMap((item, at): ItemEntry[] => (item ? [[keyAt(at), item]] : []));
  expectSame(items.entries(), entries);
  expectSame(
    entries.map(([key]) => [key, items.get(key)]),
    entries,
  );
  expectSame([...items.packedReversed()].map(keyOf), entries.map(([key]) => key).reverse());
  const leased = entries.map(([key, item]) => [key, item.leaseId]);
  expectSame(
    items.leased(),
    leased.filter(([, id]) => id),
  );
  const firstMs = Math.min(
    ...entries.map(([, item]) => item.expiresAtMs || Number.POSITIVE_INFINITY),
  );
  expect([items.size, items.bytes, items.firstExpiryMs, items.firstExpiring]).toEqual([
    entries.length,
    entries.reduce((sum, [key, { value }]) => sum + key.length + value.length, 0),
    firstMs,
    entries.find(([, { expiresAtMs }]) => expiresAtMs === firstMs)?.[0],
  ]);
  const at = Math.floor(random() * places);
  const [start, end] = [keyAt(at), keyAt(at + Math.floor(random() * 300))];
  const between = entries.filter(([key]) => start <= key && key < end);
  expect([items.get(start), items.count(start, end)]).toEqual([model[at], between.length]);
  expectSame(items.entries(start, end), between);
  expect(bytesIn(items.root, { start, end })).toBe(
    between.reduce((sum, [key, { value }]) => sum + key.length + value.length, 0),
  );
  const dueMs = Math.min(2e12, ...between.map(([, item]) => item.expiresAtMs || 2e12));
  const overdue = [dueMs - 1, dueMs].map((timeMs) => items.hasOverdue(start, end, timeMs));
  expect(overdue).toEqual([false, dueMs < 2e12]);
  expectSame(
    items.entries(undefined, start).reversed(),
    entries.filter(([key]) => key < start).reverse(),
  );
}

/** Compares as JSON, because `toEqual` takes seconds on this many items. */
function expectSame(found: Iterable<unknown>, expected: readonly unknown[]): void {
  expect(JSON.stringify([...found])).toBe(JSON.stringify(expected));
}

function keyAt(at: number): ByteString {
  return byteStringOfText(`key ${String(at).padStart(5, '0')}`);
}

function itemOf(random: () => number): Item {
  const revision = 1 + Math.floor(random() * 1000);
  return {
    value: byteStringOfText(
      `value ${revision}`.padEnd(random() < 0.02 ? 2000 + (revision % 40) : 0),
    ),
    createRevision: revision,
    modRevision: revision,
    version: 1,
    expiresAtMs: random() < 0.2 ? 1.8e12 + Math.floor(random() * 2000) : 0,
    leaseId: random() < 0.2 ? 1 + (revision % leases) : 0,
  };
}
