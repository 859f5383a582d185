import type { FrameWriter } from './frame-writer.ts';
import { flag } from './protocol.ts';

const limits = {
  /** A quarter of the smallest window. grpc-go widens a window only for a sample of two thirds of it. */
  sampleBytesMin: 16 * 1024,
} as const;

/** The payload of the PING with which grpc-go measures the bandwidth-delay product. Its keep-alives have another. */
export const probePayload = Buffer.from([2, 4, 16, 16, 9, 14, 7, 7]);

/**
 * grpc-go sends a probe for each DATA frame unless one is open, which makes three packets of every small response. So a
 * probe is answered when there is something to measure.
 */
export class BandwidthProbes {
  readonly #writer: FrameWriter;
  #isOpen = false;
  /** The data that had been sent at the last answer. */
  #answeredBytes = 0;

  constructor(writer: FrameWriter) {
    this.#writer = writer;
  }

  received(): void {
    this.answer();
    this.#isOpen = true;
    this.answerIfDue();
  }

  answerIfDue(): void {
    if (this.#writer.dataBytes - this.#answeredBytes >= limits.sampleBytesMin) this.answer();
  }

  answer(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#answeredBytes = this.#writer.dataBytes;
    this.#writer.ping(flag.ack, probePayload);
  }
}
