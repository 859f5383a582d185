import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import type { Command } from '../kv/commands/command.ts';
import { isOneKey } from '../kv/key-range.ts';
import type { Store } from '../kv/store.ts';
import { usedRanges } from '../kv/used-ranges.ts';
import { pacing } from '../runtime/pacer/pacer.ts';

const limits = {
  /**
   * Maximum keys deleted per expiry command. The batch size starts at `pacing.bulkKeysMax`, and doubles up to this
   * limit while clients create keys more than half as fast as expiry deletes them.
   */
  keysMax: 1000,
  /**
   * Maximum total number of expired keys in the key ranges used by the commands of one log write. Applying a range
   * operation first deletes the expired keys in its range, which blocks the event loop. Commands that would exceed this
   * limit wait until background expiry has deleted those keys.
   */
  inRangesMax: 1000,
  /**
   * While leases exist, the leader writes the elapsed time to the log at this interval. Time that has not been logged
   * is lost in a leader change, which extends every lease by that amount.
   */
  checkpointMs: 2000,
} as const;

interface LeaderTime {
  readonly term: number;
  /** The timestamp that the next batch of commands will carry. */
  readonly timeMs: number;
  readonly elapsedMs: number;
}

/** Decides when the leader proposes to delete expired keys and leases, one command at a time. */
export class Expiry {
  /**
   * The term in which the in-flight expiry command was proposed. A command from an earlier term does not block a new
   * one: if its entry was truncated, its outcome may stay unknown until the log reaches that index again.
   */
  #proposedIn: number | undefined;
  /**
   * The previous expiry command's key limit, and the store's key count before it ran. Used to size the next command,
   * and cleared when nothing is left to expire.
   */
  #last: { readonly keysMax: number; readonly keys: number } | undefined;

  /**
   * Returns the command to propose if anything has expired by the next batch's timestamp. Call `onSettled` once it is
   * applied or lost. The state machine uses the batch timestamp, so a leader that starts with a wrong clock
   * deletes keys early or late, but identically on all nodes.
   */
  nextCommand(store: Store, { term, timeMs, elapsedMs }: LeaderTime): Command | undefined {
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

  onSettled(term: number): void {
    if (this.#proposedIn === term) this.#proposedIn = undefined;
  }

  #nextSize(keys: number): number {
    const last = this.#last;
    if (last === undefined) return pacing.bulkKeysMax;
    const isCatchingUp = keys <= last.keys - last.keysMax / 2;
    return isCatchingUp
      ? Math.max(Math.floor(last.keysMax / 2), pacing.bulkKeysMax)
      : Math.min(2 * last.keysMax, limits.keysMax);
  }
}

/**
 * Returns a predicate for whether a command must wait until `Expiry` has deleted the expired keys in its ranges, or
 * undefined if no command must wait. Call the predicate on the commands of one disk write, in order.
 *
 * `isCurrent` is false if the store has yet to apply entries from earlier leaders or an in-flight restore, either of
 * which may add any number of expired keys. Commands never wait for expired leases, because a lease stays valid for
 * both reads and writes until its expiry is logged.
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
 * Tracks elapsed time that the leader has not yet written to the log. No two leaders count the same interval, so the
 * total in the log never exceeds real elapsed time, and no lease expires early.
 */
export class ElapsedTime {
  #term = 0;
  #since = 0;

  /**
   * Returns the elapsed time not yet written to the log, in whole milliseconds. `now` is monotonic, and this node must
   * be the leader of `term`.
   */
  at(now: number, term: number): number {
    if (term !== this.#term) {
      this.#term = term;
      this.#since = now;
    }
    return Math.max(0, Math.floor(now - this.#since));
  }

  onLogged(elapsedMs: number): void {
    this.#since += elapsedMs;
  }
}

interface Times {
  /** The state machine's clock, in Unix milliseconds. */
  readonly storeMs: number;
  /** Unix milliseconds. */
  readonly wallMs: number;
  /** Monotonic milliseconds. */
  readonly now: number;
}

/**
 * Provides timestamps for the leader's batches, in Unix milliseconds. If the leader's wall clock is behind the state
 * machine's clock, which never decreases, time advances from the state machine's clock instead. Otherwise nothing would
 * expire until the wall clock caught up with an earlier leader's.
 */
export class BatchClock {
  #origin: Pick<Times, 'storeMs' | 'now'> | undefined;

  timeMs({ storeMs, wallMs, now }: Times): number {
    const timeMs = Math.max(wallMs, this.#timeSinceOrigin(now));
    if (timeMs >= storeMs) return timeMs;
    this.#origin = { storeMs, now };
    return storeMs;
  }

  /** On a follower, rebases the clock on each new batch so that it cannot drift from the leader's. */
  follow(times: Pick<Times, 'storeMs' | 'now'>): void {
    if (times.storeMs !== this.#origin?.storeMs) this.#origin = times;
  }

  #timeSinceOrigin(now: number): number {
    const origin = this.#origin;
    return origin === undefined ? 0 : Math.floor(origin.storeMs + now - origin.now);
  }
}
