import type { Store } from '../../../src/node/kv/store.ts';
import type { RunningProcess } from '../world.ts';
import { check } from './violation.ts';

const limits = {
  /** The leader follows the wall clock within 100 ms in either direction, and slews by 0.05%. */
  errorMsMax: 202,
  rateMax: 1.0005,
} as const;

interface Sample {
  readonly term: number;
  readonly now: number;
  readonly timeMs: number;
  readonly revision: number;
  readonly nextExpiryMs: number;
}

/** I5: under one leader, the time left until a key expires passes no faster than the leader's monotonic clock. */
export class ExpiryClock {
  readonly #samples = new WeakMap<RunningProcess, Sample>();

  sample(process: RunningProcess): void {
    const { replica, machine } = process;
    const last = this.#samples.get(process);
    this.#samples.delete(process);
    if (!replica.isCaughtUpLeader || !replica.hasStore) return;
    const { term, timeMs, store } = replica;
    const { nextExpiryMs, revision } = store;
    const now = machine.clock.now();
    if (nextExpiryMs !== undefined)
      this.#samples.set(process, { term, now, timeMs, revision, nextExpiryMs });
    if (last?.term !== term) return;
    // If a client removed the deadline in the meantime, the leader was free to follow a step.
    if (nextExpiryMs !== last.nextExpiryMs && !hasExpired(store, last)) return;
    const passedMs = Math.min(timeMs, last.nextExpiryMs) - last.timeMs;
    const earlyMs = passedMs - (now - last.now) * limits.rateMax;
    check(
      earlyMs <= limits.errorMsMax,
      'I5',
      () => `${machine.id} shortened a TTL by ${Math.round(earlyMs)} ms in term ${term}`,
    );
  }
}

function hasExpired({ history }: Store, { revision, nextExpiryMs }: Sample): boolean {
  if (revision < history.compactedRevision) return false;
  return [...history.since(revision + 1)].some(({ events }) =>
    [...events].some(({ expired, previous }) => expired && previous?.expiresAtMs === nextExpiryMs),
  );
}
