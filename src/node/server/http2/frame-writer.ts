import { noDynamicTable } from './hpack-encoder.ts';
import { type ErrorCode, flag, frameHeaderBytes, frameType, payloadBytesMax } from './protocol.ts';

const limits = {
  /**
   * Small frames are copied into a shared buffer (a slab). A new slab is this many times the size of the current write,
   * so low-traffic connections get small slabs.
   */
  writesPerSlab: 8,
  slabBytesMin: 1024,
  slabBytesMax: 16 * 1024,
  /** Payloads of at least this size are written without copying. */
  zeroCopyBytesMin: 4 * 1024,
} as const;

const emptyBuffer = Buffer.alloc(0);

/** Coalesces outgoing frames into as few buffers as possible. */
export class FrameWriter {
  /** Total payload bytes in all DATA frames written so far. */
  dataBytes = 0;
  readonly #announce: () => void;
  #isAnnounced = false;
  #hasSentHeaders = false;
  #pieces: Buffer[] = [];
  #pieceBytes = 0;
  #slab = emptyBuffer;
  /** The byte range of the shared output buffer (the slab) that has been filled but not yet queued in `#pieces`. */
  #start = 0;
  #end = 0;

  /**
   * @param announce signals that output is ready to send. Called when the first frame is buffered, and then not again
   * until after `rearm`.
   */
  constructor(announce: () => void) {
    this.#announce = announce;
  }

  rearm(): void {
    this.#isAnnounced = false;
  }

  get sizeBytes(): number {
    return this.#pieceBytes + this.#end - this.#start;
  }

  /** Removes and returns all buffered frames. */
  take(): readonly Buffer[] {
    this.#cut();
    const pieces = this.#pieces;
    this.#pieces = [];
    this.#pieceBytes = 0;
    return pieces;
  }

  /**
   * Reuses the shared output buffer (the slab) from its start. Call only after the buffers from `take` have been
   * written to the socket.
   */
  reuse(): void {
    if (this.sizeBytes > 0) return;
    this.#start = 0;
    this.#end = 0;
  }

  data(streamId: number, payload: Uint8Array): void {
    this.dataBytes += payload.length;
    this.#frame(frameType.data, 0, streamId, payload);
  }

  /** Ends a stream that has no trailers. */
  endOfData(streamId: number): void {
    this.#frame(frameType.data, flag.endStream, streamId, emptyBuffer);
  }

  /**
   * Sends a header block, with CONTINUATION frames if it does not fit into one frame (RFC 9113
   * §6.10).
   */
  headers(streamId: number, flags: number, fields: Uint8Array): void {
    const block = this.#hasSentHeaders ? fields : Buffer.concat([noDynamicTable, fields]);
    this.#hasSentHeaders = true;
    if (block.length <= payloadBytesMax) {
      this.#frame(frameType.headers, flags | flag.endHeaders, streamId, block);
      return;
    }
    this.#frame(frameType.headers, flags, streamId, block.subarray(0, payloadBytesMax));
    for (let at = payloadBytesMax; at < block.length; at += payloadBytesMax) {
      const end = at + payloadBytesMax;
      const continuationFlags = end < block.length ? 0 : flag.endHeaders;
      this.#frame(frameType.continuation, continuationFlags, streamId, block.subarray(at, end));
    }
  }

  reset(streamId: number, code: ErrorCode): void {
    this.#uint32Frame(frameType.rstStream, streamId, code);
  }

  windowUpdate(streamId: number, increment: number): void {
    this.#uint32Frame(frameType.windowUpdate, streamId, increment);
  }

  settings(values: readonly (readonly [id: number, value: number])[]): void {
    const payload = Buffer.allocUnsafe(6 * values.length);
    for (const [at, [id, value]] of values.entries()) {
      payload.writeUInt16BE(id, 6 * at);
      payload.writeUInt32BE(value, 6 * at + 2);
    }
    this.#frame(frameType.settings, 0, 0, payload);
  }

  settingsAck(): void {
    this.#frame(frameType.settings, flag.ack, 0, emptyBuffer);
  }

  ping(flags: number, payload: Uint8Array): void {
    this.#frame(frameType.ping, flags, 0, payload);
  }

  goAway(lastStreamId: number, code: ErrorCode, reason: string): void {
    const payload = Buffer.alloc(8 + reason.length);
    payload.writeUInt32BE(lastStreamId, 0);
    payload.writeUInt32BE(code, 4);
    payload.write(reason, 8, 'latin1');
    this.#frame(frameType.goAway, 0, 0, payload);
  }

  #frame(type: number, flags: number, streamId: number, payload: Uint8Array): void {
    const isZeroCopy = payload.length >= limits.zeroCopyBytesMin;
    const at = this.#reserve(frameHeaderBytes + (isZeroCopy ? 0 : payload.length));
    const slab = this.#slab;
    slab[at] = payload.length >> 16;
    slab[at + 1] = payload.length >> 8;
    slab[at + 2] = payload.length;
    slab[at + 3] = type;
    slab[at + 4] = flags;
    writeUint32(slab, at + 5, streamId);
    if (isZeroCopy) this.#addPiece(payload);
    else slab.set(payload, at + frameHeaderBytes);
  }

  #uint32Frame(type: number, streamId: number, value: number): void {
    const at = this.#reserve(frameHeaderBytes + 4);
    const slab = this.#slab;
    slab[at] = 0;
    slab[at + 1] = 0;
    slab[at + 2] = 4;
    slab[at + 3] = type;
    slab[at + 4] = 0;
    writeUint32(slab, at + 5, streamId);
    writeUint32(slab, at + 9, value);
  }

  /** Reserves space in the shared output buffer (the slab) and returns its offset. */
  #reserve(bytes: number): number {
    if (!this.#isAnnounced) {
      this.#isAnnounced = true;
      this.#announce();
    }
    if (this.#end + bytes > this.#slab.length) {
      this.#cut();
      const wanted = Math.max(limits.writesPerSlab * (this.sizeBytes + bytes), limits.slabBytesMin);
      this.#slab = Buffer.allocUnsafeSlow(Math.min(wanted, limits.slabBytesMax));
      this.#start = 0;
      this.#end = 0;
    }
    const at = this.#end;
    this.#end += bytes;
    return at;
  }

  #addPiece(payload: Uint8Array): void {
    this.#cut();
    this.#pieces.push(Buffer.from(payload.buffer, payload.byteOffset, payload.length));
    this.#pieceBytes += payload.length;
  }

  #cut(): void {
    if (this.#start === this.#end) return;
    this.#pieces.push(this.#slab.subarray(this.#start, this.#end));
    this.#pieceBytes += this.#end - this.#start;
    this.#start = this.#end;
  }
}

function writeUint32(bytes: Buffer, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}
