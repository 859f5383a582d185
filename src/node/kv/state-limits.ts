import type { Footprint } from './footprint.ts';

const mebibyte = 1024 * 1024;

/**
 * Size limits for state other than the keys. The limits are replicated, so only the `setLimits` command changes them.
 */
export interface StateLimits {
  readonly historyBytes: number;
  readonly sessionsBytes: number;
  /** The store size above which retained versions of deleted keys are dropped. Added in cluster version 11. */
  readonly ceiling?: StoreCeiling;
}

/**
 * The memory usage above which the store offsets any growth by dropping retained versions of deleted keys. Deletes add
 * retained versions but are never rejected, so the quota alone cannot bound the store. Reserving that space in advance
 * would let a new rule push a store over its budget and make it read-only.
 */
export interface StoreCeiling extends Footprint {
  /**
   * The `store-bytes-max` quota. While keys and values total less than this, retained versions are not dropped to
   * enforce the memory ceiling.
   */
  readonly storeBytes: number;
}

export const defaultStateLimits: StateLimits = {
  historyBytes: 64 * mebibyte,
  sessionsBytes: 128 * mebibyte,
};

/**
 * Lower bound for `historyBytes` and `sessionsBytes`. Each must be large enough to hold the result of the largest
 * transaction.
 */
export const stateBytesMin = 8 * mebibyte;

export function withoutCeiling({ historyBytes, sessionsBytes }: StateLimits): StateLimits {
  return { historyBytes, sessionsBytes };
}

export function areSameLimits(a: StateLimits, b: StateLimits): boolean {
  return (
    a.historyBytes === b.historyBytes &&
    a.sessionsBytes === b.sessionsBytes &&
    a.ceiling?.bytes === b.ceiling?.bytes &&
    a.ceiling?.heapBytes === b.ceiling?.heapBytes &&
    a.ceiling?.storeBytes === b.ceiling?.storeBytes
  );
}
