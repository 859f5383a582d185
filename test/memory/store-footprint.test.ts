import { expect, it } from 'vitest';
import { measureInSubprocess } from '../support/kv/store-shapes.ts';

/** Tolerance for V8 discarding compiled code between measurements. */
const noiseBytes = 512 * 1024;

it.each(['1 KiB, half deleted', '1 to 3 KiB', 'a lease for each key'])(
  'the estimated footprint of a store exceeds its measured memory: %s',
  async (name) => {
    const { footprint, heapBytes, bufferBytes } = await measureInSubprocess(name, 32);
    expect(heapBytes).toBeLessThan(footprint.heapBytes + noiseBytes);
    expect(heapBytes + bufferBytes).toBeLessThan(footprint.bytes);
    expect(heapBytes + bufferBytes).toBeGreaterThan(footprint.bytes / 2);
  },
);
