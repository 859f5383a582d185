import fc from 'fast-check';
import { expect, it } from 'vitest';
import { arbitraryTimedBatches } from '../../../test/support/kv/arbitrary-timed-batches.ts';
import { raiseVersion, restartOf } from '../../../test/support/kv/store-model.ts';
import { measureApart } from '../../../test/support/kv/store-shapes.ts';
import { encodeBatch } from './commands/command-codec.ts';
import { Store } from './store.ts';

/** V8 also drops compiled code between two measurements. */
const noiseBytes = 512 * 1024;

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

it.each(['1 KiB, half deleted', '1 to 3 KiB', 'a lease for each key'])(
  'is a little more than a store takes: %s',
  { timeout: 30_000 },
  async (name) => {
    const { footprint, heapBytes, bufferBytes } = await measureApart(name, 32);
    expect(heapBytes).toBeLessThan(footprint.heapBytes + noiseBytes);
    expect(heapBytes + bufferBytes).toBeLessThan(footprint.bytes);
    expect(heapBytes + bufferBytes).toBeGreaterThan(footprint.bytes / 2);
  },
);
