import { gunzip, inflate } from 'node:zlib';
import { frameOf, prefixBytes } from '../../../api/message-frame.ts';
import { MokvError } from '../../../shared/errors.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';

export const limits = {
  /** A batch of 4 MiB with its framing. The limit holds before and after decompression. */
  messageBytesMax: 4 * 1024 * 1024 + 64 * 1024,
  joinedBytesMax: 16 * 1024,
} as const;

const compressedFlag = 1;
/** Two bits can stand for 258 bytes. */
const deflateRatioMax = 1032;
const nothing = Buffer.alloc(0);

/** The encodings with which callers may compress their messages. */
export const acceptedEncodings = 'identity,gzip,deflate';

/** @throws RESOURCE_EXHAUSTED when the message is larger than callers accept. */
export function answerFrameOf(
  message: Uint8Array,
  messageBytesMax: number = limits.messageBytesMax,
): Buffer {
  checkAnswerSize(message.length, messageBytesMax);
  return frameOf(message);
}

/** @throws like `answerFrameOf` */
export function checkAnswerSize(bytes: number, bytesMax: number = limits.messageBytesMax): void {
  if (bytes > bytesMax) throw tooLarge('the answer', bytesMax);
}

/** An encoded message in parts. To join those of a large one would double its memory. */
export type MessageParts = Uint8Array[];

export function sizeOfParts(parts: MessageParts): number {
  return parts.reduce((sum, { length }) => sum + length, 0);
}

/** The message with its prefix: in one piece, or if it is large, without a copy. */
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

/** A copy that shares its memory with nothing. */
export function copyOf(bytes: Buffer): Buffer {
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  bytes.copy(copy);
  return copy;
}

/** A message as it arrived. */
export interface Frame {
  readonly isCompressed: boolean;
  readonly bytes: Buffer;
}

/**
 * Cuts the bytes that arrive into messages. Its buffer is at most twice as large as what has arrived of a message, even
 * if the caller announces a large message or sends it byte by byte.
 */
export class FrameReader {
  readonly #messageBytesMax: number;
  #bytes: Buffer = nothing;
  #start = 0;
  #end = 0;
  /** Whether the buffer belongs to this reader. Otherwise it is a received chunk, to which nothing may be appended. */
  #isOwn = false;

  constructor(messageBytesMax: number = limits.messageBytesMax) {
    this.#messageBytesMax = messageBytesMax;
  }

  /** Whether all received bytes have been taken. */
  get isEmpty(): boolean {
    return this.#start === this.#end;
  }

  /** How many bytes have arrived and were not taken. */
  get heldBytes(): number {
    return this.#end - this.#start;
  }

  push(chunk: Buffer): void {
    if (this.isEmpty) {
      this.#bytes = chunk;
      this.#start = 0;
      this.#end = chunk.length;
      this.#isOwn = false;
      return;
    }
    if (!this.#isOwn || this.#end + chunk.length > this.#bytes.length) this.#grow(chunk.length);
    this.#end += chunk.copy(this.#bytes, this.#end);
  }

  /**
   * The size of the next message with its prefix, once that has arrived. @throws RESOURCE_EXHAUSTED if it is too large,
   * INTERNAL if the bytes are no message.
   */
  get nextBytes(): number | undefined {
    if (this.heldBytes < prefixBytes) return undefined;
    const flags = this.#bytes.readUInt8(this.#start);
    if (flags > compressedFlag) throw new MokvError('INTERNAL', `a message has the flags ${flags}`);
    const messageBytes = this.#bytes.readUInt32BE(this.#start + 1);
    if (messageBytes > this.#messageBytesMax) throw tooLarge('a message', this.#messageBytesMax);
    return prefixBytes + messageBytes;
  }

  /** What that message may take when it is decompressed. */
  get contentBytesMax(): number {
    const bytes = this.nextBytes ?? 0;
    if (this.#bytes[this.#start] !== compressedFlag) return bytes;
    return Math.min(deflateRatioMax * bytes, this.#messageBytesMax);
  }

  /** Returns the next message when it is complete. @throws like `nextBytes` */
  take(): Frame | undefined {
    const frameBytes = this.nextBytes;
    if (frameBytes === undefined || this.heldBytes < frameBytes) return undefined;
    const isCompressed = this.#bytes[this.#start] === compressedFlag;
    const from = this.#start + prefixBytes;
    this.#start += frameBytes;
    const bytes = this.#bytes.subarray(from, this.#start);
    if (this.isEmpty) this.#bytes = nothing; // a stream may be idle for days
    return { isCompressed, bytes };
  }

  /** Lets go of a buffer of which it needs only a small part. */
  shrink(): void {
    if (this.isEmpty || this.#bytes.buffer.byteLength <= 2 * this.heldBytes) return;
    const held = copyOf(this.#bytes.subarray(this.#start, this.#end));
    this.clear();
    this.push(held);
  }

  clear(): void {
    this.#bytes = nothing;
    this.#start = this.#end;
  }

  /**
   * Creates a new buffer, because messages that were taken still use the old one. The length that a message declares
   * saves copies, but is believed only as far as bytes have arrived.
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
    this.#isOwn = true;
  }
}

/**
 * Rejects with RESOURCE_EXHAUSTED if the result is too large, with UNIMPLEMENTED if the encoding is not accepted, and
 * with INTERNAL if the message is damaged or the call names no encoding (gRPC compression).
 */
export function decompressed(
  bytes: Buffer,
  encoding: string | undefined,
  messageBytesMax: number = limits.messageBytesMax,
): Promise<Buffer> {
  if (encoding === undefined || encoding === 'identity') {
    const message = 'a message is compressed, but its call names no grpc-encoding';
    return Promise.reject(new MokvError('INTERNAL', message));
  }
  const decompress = encoding === 'gzip' ? gunzip : encoding === 'deflate' ? inflate : undefined;
  if (decompress === undefined) {
    const message = 'a message is compressed with neither gzip nor deflate';
    return Promise.reject(new MokvError('UNIMPLEMENTED', message));
  }
  return new Promise((resolve, reject) => {
    decompress(bytes, { maxOutputLength: messageBytesMax }, (error, result) => {
      if (error === null) resolve(result);
      else if ('code' in error && error.code === 'ERR_BUFFER_TOO_LARGE') {
        reject(tooLarge('a message', messageBytesMax));
      } else reject(new MokvError('INTERNAL', 'a compressed message is damaged', { cause: error }));
    });
  });
}

function tooLarge(what: string, messageBytesMax: number): MokvError {
  return new MokvError('RESOURCE_EXHAUSTED', `${what} is larger than ${messageBytesMax} bytes`);
}
