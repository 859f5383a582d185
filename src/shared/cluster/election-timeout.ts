/**
 * The setting `election-timeout`, in milliseconds. The least is also the default, and the value of the releases that
 * have no such setting: garbage collection and large scans can block the event loop for some hundred milliseconds.
 */
export const electionTimeouts = { defaultMs: 1000, msMax: 10_000 } as const;

/** Stretches a time that suits the default election timeout by as much as this one is longer. 0 means the default. */
export function scaled(ms: number, { electionTimeoutMs }: { electionTimeoutMs: number }): number {
  return ms * Math.max(electionTimeoutMs / electionTimeouts.defaultMs, 1);
}
