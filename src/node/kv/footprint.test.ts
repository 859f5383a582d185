import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { arbitraryTimedBatches } from '../../../test/support/kv/arbitrary-timed-batches.ts';
import { raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { countItem, emptyBackupSize } from '../../shared/keys/backup-size.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { estimateMinFootprint, itemFootprint, withLeases } from './footprint.ts';
import { Store } from './store.ts';

it('is the same on a node that starts from a snapshot, whatever was applied', async () => {
  await fc.assert(
    fc.property(arbitraryTimedBatches, (batches) => {
      const store = raiseVersion(new Store());
      for (const { timeMs, commands } of batches) {
        store.apply({ index: store.appliedIndex + 1, data: encodeBatch(timeMs, commands) });
      }
      expect(restartOf(store).footprint).toEqual(store.footprint);
    }),
  );
});

const shape = { keyBytes: 23, valueBytes: 100, stampBytes: 10, expiresAtMs: 0, leaseId: 0 };

// Members that disagree on these numbers would drop different versions at the ceiling.
it.each([
  [{}, [244, 33]],
  [{ expiresAtMs: 1, leaseId: 1 }, [362, 104]],
  [{ valueBytes: 2000 }, [2876, 233]],
  [{ valueBytes: 4096 }, [4876, 233]],
])('changes only with a cluster version: %o', (change, expected) => {
  const item = itemFootprint({ ...shape, ...change });
  expect([item.bytes, item.heapBytes]).toEqual(expected);
  expect(withLeases(item, 2, 1).bytes - item.bytes).toBe(1300);
});

it('is at least what the announced size of a backup implies, and not much more', async () => {
  const items = fc.array(fc.tuple(fc.integer({ min: 1, max: 100 }), fc.nat(5000), fc.nat(1)));
  await fc.assert(
    fc.property(items, (all) => {
      const size = emptyBackupSize();
      let bytes = 0;
      for (const [keyBytes, valueBytes, expiresAtMs] of all) {
        countItem(size, keyBytes + valueBytes, shape.stampBytes, expiresAtMs > 0);
        bytes += itemFootprint({ ...shape, keyBytes, valueBytes, expiresAtMs }).bytes;
      }
      expect(estimateMinFootprint(size).bytes).toBeLessThanOrEqual(bytes);
      expect(estimateMinFootprint(size).bytes).toBeGreaterThanOrEqual(0.92 * bytes);
    }),
  );
});
