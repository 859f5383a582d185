import type { Socket } from 'node:net';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { unshared } from '../../../shared/keys/byte-string.ts';
import { decodePrefix, struct, uint } from '../../../shared/msgpack/codec.ts';
import { ValueScanner } from '../../../shared/msgpack/value-scanner.ts';
import { ByteQueue } from '../../replica/transport/byte-queue.ts';
import { malformed } from '../core/codec/fields.ts';
import { decodePushPullHeader, pushPullType } from '../core/codec/push-pull-codec.ts';
import { compressType } from './compression.ts';

const limits = {
  /** Maximum bytes in each direction of a stream (serf-wire §3.2). */
  frameBytesMax: 20 * 1024 * 1024,
  /** Maximum size of a message that is a single msgpack value (ping, ack or error). */
  messageBytesMax: 64 * 1024,
} as const;

/** Type bytes for TCP stream messages, other than push/pull and compressed messages (serf-wire §1.1). */
export const streamTypes = {
  ping: 0,
  ackResp: 2,
  user: 8,
  encrypt: 10,
  errResp: 13,
  label: 0xf4,
} as const;

/** Errors that point to a configuration mistake. Those about encryption use memberlist's wording. */
export const streamErrors = {
  unencrypted: 'Encryption is configured but remote state is not encrypted',
  encrypted: 'Remote state is encrypted and encryption is not configured',
  otherKey: 'No installed keys could decrypt the message',
  http: 'the peer speaks HTTP, not gossip',
} as const;

const httpResponseByte = 'H'.charCodeAt(0);

/** Size of an encrypted frame's header: a type byte and a 4-byte length. */
export const encryptionHeaderBytes = 5;

export const userHeader = struct({ UserMsgLen: uint });

interface FramerOptions {
  /** Whether the pool is encrypted. If so, plaintext is rejected; if not, encrypted frames are rejected. */
  readonly isEncrypted: boolean;
}

/**
 * Finds the end of the single message that a stream carries in each direction. Only encrypted frames have a length
 * prefix, so the message is parsed incrementally. No byte is parsed twice, and memory is allocated only for data
 * already received (serf-wire §3.2).
 */
export class StreamFramer {
  readonly #options: FramerOptions;
  readonly #queue = new ByteQueue();
  readonly #parsing: Generator<void, void, void>;
  #offset = 0;

  constructor(options: FramerOptions) {
    this.#options = options;
    this.#parsing = this.#parse();
  }

  get bufferedBytes(): number {
    return this.#queue.length;
  }

  /**
   * Returns the whole message when it has arrived. Bytes after it are ignored. Throws CORRUPT.
   */
  push(chunk: Uint8Array): Buffer | undefined {
    this.#queue.push(chunk);
    if (this.#parsing.next().done !== true) return undefined;
    return unshared(this.#queue.take(this.#offset));
  }

  *#parse(): Generator<void, void, void> {
    const { isEncrypted } = this.#options;
    yield* this.#await(1);
    const type = this.#queue.view()[0] ?? 0;
    if (type === streamTypes.label) {
      throw new MokvError('CORRUPT', 'stream label does not match this pool');
    }
    if (type === httpResponseByte) throw new MokvError('CORRUPT', streamErrors.http);
    if (isEncrypted && type !== streamTypes.encrypt) {
      throw new MokvError('CORRUPT', streamErrors.unencrypted);
    }
    if (!isEncrypted && type === streamTypes.encrypt) {
      throw new MokvError('CORRUPT', streamErrors.encrypted);
    }
    this.#offset = 1;
    yield* this.#scanBody(type);
  }

  #scanBody(type: number): Generator<void, void, void> {
    switch (type) {
      case streamTypes.encrypt:
        return this.#scanEncrypted();
      case compressType:
        return this.#scanValue(limits.frameBytesMax);
      case pushPullType:
        return this.#scanPushPull();
      case streamTypes.user:
        return this.#scanUserMessage();
      case streamTypes.ping:
      case streamTypes.ackResp:
      case streamTypes.errResp:
        return this.#scanValue(limits.messageBytesMax);
      default:
        throw malformed(`unknown stream message type ${type}`);
    }
  }

  *#scanEncrypted(): Generator<void, void, void> {
    yield* this.#await(encryptionHeaderBytes);
    const length = this.#queue.view().readUInt32BE(1);
    yield* this.#scanRaw(encryptionHeaderBytes - this.#offset + length);
  }

  *#scanPushPull(): Generator<void, void, void> {
    const start = this.#offset;
    yield* this.#scanValue(limits.messageBytesMax);
    const header = decodePushPullHeader(this.#queue.view().subarray(start));
    for (let node = 0; node < header.nodes; node += 1)
      yield* this.#scanValue(limits.messageBytesMax);
    yield* this.#scanRaw(header.userStateBytes);
  }

  *#scanUserMessage(): Generator<void, void, void> {
    const start = this.#offset;
    yield* this.#scanValue(limits.messageBytesMax);
    const { value } = decodePrefix(userHeader, this.#queue.view().subarray(start));
    yield* this.#scanRaw(value.UserMsgLen);
  }

  /** Skips one msgpack value. */
  *#scanValue(bytesMax: number): Generator<void, void, void> {
    const scanner = new ValueScanner(Math.min(bytesMax, limits.frameBytesMax - this.#offset));
    let scanned = this.#offset;
    for (;;) {
      yield* this.#await(scanned + 1);
      const view = this.#queue.view();
      const end = scanner.scan(view, scanned);
      if (end !== undefined) {
        this.#offset = end;
        return;
      }
      scanned = view.length;
    }
  }

  *#scanRaw(count: number): Generator<void, void, void> {
    if (this.#offset + count > limits.frameBytesMax) throw malformed('stream exceeds 20 MiB');
    yield* this.#await(this.#offset + count);
    this.#offset += count;
  }

  *#await(count: number): Generator<void, void, void> {
    while (this.#queue.length < count) yield;
  }
}

/**
 * Reads a peer's message from a stream. Rejects with CORRUPT if it is malformed, and with UNAVAILABLE if the stream
 * ends early. `onBytes` is called after each chunk with the number of buffered bytes, and may throw to abort.
 */
export function receiveFrame(
  socket: Socket,
  isEncrypted: boolean,
  onBytes: (buffered: number) => void = () => undefined,
): Promise<Buffer> {
  const framer = new StreamFramer({ isEncrypted });
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  const take = (chunk: Buffer): void => {
    try {
      const frame = framer.push(chunk);
      onBytes(framer.bufferedBytes);
      if (frame !== undefined) finish(() => resolve(frame));
    } catch (error) {
      finish(() => reject(error));
    }
  };
  const fail = (error?: Error): void => {
    const reason =
      error === undefined ? 'the stream ended in the middle of a message' : messageOf(error);
    finish(() => reject(new MokvError('UNAVAILABLE', reason, { cause: error })));
  };
  const finish = (settle: () => void): void => {
    socket.off('data', take).off('end', fail).off('close', fail).off('error', fail);
    // Keep draining the socket so that the end of the stream is detected.
    socket.on('error', () => undefined).resume();
    settle();
  };
  socket.on('data', take).on('end', fail).on('error', fail);
  socket.on('close', fail);
  return promise;
}
