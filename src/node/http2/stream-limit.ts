import type { FrameWriter } from './frame-writer.ts';
import { setting } from './protocol.ts';

const limits = {
  /** What a connection begins with. Its client queues further requests, which cost the server nothing there. */
  initialStreamsMax: 256,
} as const;

export const { initialStreamsMax } = limits;

/**
 * How many streams the peer may have open (RFC 9113 §5.1.2). A higher limit counts at once, and a
 * lower one when the peer has acknowledged it, so that a correct peer is never refused a stream.
 */
export class StreamLimit {
  readonly #writer: FrameWriter;
  #wanted: number = initialStreamsMax;
  #announced: number = initialStreamsMax;
  #acknowledged: number = initialStreamsMax;
  /** A limit is announced when no SETTINGS are under way. The first is that of the server's preface. */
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

  /** Other settings pass here too, because an acknowledgement does not say what it is for. */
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
