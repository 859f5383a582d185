import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { arbitraryBatches } from '../../../../test/support/kv/arbitrary-commands.ts';
import { applyBatches } from '../../../../test/support/kv/store-model.ts';
import { byteStringOfText } from '../../../shared/byte-string.ts';
import { Store } from '../store.ts';
import { emptyState } from '../store-state.ts';
import { raiseRevisions } from './raise-revisions.ts';
import { SnapshotReader } from './snapshot-reader.ts';
import { encodeSnapshot } from './snapshot-writer.ts';

describe('raised revisions', () => {
  it('are all behind those that others may have used, in the same order, with the same values', () => {
    fc.assert(
      fc.property(arbitraryBatches, (batches) => {
        const store = new Store();
        applyBatches(store, batches);
        const raised = raisedOf(store);
        const by = raised.revision - store.revision;
        expect(itemsOf(raised)).toEqual(
          itemsOf(store).map(([key, item]) => {
            const { createRevision, modRevision } = item;
            return [
              key,
              { ...item, createRevision: createRevision + by, modRevision: modRevision + by },
            ];
          }),
        );
        for (const [, { createRevision }] of itemsOf(raised)) {
          expect(createRevision).toBeGreaterThan(store.revision + 1e12);
        }
        expect(raised.history.compactedRevision).toBe(raised.revision);
      }),
    );
  });

  it('do not double when a store is recovered again and again', () => {
    let store = new Store();
    applyBatches(store, [[{ type: 'set', key: byteStringOfText('a'), value: Buffer.from('1') }]]);
    for (let time = 0; time < 1000; time += 1) store = raisedOf(store);
    expect(store.revision).toBeLessThan(1001e12);
  });

  it('are refused where they would be no safe numbers', () => {
    const store = new Store({ ...emptyState(), revision: 2 ** 52 });
    expect(() => raiseRevisions(store.state())).toThrow('leaves no room for new ones');
  });
});

/** Passes the state through a snapshot, as a node that starts does. */
function raisedOf(store: Store): Store {
  const reader = new SnapshotReader(store.appliedIndex);
  for (const chunk of encodeSnapshot(raiseRevisions(store.state()))) reader.push(chunk);
  return reader.finish();
}

function itemsOf(store: Store) {
  return [...store.view().entries()];
}
