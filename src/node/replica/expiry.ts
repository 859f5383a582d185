import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import type { Command } from '../kv/commands/command.ts';
import { isOneKey } from '../kv/key-range.ts';
import type { Store } from '../kv/store.ts';
import { usedRanges } from '../kv/used-ranges.ts';
import { pacing } from '../pacer/pacer.ts';

const limits = {
  /**
   * A command deletes as many keys as other bulk work writes. While writers replace half of what expires, each deletes
   * twice as many as the last, up to this.
   */
  keysMax: 1000,
  /** The overdue keys that the ranges of one disk write may have, all of which are deleted in one step. */
  inRangesMax: 1000,
  /** While there are leases, the log learns of elapsed time this often. A change of leader adds the rest to them. */
  checkpointMs: 2000,
} as const;

interface Leading {
  readonly term: number;
  /** The time of the next batch, and what has elapsed since the last. */
  readonly timeMs: number;
  readonly elapsedMs: number;
}

/** Decides when the leader proposes to delete expired keys and leases, one command at a time. */
export class Expiry {
  /** The term of the command under way. One of an earlier term may stay open until the log is as long again. */
  #proposedIn: number | undefined;
  /** The size of the last command, and the keys of the store before it; undefined when nothing was due since. */
  #last: { readonly keysMax: number; readonly keys: number } | undefined;

  /**
   * The command to propose if something has expired at the time of the next batch. The caller calls `settled` when
   * the command is applied or lost. The state machine judges by the time in the batch, so a wrong clock deletes keys
   * too early or too late, but on all nodes alike.
   */
  due(store: Store, { term, timeMs, elapsedMs }: Leading): Command | undefined {
    const { nextExpiryMs, firstLeaseLeftMs: leftMs } = store;
    const isDue =
      (nextExpiryMs !== undefined && timeMs >= nextExpiryMs) ||
      (leftMs !== undefined && elapsedMs >= Math.min(leftMs, limits.checkpointMs));
    if (!isDue) this.#last = undefined;
    if (this.#proposedIn === term || !isDue) return undefined;
    const keysMax = this.#nextSize(store.keys);
    this.#last = { keysMax, keys: store.keys };
    this.#proposedIn = term;
    return { type: 'expire', keysMax };
  }

  settled(term: number): void {
    if (this.#proposedIn === term) this.#proposedIn = undefined;
  }

  #nextSize(keys: number): number {
    const last = this.#last;
    if (last === undefined) return pacing.bulkKeysMax;
    const gainsGround = keys <= last.keys - last.keysMax / 2;
    return gainsGround
      ? Math.max(Math.floor(last.keysMax / 2), pacing.bulkKeysMax)
      : Math.min(2 * last.keysMax, limits.keysMax);
  }
}

/**
 * Returns a test for the commands of one disk write, in their order: whether a command must wait until `Expiry` has
 * deleted the overdue keys of its ranges. Undefined if none must. A store that is not `isCurrent` lacks entries of
 * earlier leaders, or a restore in flight, and these may bring any number of such keys.
 */
export function waitsForExpiry(
  store: Store,
  timeMs: number,
  isCurrent: boolean,
): ((command: Command) => boolean) | undefined {
  const isNoneDue = (store.nextExpiryMs ?? Number.POSITIVE_INFINITY) > timeMs;
  if (isCurrent && (isNoneDue || store.clusterVersion < clusterVersions.exactWrites))
    return undefined;
  let keysLeft: number = limits.inRangesMax;
  return (command) =>
    command.type !== 'set' &&
    usedRanges(command, store).some((range) => {
      if (isOneKey(range)) return false;
      if (!isCurrent) return true;
      const count = store.countOverdue(range, timeMs, keysLeft + 1);
      const isOver = count > keysLeft;
      keysLeft = Math.max(keysLeft - count, 0);
      return isOver;
    });
}

/**
 * The time that a leader has not yet written to the log. No two leaders count the same time, so the sum in the log is
 * never more than has really elapsed, and no lease ends early.
 */
export class ElapsedTime {
  #term = 0;
  #since = 0;

  /** Whole milliseconds. `now` is monotonic, and this node leads in `term`. */
  at(now: number, term: number): number {
    if (term !== this.#term) {
      this.#term = term;
      this.#since = now;
    }
    return Math.max(0, Math.floor(now - this.#since));
  }

  logged(elapsedMs: number): void {
    this.#since += elapsedMs;
  }
}

interface Times {
  /** The clock of the state machine, Unix milliseconds. */
  readonly storeMs: number;
  /** Unix milliseconds. */
  readonly wallMs: number;
  /** Monotonic milliseconds. */
  readonly now: number;
}

/**
 * The time of the batches that a leader proposes, Unix milliseconds. When the wall clock of the leader is slower than the
 * clock of the state machine, which never goes back, time goes on from the latter. Otherwise nothing would expire
 * until the wall clock has caught up with that of an earlier leader.
 */
export class BatchClock {
  #origin: Pick<Times, 'storeMs' | 'now'> | undefined;

  timeMs({ storeMs, wallMs, now }: Times): number {
    const timeMs = Math.max(wallMs, this.#timeSinceOrigin(now));
    if (timeMs >= storeMs) return timeMs;
    this.#origin = { storeMs, now };
    return storeMs;
  }

  /** On a follower time goes on from each new batch, so that its clock cannot drift away from that of the leader. */
  follow(times: Pick<Times, 'storeMs' | 'now'>): void {
    if (times.storeMs !== this.#origin?.storeMs) this.#origin = times;
  }

  #timeSinceOrigin(now: number): number {
    const origin = this.#origin;
    return origin === undefined ? 0 : Math.floor(origin.storeMs + now - origin.now);
  }
}
