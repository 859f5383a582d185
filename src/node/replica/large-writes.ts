import { type Pacer, pacing } from '../pacer/pacer.ts';
import type { LogRoom } from '../raft/compaction.ts';

const limits = {
  /** From the start of a large write to the end of its pause, even if its entry is never applied. */
  heldMsMax: 120,
} as const;

/** A write takes commands above `smallBytesMax` until it has `largeBytesMax` of them. */
export interface Allowance {
  readonly smallBytesMax: number;
  readonly largeBytesMax: number;
}

/** The last room of the log is for what keeps leases and locks alive. Nobody fills it quickly with such commands. */
const ofReserve: Allowance = { smallBytesMax: 512, largeBytesMax: 0 };

function isLarge({ bytes }: { readonly bytes: number }): boolean {
  return bytes > pacing.smallBytesMax;
}

/**
 * Paces large commands as bulk work, whose slice lasts from the proposal of an entry until it is applied. Megabytes
 * that follow each other closely keep all nodes busy, and a small command would wait for each of them at every step.
 */
export class LargeWrites {
  readonly #pacer: Pacer;
  #heldUntil = Number.NEGATIVE_INFINITY;
  /** The entry that holds back the others. */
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

  /** Returns the length of the pause that follows this entry, if one does. */
  applied(index: number, endedAt: number): number | undefined {
    if (this.#underWay?.index !== index) return undefined;
    // Even a single caller needs the whole pause: a large value cannot be cut into slices.
    const priority = this.#pacer.areOthersActive ? 'background' : 'call';
    const pauseMs = this.#pacer.pauseMs(priority, endedAt - this.#underWay.since);
    this.#heldUntil = Math.min(this.#heldUntil, endedAt + pauseMs);
    this.#underWay = undefined;
    return Math.max(this.#heldUntil - endedAt, 0);
  }
}
