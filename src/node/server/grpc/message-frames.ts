import { gunzip, inflate } from 'node:zlib';
import { encodeMessageFrame, prefixBytes } from '../../../api/message-frame.ts';
import { MokvError } from '../../../shared/errors.ts';
import { bufferOf, unshared } from '../../../shared/keys/byte-string.ts';

export const limits = {
  /** Maximum gRPC message size, both before and after decompression. Fits a 4 MiB batch plus framing. */
  messageBytesMax: 4 * 1024 * 1024 + 64 * 1024,
  joinedBytesMax: 16 * 1024,
} as const;

const compressedFlag = 1;
/** DEFLATE's maximum compression ratio: two bits can encode 258 bytes. */
const deflateRatioMax = 1032;
const emptyBuffer = Buffer.alloc(0);

/** Compression encodings accepted from clients. */
export const acceptedEncodings = 'identity,gzip,deflate';

/** Adds the gRPC length prefix. @throws RESOURCE_EXHAUSTED if the message exceeds `messageBytesMax` */
export function frameResponse(
  message: Uint8Array,
  messageBytesMax: number = limits.messageBytesMax,
): Buffer {
  checkResponseSize(message.length, messageBytesMax);
  return encodeMessageFrame(message);
}

/** @throws RESOURCE_EXHAUSTED if the response exceeds `bytesMax` */
export function checkResponseSize(bytes: number, bytesMax: number = limits.messageBytesMax): void {
  if (bytes > bytesMax) throw tooLarge('the response', bytesMax);
}

/** An encoded message, kept in parts because concatenating a large one would double its memory use. */
export type MessageParts = Uint8Array[];

export function sizeOfParts(parts: MessageParts): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

/** Adds the gRPC length prefix. Small messages are joined into one buffer; large ones are not copied. */
export function framedParts(parts: MessageParts): Buffer[] {
  const bytes = sizeOfParts(parts);
  const isJoined = bytes <= limits.joinedBytesMax;
  const first = Buffer.allocUnsafe(prefixBytes + (isJoined ? bytes : 0));
  first[0] = 0;
  let at = first.writeUInt32BE(bytes, 1);
  if (!isJoined) return [first, ...parts.map(bufferOf)];
  for (const part of parts) {
    first.set(part, at);
    at += part.length;
  }
  return [first];
}

/** A received message, possibly still compressed. */
export interface Frame {
  readonly isCompressed: boolean;
  readonly bytes: Buffer;
}

/**
 * Splits incoming bytes into gRPC messages. The buffer grows only in proportion to the bytes actually received, even if
 * the client declares a large message or sends it byte by byte.
 */
export class FrameReader {
  readonly #messageBytesMax: number;
  #bytes: Buffer = emptyBuffer;
  #start = 0;
  #end = 0;
  /** Whether this reader owns the buffer. If not, it is a received chunk and must not be appended to. */
  #ownsBuffer = false;

  constructor(messageBytesMax: number = limits.messageBytesMax) {
    this.#messageBytesMax = messageBytesMax;
  }

  /** Whether all received bytes have been consumed. */
  get isEmpty(): boolean {
    return this.#start === this.#end;
  }

  /** Bytes received but not yet consumed. */
  get bufferedBytes(): number {
    return this.#end - this.#start;
  }

  push(chunk: Buffer): void {
    if (this.isEmpty) {
      this.#bytes = chunk;
      this.#start = 0;
      this.#end = chunk.length;
      this.#ownsBuffer = false;
      return;
    }
    if (!this.#ownsBuffer || this.#end + chunk.length > this.#bytes.length)
      this.#grow(chunk.length);
    this.#end += chunk.copy(this.#bytes, this.#end);
  }

  /**
   * The next message's size including its prefix; undefined until the prefix has arrived.
   * @throws RESOURCE_EXHAUSTED if the message is too large, INTERNAL if the prefix is invalid.
   */
  get nextBytes(): number | undefined {
    if (this.bufferedBytes < prefixBytes) return undefined;
    const flags = this.#bytes.readUInt8(this.#start);
    if (flags > compressedFlag) throw new MokvError('INTERNAL', `invalid message flags ${flags}`);
    const messageBytes = this.#bytes.readUInt32BE(this.#start + 1);
    if (messageBytes > this.#messageBytesMax) throw tooLarge('a message', this.#messageBytesMax);
    return prefixBytes + messageBytes;
  }

  /** Upper bound on the next message's decompressed size. */
  get contentBytesMax(): number {
    const bytes = this.nextBytes ?? 0;
    if (this.#bytes[this.#start] !== compressedFlag) return bytes;
    return Math.min(deflateRatioMax * bytes, this.#messageBytesMax);
  }

  /** Returns the next message if it is complete. Throws the same errors as `nextBytes`. */
  take(): Frame | undefined {
    const frameBytes = this.nextBytes;
    if (frameBytes === undefined || this.bufferedBytes < frameBytes) return undefined;
    const isCompressed = this.#bytes[this.#start] === compressedFlag;
    const from = this.#start + prefixBytes;
    this.#start += frameBytes;
    const bytes = this.#bytes.subarray(from, this.#start);
    if (this.isEmpty) this.#bytes = emptyBuffer; // free the buffer: streams can idle for days
    return { isCompressed, bytes };
  }

  /** Releases a mostly unused buffer by copying out the remaining bytes. */
  shrink(): void {
    if (this.isEmpty || this.#bytes.buffer.byteLength <= 2 * this.bufferedBytes) return;
    const held = unshared(this.#bytes.subarray(this.#start, this.#end));
    this.clear();
    this.push(held);
  }

  clear(): void {
    this.#bytes = emptyBuffer;
    this.#start = this.#end;
  }

  /**
   * Allocates a new buffer, because earlier messages still reference the old one. Growing toward the declared length
   * saves copies, but that length is untrusted, so growth is capped at 8 times the bytes received.
   */
  #grow(chunkBytes: number): void {
    const length = this.#end - this.#start;
    const declared =
      length < prefixBytes ? 0 : prefixBytes + this.#bytes.readUInt32BE(this.#start + 1);
    const wanted = declared > length ? Math.min(declared, 8 * length) : 2 * length;
    const grown = Buffer.allocUnsafeSlow(Math.max(wanted, length + chunkBytes));
    this.#bytes.copy(grown, 0, this.#start, this.#end);
    this.#bytes = grown;
    this.#start = 0;
    this.#end = length;
    this.#ownsBuffer = true;
  }
}

/**
 * Decompresses a message. Following the gRPC compression spec, rejects with RESOURCE_EXHAUSTED if the result is too
 * large, UNIMPLEMENTED for an unsupported encoding, and INTERNAL for corrupt data or a missing grpc-encoding.
 */
export function decompressMessage(
  bytes: Buffer,
  encoding: string | undefined,
  messageBytesMax: number = limits.messageBytesMax,
): Promise<Buffer> {
  if (encoding === undefined || encoding === 'identity') {
    const message = 'received a compressed message without a grpc-encoding header';
    return Promise.reject(new MokvError('INTERNAL', message));
  }
  const decompress = encoding === 'gzip' ? gunzip : encoding === 'deflate' ? inflate : undefined;
  if (decompress === undefined) {
    const message = 'unsupported grpc-encoding: expected gzip or deflate';
    return Promise.reject(new MokvError('UNIMPLEMENTED', message));
  }
  return new Promise((resolve, reject) => {
    decompress(bytes, { maxOutputLength: messageBytesMax }, (error, result) => {
      if (error === null) resolve(result);
      else if ('code' in error && error.code === 'ERR_BUFFER_TOO_LARGE') {
        reject(tooLarge('a message', messageBytesMax));
      } else reject(new MokvError('INTERNAL', 'failed to decompress message', { cause: error }));
    });
  });
}

function tooLarge(what: string, messageBytesMax: number): MokvError {
  return new MokvError('RESOURCE_EXHAUSTED', `${what} is larger than ${messageBytesMax} bytes`);
}
