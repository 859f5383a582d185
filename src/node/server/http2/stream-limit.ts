import type { FrameWriter } from './frame-writer.ts';
import { setting } from './protocol.ts';

const limits = {
  /** The initial concurrent stream limit. Clients queue any further requests, at no cost to the server. */
  initialStreamsMax: 256,
} as const;

export const { initialStreamsMax } = limits;

/**
 * Tracks the peer's concurrent stream limit (RFC 9113 §5.1.2). An increase applies immediately and a decrease only once
 * acknowledged, so a conforming peer never has a stream rejected.
 */
export class StreamLimit {
  readonly #writer: FrameWriter;
  #wanted: number = initialStreamsMax;
  #announced: number = initialStreamsMax;
  #acknowledged: number = initialStreamsMax;
  /** SETTINGS frames awaiting an ACK, starting with the server preface. A new limit is sent only when this is 0. */
  #unacknowledged = 1;

  constructor(writer: FrameWriter) {
    this.#writer = writer;
  }

  get max(): number {
    return Math.max(this.#wanted, this.#announced, this.#acknowledged);
  }

  change(max: number): void {
    this.#wanted = max;
    this.#announce();
  }

  /**
   * Sends a SETTINGS frame with one setting. Every setting change must go through this method, because ACKs can only be
   * matched to SETTINGS frames by counting.
   */
  send(id: number, value: number): void {
    this.#unacknowledged += 1;
    this.#writer.settings([[id, value]]);
  }

  settingsAcknowledged(): void {
    this.#acknowledged = this.#announced;
    this.#unacknowledged = Math.max(this.#unacknowledged - 1, 0);
    this.#announce();
  }

  #announce(): void {
    if (this.#unacknowledged > 0 || this.#wanted === this.#announced) return;
    this.#announced = this.#wanted;
    this.send(setting.maxConcurrentStreams, this.#wanted);
  }
}
