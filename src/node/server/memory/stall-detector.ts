import { ChurningMap } from '../../../shared/churning-map.ts';

const limits = {
  pollMs: 500,
  /** A connection counts as stalled if none of its transfers advances by `progressBytes` within this time. */
  stalledMs: 5000,
  progressBytes: 4 * 1024,
} as const;

/** Data being sent to or received from a client, at a rate the client controls. */
export interface Transfer {
  readonly movedBytes: number;
  /** Cancels the call and discards its data. */
  giveUp(): void;
}

/** A memory reservation for data that is being sent to or received from a client. */
interface Holder {
  /** Identifies the connection. Transfers on the same connection may block each other. */
  readonly share: object;
}

/** The progress of a monitored transfer. Times use the detector's clock, which advances only on each poll. */
interface WatchedTransfer {
  readonly transfer: Transfer;
  /** Bytes transferred as of the last poll. */
  movedBytes: number;
  /**
   * The transfer's byte count when it last counted as making progress, which requires advancing by
   * `limits.progressBytes`.
   */
  progressBytes: number;
  movedAtMs: number;
  connectionProgressAtMs: number;
}

/**
 * Detects stalled transfers. Time is measured in polls, so a pause in this process does not make clients appear
 * stalled.
 */
export class StallDetector<Held extends Holder> {
  readonly #onPoll: (stalled: readonly Held[]) => void;
  readonly #watched = new ChurningMap<Held, WatchedTransfer>();
  #timer: NodeJS.Timeout | undefined;
  #nowMs = 0;

  constructor(onPoll: (stalled: readonly Held[]) => void) {
    this.#onPoll = onPoll;
  }

  watch(held: Held, transfer: Transfer): void {
    if (this.#watched.get(held) !== undefined) return;
    const { movedBytes } = transfer;
    const nowMs = this.#nowMs;
    this.#watched.set(held, {
      transfer,
      movedBytes,
      progressBytes: movedBytes,
      movedAtMs: nowMs,
      connectionProgressAtMs: nowMs,
    });
    this.#timer ??= setTimeout(() => this.#poll(), limits.pollMs).unref();
  }

  /** Stops monitoring `held` and returns its transfer, if any. */
  unwatch(held: Held): Transfer | undefined {
    const transfer = this.#watched.get(held)?.transfer;
    if (transfer !== undefined) this.#watched.delete(held);
    return transfer;
  }

  /** Time since this transfer last sent or received data, regardless of other transfers on its connection. */
  idleMs(held: Held): number {
    return this.#nowMs - (this.#watched.get(held)?.movedAtMs ?? this.#nowMs);
  }

  #poll(): void {
    this.#nowMs += limits.pollMs;
    const nowMs = this.#nowMs;
    const all = [...this.#watched];
    const progressing = new Set<object>();
    for (const [{ share }, watched] of all) {
      const { movedBytes } = watched.transfer;
      if (movedBytes > watched.movedBytes) watched.movedAtMs = nowMs;
      watched.movedBytes = movedBytes;
      if (movedBytes - watched.progressBytes < limits.progressBytes) continue;
      watched.progressBytes = movedBytes;
      progressing.add(share);
    }
    const stalled: Held[] = [];
    for (const [held, watched] of all) {
      if (progressing.has(held.share)) watched.connectionProgressAtMs = nowMs;
      else if (nowMs - watched.connectionProgressAtMs >= limits.stalledMs) stalled.push(held);
    }
    this.#onPoll(stalled);
    this.#timer = this.#watched.size > 0 ? this.#timer?.refresh() : undefined;
  }
}
