import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { arbitraryBatches } from '../../../../test/support/kv/arbitrary-commands.ts';
import { applyBatches } from '../../../../test/support/kv/store-model.ts';
import { Store } from '../store.ts';
import { raiseRevisions, unusedRevision } from './raise-revisions.ts';
import { SnapshotReader } from './snapshot-reader.ts';
import { encodeSnapshot } from './snapshot-writer.ts';

const timeMs = 1_800_000_000_000;

describe('the revision of a jump', () => {
  it.each([
    ['a cluster that never jumped', 5000],
    ['a cluster that jumped a minute ago', unusedRevision(0, timeMs - 60_000) + 5000],
    ['a cluster whose clock was years ahead', unusedRevision(0, timeMs + 1e11)],
  ])('exceeds all revisions derived from the same backup of %s', (_, saved) => {
    const writes = 1e6;
    const first = unusedRevision(saved, timeMs);
    expect(first).toBeGreaterThan(saved + writes);
    expect(unusedRevision(saved, timeMs + 60_000)).toBeGreaterThan(first + writes);
  });

  it('is far ahead on a machine whose clock was never set', () => {
    expect(unusedRevision(5000, 0)).toBe(1e12);
    expect(unusedRevision(7e12, 0)).toBe(8e12);
  });

  it('has at most 14 digits after a jump on each day of 25 years', () => {
    let revision = 0;
    for (let day = 0; day < 25 * 365; day += 1) {
      revision = unusedRevision(revision + 1e9, timeMs + day * 86_400_000);
    }
    expect(revision).toBeLessThan(1e14);
  });

  it('is rejected if it would not be a safe integer', () => {
    expect(() => unusedRevision(2 ** 52, timeMs)).toThrow('is too high to allocate new revisions');
  });
});

it('a raised store has the same keys, changed in the same order at unused revisions', async () => {
  await fc.assert(
    fc.property(arbitraryBatches, (batches) => {
      const store = new Store();
      applyBatches(store, batches);
      const raised = raisedOf(store);
      const modRevision = expect.toSatisfy((revision) => revision > store.revision + 1e12);
      expect(itemsOf(raised)).toEqual(
        itemsOf(store).map(([key, item]) => [key, { ...item, modRevision }]),
      );
      expect(raised.history.compactedRevision).toBe(raised.revision);
      expect(raised.state().lastLeaseId).toBeGreaterThan(1e12);
    }),
  );
});

/** Round-trips the state through a snapshot, as a node does at startup. */
function raisedOf(store: Store): Store {
  const reader = new SnapshotReader(store.appliedIndex);
  for (const chunk of encodeSnapshot(raiseRevisions(store.state(), timeMs))) reader.push(chunk);
  return reader.finish();
}

function itemsOf(store: Store) {
  return [...store.view().entries()].sort(([, a], [, b]) => a.modRevision - b.modRevision);
}
