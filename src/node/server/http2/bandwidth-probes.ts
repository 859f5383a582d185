import type { FrameWriter } from './frame-writer.ts';
import { flag } from './protocol.ts';

const limits = {
  /**
   * Bytes to send before acknowledging a bandwidth probe: a quarter of the smallest flow-control window. An earlier ACK
   * is useless, because grpc-go grows its window only after measuring two thirds of a window in one probe.
   */
  sampleBytesMin: 16 * 1024,
} as const;

/** The payload of grpc-go's bandwidth-delay product PING. Its keepalive PINGs use a different payload. */
export const probePayload = Buffer.from([2, 4, 16, 16, 9, 14, 7, 7]);

/**
 * Delays acknowledging grpc-go's bandwidth probes until enough data has been sent to measure. grpc-go probes on every
 * DATA frame unless a probe is outstanding, so immediate ACKs would cost three packets per small response. This departs
 * from RFC 9113 §6.7, but nearly halves the time to deliver a change to many watchers. After an idle period, the
 * client's window may take a few more round trips to grow.
 */
export class BandwidthProbes {
  readonly #writer: FrameWriter;
  #isPending = false;
  /** Total data bytes sent when the last probe was acknowledged. */
  #bytesAtLastAck = 0;

  constructor(writer: FrameWriter) {
    this.#writer = writer;
  }

  received(): void {
    this.acknowledge();
    this.#isPending = true;
    this.acknowledgeIfDue();
  }

  acknowledgeIfDue(): void {
    if (this.#writer.dataBytes - this.#bytesAtLastAck >= limits.sampleBytesMin) this.acknowledge();
  }

  acknowledge(): void {
    if (!this.#isPending) return;
    this.#isPending = false;
    this.#bytesAtLastAck = this.#writer.dataBytes;
    this.#writer.ping(flag.ack, probePayload);
  }
}
