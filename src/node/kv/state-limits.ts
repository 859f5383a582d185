import type { Footprint } from './footprint.ts';

const mebibyte = 1024 * 1024;

/**
 * How much the state machine remembers beside its keys. These are rules of the state machine, so only the command
 * `setLimits` changes them.
 */
export interface StateLimits {
  readonly historyBytes: number;
  readonly sessionsBytes: number;
  /** From cluster version 11 on. */
  readonly ceiling?: StoreCeiling;
}

/**
 * A footprint above which the store grows only at the expense of the retained versions of deleted keys, because a delete
 * is never rejected (docs/internals/decisions.md, "Retained versions yield to deletes").
 */
export interface StoreCeiling extends Footprint {
  /** What `store-bytes-max` allows: a smaller size of keys and values is never above the ceiling. */
  readonly storeBytes: number;
}

export const defaultStateLimits: StateLimits = {
  historyBytes: 64 * mebibyte,
  sessionsBytes: 128 * mebibyte,
};

/** Either must hold what the largest transaction leaves. */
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
