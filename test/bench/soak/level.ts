import { median } from '../measure/results.ts';

const limits = {
  residentBytesMax: 300e6,
  /** Maximum growth of the median from the middle third of the run to the last. Allows for V8's long GC cycles. */
  growthMax: 0.15,
} as const;

/** Describes the problem with a node's memory trend, or returns undefined if it leveled off below the limit. */
export function problemOf(residentBytes: readonly number[]): string | undefined {
  const third = Math.floor(residentBytes.length / 3);
  const before = median(residentBytes.slice(third, -third));
  const last = median(residentBytes.slice(-third));
  if (Math.max(...residentBytes) > limits.residentBytesMax) {
    return `above ${limits.residentBytesMax / 1e6} MB`;
  }
  const growth = last / before - 1;
  if (growth <= limits.growthMax) return undefined;
  return `still growing: ${(growth * 100).toFixed(0)} % in the last third`;
}
