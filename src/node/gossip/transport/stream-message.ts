import { setImmediate as nextTurn } from 'node:timers/promises';
import { MokvError } from '../../../shared/errors.ts';
import { decode, decodePrefix, encode, struct, text } from '../../../shared/msgpack/codec.ts';
import { malformed } from '../core/codec/fields.ts';
import { decodeMessage, encodeMessage } from '../core/codec/memberlist-codec.ts';
import { encodePushPull, PushPullDecoder, pushPullType } from '../core/codec/push-pull-codec.ts';
import type { AckResp, Ping, PushPull, User } from '../core/messages.ts';
import { compress, compressType, decompressor } from './compression.ts';
import { decrypt, encrypt, encryptionOverheadBytes } from './encryption.ts';
import type { Keyring } from './keyring.ts';
import { encryptionHeaderBytes, streamErrors, streamTypes, userHeader } from './stream-framer.ts';

const limits = {
  /** Maximum size of a TCP message after decompression (serf-wire §1.3). */
  decompressedBytesMax: 40 * 1024 * 1024,
} as const;

/** The response to an unreadable request (serf-wire §3.2). */
export interface ErrResp {
  readonly type: 'errResp';
  readonly error: string;
}

export type StreamMessage = Ping | AckResp | PushPull | User | ErrResp;

const errResp = struct({ Error: text });

/** Compresses a message, and encrypts it if there is a keyring (serf-wire §1). */
export function encodeStream(
  message: Ping | AckResp | PushPull | ErrResp,
  keyring: Keyring | undefined,
): Buffer {
  const plain = compress(encodePlain(message));
  if (keyring === undefined) return Buffer.from(plain);
  const header = Buffer.allocUnsafe(encryptionHeaderBytes);
  header[0] = streamTypes.encrypt;
  header.writeUInt32BE(plain.length + encryptionOverheadBytes, 1);
  return Buffer.concat([header, encrypt(keyring.primary, plain, header)]);
}

function encodePlain(message: Ping | AckResp | PushPull | ErrResp): Buffer {
  switch (message.type) {
    case 'pushPull':
      return encodePushPull(message);
    case 'errResp':
      return Buffer.concat([
        Buffer.of(streamTypes.errResp),
        encode(errResp, { Error: message.error }),
      ]);
    case 'ping':
    case 'ackResp':
      return encodeMessage(message);
  }
}

/** Decodes a message from a `StreamFramer`, in steps that do not block the event loop. Rejects with CORRUPT. */
export async function decodeStream(
  frame: Buffer,
  keyring: Keyring | undefined,
): Promise<StreamMessage> {
  const compressed = frame[0] === streamTypes.encrypt ? decryptFrame(frame, keyring) : frame;
  const plain =
    compressed[0] === compressType
      ? await runToCompletion(decompressor(compressed, limits.decompressedBytesMax))
      : compressed;
  if (plain[0] === pushPullType) return runToCompletion(new PushPullDecoder(plain));
  return decodePlain(plain);
}

function decryptFrame(frame: Buffer, keyring: Keyring | undefined): Buffer {
  const additional = frame.subarray(0, encryptionHeaderBytes);
  const plain = decrypt(keyring?.keys ?? [], frame.subarray(encryptionHeaderBytes), additional);
  if (plain === undefined) throw new MokvError('CORRUPT', streamErrors.otherKey);
  return plain;
}

function decodePlain(plain: Buffer): StreamMessage {
  switch (plain[0]) {
    case streamTypes.user: {
      const { value, end } = decodePrefix(userHeader, plain.subarray(1));
      const payload = plain.subarray(1 + end);
      if (payload.length !== value.UserMsgLen)
        throw malformed('user message length does not match the header');
      return { type: 'user', payload };
    }
    case streamTypes.errResp:
      return { type: 'errResp', error: decode(errResp, plain.subarray(1)).Error };
    default: {
      const message = decodeMessage(plain);
      if (message.type === 'ping' || message.type === 'ackResp') return message;
      throw malformed(`unexpected ${message.type} message in a stream`);
    }
  }
}

/** Runs a stepper to completion, yielding to the event loop between steps. */
async function runToCompletion<T>(stepper: { step(): T | undefined }): Promise<T> {
  for (;;) {
    const result = stepper.step();
    if (result !== undefined) return result;
    await nextTurn();
  }
}
