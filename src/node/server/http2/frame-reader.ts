import {
  ConnectionError,
  errorCode,
  flag,
  frameHeaderBytes,
  frameSizeError,
  payloadBytesMax,
  protocolError,
} from './protocol.ts';

/** A frame whose payload points into the receive buffer. The reader reuses this object for every frame. */
export interface Frame {
  type: number;
  flags: number;
  streamId: number;
  bytes: Buffer;
  /** Where the payload begins and ends in `bytes`. */
  start: number;
  end: number;
}

const emptyBuffer = Buffer.alloc(0);

/**
 * Splits received bytes into frames. A frame contained in one chunk is not copied; a frame that spans chunks is
 * reassembled in its own buffer.
 */
export class FrameReader {
  readonly #onFrame: (frame: Frame) => void;
  readonly #frame: Frame = { type: 0, flags: 0, streamId: 0, bytes: emptyBuffer, start: 0, end: 0 };
  readonly #header = Buffer.allocUnsafeSlow(frameHeaderBytes);
  /** The partially received frame. Undefined while its header is still being collected in `#header`. */
  #partial: Buffer | undefined;
  #partialBytes = 0;

  constructor(onFrame: (frame: Frame) => void) {
    this.#onFrame = onFrame;
  }

  get hasPartialFrame(): boolean {
    return this.#partialBytes > 0;
  }

  /** Emits each complete frame. @throws ConnectionError if a frame is too long */
  push(chunk: Buffer, start = 0): void {
    let at = this.#partialBytes > 0 ? this.#complete(chunk, start) : start;
    while (chunk.length - at >= frameHeaderBytes) {
      const end = at + frameHeaderBytes + payloadBytesAt(chunk, at);
      if (end > chunk.length) break;
      this.#emit(chunk, at, end);
      at = end;
    }
    if (at < chunk.length) this.#savePartial(chunk, at);
    this.#frame.bytes = emptyBuffer; // so an idle connection does not retain its last chunk
  }

  #savePartial(chunk: Buffer, start: number): void {
    this.#partialBytes = chunk.length - start;
    if (this.#partialBytes >= frameHeaderBytes) this.#partial = allocateFrame(chunk, start);
    chunk.copy(this.#partial ?? this.#header, 0, start);
  }

  /**
   * Appends bytes from `chunk` to the partially received frame, and emits the frame once it is complete.
   * @returns the offset of the first unconsumed byte in `chunk`
   */
  #complete(chunk: Buffer, start: number): number {
    let at = start;
    if (this.#partial === undefined) {
      at += this.#add(this.#header, chunk, at);
      if (this.#partialBytes < frameHeaderBytes) return at;
      this.#partial = allocateFrame(this.#header, 0);
      this.#header.copy(this.#partial);
    }
    const frame = this.#partial;
    at += this.#add(frame, chunk, at);
    if (this.#partialBytes === frame.length) {
      this.#partial = undefined;
      this.#partialBytes = 0;
      this.#emit(frame, 0, frame.length);
    }
    return at;
  }

  #add(target: Buffer, chunk: Buffer, at: number): number {
    const added = chunk.copy(target, this.#partialBytes, at);
    this.#partialBytes += added;
    return added;
  }

  #emit(bytes: Buffer, start: number, end: number): void {
    const frame = this.#frame;
    frame.type = byteAt(bytes, start + 3);
    frame.flags = byteAt(bytes, start + 4);
    frame.streamId = uint32At(bytes, start + 5) & 0x7fff_ffff;
    frame.bytes = bytes;
    frame.start = start + frameHeaderBytes;
    frame.end = end;
    this.#onFrame(frame);
  }
}

/** Reads a byte at an offset that is known to be in bounds. */
export function byteAt(bytes: Buffer, at: number): number {
  return bytes[at] ?? 0;
}

export function uint32At(bytes: Buffer, at: number): number {
  const high = (byteAt(bytes, at) << 8) | byteAt(bytes, at + 1);
  return ((high << 16) | (byteAt(bytes, at + 2) << 8) | byteAt(bytes, at + 3)) >>> 0;
}

function allocateFrame(header: Buffer, at: number): Buffer {
  return Buffer.allocUnsafeSlow(frameHeaderBytes + payloadBytesAt(header, at));
}

function payloadBytesAt(bytes: Buffer, at: number): number {
  const length = uint32At(bytes, at) >>> 8;
  if (length <= payloadBytesMax) return length;
  throw new ConnectionError(errorCode.frameSizeError, 'frame exceeds 16384 bytes');
}

/**
 * Returns the start and end offsets of a frame's payload, excluding padding (RFC 9113 §6.1).
 * @throws ConnectionError
 */
export function stripPadding({ flags, bytes, start, end }: Frame): { start: number; end: number } {
  if ((flags & flag.padded) === 0) return { start, end };
  if (start === end) throw frameSizeError('padded');
  const contentEnd = end - byteAt(bytes, start);
  if (contentEnd > start) return { start: start + 1, end: contentEnd };
  throw protocolError('padding exceeds the frame length');
}
