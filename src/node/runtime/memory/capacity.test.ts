import { expect, it } from 'vitest';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { formatChangesetId } from '../../../shared/keys/changeset.ts';
import { type Footprint, itemFootprint } from '../../kv/footprint.ts';
import { encodeStamp } from '../../kv/stamp.ts';
import { computeBudget, computeStateLimits, computeStoreBudget } from './budget.ts';

const MiB = 1024 * 1024;
const keyBytes = 23;

/** The footprint of a key written by `mokv import` into a new cluster. A plain Set has no changeset and uses less. */
function footprintOfKey(valueBytes: number): Footprint {
  const stampBytes = encodeStamp(0, {
    user: byteStringOfText('anonymous'),
    changeset: byteStringOfText(formatChangesetId(0, 'x7Qa')),
  }).length;
  return itemFootprint({ keyBytes, valueBytes, stampBytes, expiresAtMs: 0, leaseId: 0 });
}

it.each([
  [512, 440_000, 0.17],
  [1024, 1_500_000, 0.29],
  [2048, 3_500_000, 0.35],
  [8192, 16_000_000, 0.4],
])('%i MiB hold %i small keys, or values of 4 KiB in %d of the memory', (size, keys, share) => {
  // V8's default heap limit is at least half of the memory, up to 4 GiB.
  const memory = { bytes: size * MiB, heapBytes: Math.min(size / 2, 4096) * MiB };
  const budget = computeStoreBudget(computeBudget(memory), computeStateLimits(memory));
  const capacityFor = ({ bytes, heapBytes }: Footprint): number =>
    Math.min(budget.bytes / bytes, budget.heapBytes / heapBytes);
  expect(capacityFor(footprintOfKey(100))).toBeGreaterThan(keys);
  expect(capacityFor(footprintOfKey(4096)) * 4096).toBeGreaterThan(share * memory.bytes);
});
