import type { LogCapacity } from '../raft/compaction.ts';
import { type Pacer, pacing } from '../runtime/pacer/pacer.ts';

const limits = {
  /**
   * Maximum time that one large write can delay the next, including the pause between them. Applies even if the first
   * write's entry is never applied.
   */
  heldMsMax: 120,
} as const;

/**
 * Limits the large commands in one disk write. A command is large if it exceeds `smallBytesMax`, and large commands are
 * added until their total size reaches `largeBytesMax`.
 */
export interface Allowance {
  readonly smallBytesMax: number;
  readonly largeBytesMax: number;
}

/**
 * The command size limits that apply when the in-memory Raft log is nearly full. The remaining space is reserved for
 * tiny commands, such as lease and lock renewals, which cannot fill it quickly.
 */
const reserveAllowance: Allowance = { smallBytesMax: 512, largeBytesMax: 0 };

function isLarge({ bytes }: { readonly bytes: number }): boolean {
  return bytes > pacing.smallBytesMax;
}

/**
 * Throttles large writes while the node is also serving small requests. Back-to-back megabyte writes would keep every
 * node busy, and small requests would queue behind them. Each large entry therefore blocks the next until it has been
 * applied, followed by a pause proportional to the time it took.
 */
export class LargeWrites {
  readonly #pacer: Pacer;
  #heldUntil = Number.NEGATIVE_INFINITY;
  /** The in-flight entry that is blocking other large writes. */
  #inFlight: { readonly index: number; readonly since: number } | undefined;

  constructor(pacer: Pacer) {
    this.#pacer = pacer;
  }

  /** Returns the size limits for the next disk write. If `mustWait` is set, only small commands are allowed. */
  allowance(available: LogCapacity, now: number, mustWait = false): Allowance {
    if (available === 'reserve') return reserveAllowance;
    return {
      smallBytesMax: pacing.smallBytesMax,
      largeBytesMax: mustWait ? 0 : this.#bytesMax(now),
    };
  }

  #bytesMax(now: number): number {
    if (!this.#pacer.hasForegroundTraffic) return Number.POSITIVE_INFINITY;
    return now < this.#heldUntil ? 0 : pacing.bulkBytesMax;
  }

  onProposed(index: number, commands: readonly { readonly bytes: number }[], now: number): void {
    const largeBytes = commands.filter(isLarge).reduce((sum, { bytes }) => sum + bytes, 0);
    if (largeBytes < pacing.bulkBytesMax) return;
    this.#inFlight = { index, since: now };
    this.#heldUntil = now + limits.heldMsMax;
  }

  /**
   * Called when an entry is applied. Returns the delay in milliseconds before the next large write may start, or
   * undefined if this entry was not blocking large writes.
   */
  onApplied(index: number, endedAt: number): number | undefined {
    if (this.#inFlight?.index !== index) return undefined;
    // A large write cannot be interrupted, so small requests can run only in the pause that follows it. If any arrived
    // recently, use `background` priority, for which the pacer returns its full pause even under light traffic.
    // Otherwise use `call` priority, which has no pause.
    const priority = this.#pacer.hasForegroundTraffic ? 'background' : 'call';
    const pauseMs = this.#pacer.pauseMs(priority, endedAt - this.#inFlight.since);
    this.#heldUntil = Math.min(this.#heldUntil, endedAt + pauseMs);
    this.#inFlight = undefined;
    return Math.max(this.#heldUntil - endedAt, 0);
  }
}
