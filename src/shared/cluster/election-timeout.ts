/**
 * Bounds for `election-timeout`. The default is also the minimum: GC and large scans can block the event loop for
 * hundreds of milliseconds, so a shorter timeout would cause spurious elections.
 */
export const electionTimeouts = { defaultMs: 1000, msMax: 10_000 } as const;

/** Scales a duration by the ratio of the election timeout to its default. A timeout of 0 means the default. */
export function scaleTimeout(
  ms: number,
  { electionTimeoutMs }: { electionTimeoutMs: number },
): number {
  return ms * Math.max(electionTimeoutMs / electionTimeouts.defaultMs, 1);
}
