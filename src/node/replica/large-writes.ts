import { type Pacer, pacing } from '../pacer/pacer.ts';
import type { LogRoom } from '../raft/compaction.ts';

const limits = {
  /** The longest a large write can block others, including the pause after it, even if its entry is never applied. */
  heldMsMax: 120,
} as const;

/** A disk write accepts commands larger than `smallBytesMax` until they total `largeBytesMax`. */
export interface Allowance {
  readonly smallBytesMax: number;
  readonly largeBytesMax: number;
}

/**
 * The last of the log's capacity is reserved for commands that keep leases and locks alive, which are too small to fill
 * it quickly.
 */
const ofReserve: Allowance = { smallBytesMax: 512, largeBytesMax: 0 };

function isLarge({ bytes }: { readonly bytes: number }): boolean {
  return bytes > pacing.smallBytesMax;
}

/**
 * Paces large commands as bulk work, with one slice lasting from an entry's proposal until it is applied. Back-to-back
 * megabyte writes would keep every node busy, and small commands would queue behind them at every stage. A value cannot
 * be split, so any small call triggers the full pause.
 */
export class LargeWrites {
  readonly #pacer: Pacer;
  #heldUntil = Number.NEGATIVE_INFINITY;
  /** The in-flight entry that is blocking other large writes. */
  #underWay: { readonly index: number; readonly since: number } | undefined;

  constructor(pacer: Pacer) {
    this.#pacer = pacer;
  }

  /** With `mustWait`, only small commands are allowed. */
  allowance(room: LogRoom, now: number, mustWait = false): Allowance {
    if (room === 'reserve') return ofReserve;
    return {
      smallBytesMax: pacing.smallBytesMax,
      largeBytesMax: mustWait ? 0 : this.#bytesMax(now),
    };
  }

  #bytesMax(now: number): number {
    if (!this.#pacer.areOthersActive) return Number.POSITIVE_INFINITY;
    return now < this.#heldUntil ? 0 : pacing.bulkBytesMax;
  }

  proposed(index: number, commands: readonly { readonly bytes: number }[], now: number): void {
    const largeBytes = commands.filter(isLarge).reduce((sum, { bytes }) => sum + bytes, 0);
    if (largeBytes < pacing.bulkBytesMax) return;
    this.#underWay = { index, since: now };
    this.#heldUntil = now + limits.heldMsMax;
  }

  /** Returns how long to pause after this entry, or undefined if no pause is needed. */
  applied(index: number, endedAt: number): number | undefined {
    if (this.#underWay?.index !== index) return undefined;
    // Use the full pause even if only one other caller is active, because a large value cannot be split into slices.
    const priority = this.#pacer.areOthersActive ? 'background' : 'call';
    const pauseMs = this.#pacer.pauseMs(priority, endedAt - this.#underWay.since);
    this.#heldUntil = Math.min(this.#heldUntil, endedAt + pauseMs);
    this.#underWay = undefined;
    return Math.max(this.#heldUntil - endedAt, 0);
  }
}
