import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Item, Operation } from '../../client/kv-api.ts';
import {
  buildTransaction,
  type PlannedChange,
  planPruning,
  planWrites,
  splitPlan,
} from './plan.ts';

const transactionsOf = (plan: PlannedChange[]) => splitPlan(plan, 128).map(buildTransaction);

function planChanges(values: Map<string, Uint8Array>, current: Map<string, Item>) {
  const desired = { prefix: '', values, types: new Map(), expiries: new Map() };
  return planWrites({ ...desired, lists: new Set() }, current);
}

function item(key: string, value: string, leaseId = 0): Item {
  const revisions = { createRevision: 1, modRevision: 5, version: 2 };
  return { key, value: Buffer.from(value), ...revisions, expiresAtMs: undefined, leaseId };
}

function itemsOf(...items: readonly Item[]): Map<string, Item> {
  return new Map(items.map((one) => [one.key, one]));
}

const desired = new Map([
  ['b', Buffer.from('2')],
  ['a', Buffer.from('1')],
  ['c', Buffer.from('3')],
]);

describe('a plan', () => {
  it('creates missing keys, updates changed keys, and leaves the rest unchanged', () => {
    const before = item('b', 'old');
    expect(planChanges(desired, itemsOf(before, item('c', '3'), item('x', '')))).toMatchObject([
      { action: 'create', key: 'a', after: Buffer.from('1') },
      { action: 'update', key: 'b', before, after: Buffer.from('2') },
    ]);
  });

  it('prunes unwanted keys, except leased ones', () => {
    const before = item('x', '');
    expect(planPruning(desired, itemsOf(item('a', ''), before, item('lock/1', '', 7)))).toEqual([
      { action: 'delete', key: 'x', before },
    ]);
  });

  it('applies only if no key has changed since planning', () => {
    const plan = planChanges(desired, itemsOf(item('b', 'old'), item('c', '3')));
    expect(transactionsOf(plan)).toEqual([
      {
        compares: [
          { key: 'a', relation: 'equal', target: { type: 'modRevision', number: 0 } },
          { key: 'b', relation: 'equal', target: { type: 'modRevision', number: 5 } },
        ],
        success: [
          { type: 'set', key: 'a', value: Buffer.from('1') },
          { type: 'set', key: 'b', value: Buffer.from('2') },
        ],
        failure: [],
      },
    ]);
  });

  it('includes key bytes in the size, as the server does', () => {
    const mebibyte = new Uint8Array(1024 * 1024);
    const wanted = new Map([
      ['a', mebibyte],
      ['b', mebibyte],
    ]);
    expect(transactionsOf(planChanges(wanted, new Map()))).toHaveLength(2);
  });

  it("is split into transactions within the server's limits, with each change once and in order", async () => {
    const size = fc.integer({ min: 0, max: 200_000 });
    await fc.assert(
      fc.property(fc.array(size, { maxLength: 300 }), (values) => {
        const wanted = new Map(
          values.map((bytes, index) => [nameOf(index), new Uint8Array(bytes)]),
        );
        const parts = transactionsOf(planChanges(wanted, new Map())).map(({ success }) => success);
        expect(parts.flat().map((one) => 'key' in one && one.key)).toEqual([...wanted.keys()]);
        expect(parts.filter((part) => !fits(part))).toEqual([]);
      }),
    );
  });
});

function nameOf(index: number): string {
  return `k${`${index}`.padStart(4, '0')}`;
}

/** A single operation may exceed the limit: it cannot be split. */
function fits(part: readonly Operation[]): boolean {
  // The key counts twice, because it also appears in a comparison.
  const sizes = part.map(
    (one) => 2 * nameOf(0).length + (one.type === 'set' ? one.value.length : 0),
  );
  const bytes = sizes.reduce((sum, one) => sum + one, 0);
  return part.length <= 128 && (part.length === 1 || bytes <= 2 * 1024 * 1024);
}
