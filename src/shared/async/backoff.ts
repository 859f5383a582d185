import type { Random } from '../random.ts';

export interface Backoff {
  readonly initialMs: number;
  readonly maxMs: number;
}

/** Exponential backoff: the initial delay, doubled for each earlier retry, up to the maximum. */
export function backoffMs({ initialMs, maxMs }: Backoff, retries: number): number {
  return Math.min(initialMs * 2 ** retries, maxMs);
}

/** Returns 50-100% of the delay, so that callers that failed together don't retry together. */
export function withJitter(delayMs: number, random: Random): number {
  return delayMs * (0.5 + random() / 2);
}
