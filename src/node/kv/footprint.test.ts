import fc from 'fast-check';
import { expect, it } from 'vitest';
import { arbitraryTimedBatches } from '../../../test/support/kv/arbitrary-timed-batches.ts';
import { raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { Store } from './store.ts';

it('is the same on a node that starts from a snapshot, whatever was applied', () => {
  fc.assert(
    fc.property(arbitraryTimedBatches, (batches) => {
      const store = raiseVersion(new Store());
      for (const { timeMs, commands } of batches) {
        store.apply({ index: store.appliedIndex + 1, data: encodeBatch(timeMs, commands) });
      }
      expect(restartOf(store).footprint).toEqual(store.footprint);
    }),
  );
});
