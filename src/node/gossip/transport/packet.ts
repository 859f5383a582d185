import { crc32 } from 'node:zlib';
import { MokvError } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { compress, compressType, decompressor } from './compression.ts';
import { decrypt, encrypt, encryptionOverheadBytes } from './encryption.ts';
import type { Keyring } from './keyring.ts';

const limits = {
  /** Maximum decompressed size of a packet. Legitimate traffic never exceeds it. */
  decompressedBytesMax: 128 * 1024,
  messagesMax: 1024,
  /** Maximum nesting of compressed and compound frames. Serf agents use two levels. */
  depthMax: 4,
  /** The largest value of a compound message's count byte (serf-wire §1.2). */
  partsMax: 255,
  partBytesMax: 0xffff,
} as const;

const labelType = 0xf4;
const compoundType = 7;
const crcType = 12;
const crcHeaderBytes = 5;

/** Why all or part of a packet was rejected. */
export type PacketRejection =
  /** The packet has a memberlist label header, so it belongs to a different gossip pool (serf-wire §1.6). */
  'label' | 'encryption' | 'checksum' | 'compression' | 'compound' | 'empty' | 'tooManyMessages';

export interface DecodedPacket {
  /** Plain memberlist messages with their type bytes, none of them empty. */
  readonly messages: readonly Uint8Array[];
  /** Why messages were dropped, or undefined if none were. */
  readonly refusal: PacketRejection | undefined;
}

/** Per-packet overhead in bytes, excluding the compound header (serf-wire §4.4). */
export function packetOverheadBytes(keyring: Keyring | undefined): number {
  return keyring === undefined ? 0 : encryptionOverheadBytes;
}

/** Wraps messages in the compound, compression and (if there is a keyring) encryption layers (serf-wire §1). */
export function encodePacket(parts: readonly Uint8Array[], keyring: Keyring | undefined): Buffer {
  const [first] = parts;
  invariant(first !== undefined, 'a packet must contain at least one message');
  const plain = compress(parts.length > 1 ? encodeCompound(parts) : first);
  return keyring === undefined ? Buffer.from(plain) : encrypt(keyring.primary, plain);
}

/** Strips a packet's layers and returns its messages. Never throws. */
export function decodePacket(packet: Buffer, keyring: Keyring | undefined): DecodedPacket {
  if (packet[0] === labelType) return rejectedPacket('label');
  const plain = keyring === undefined ? packet : decrypt(keyring.keys, packet);
  if (plain === undefined) return rejectedPacket('encryption');
  const message = withoutChecksum(plain);
  if (message === undefined) return rejectedPacket('checksum');
  const unpacked = new PacketUnpacker();
  unpacked.add(message, 0);
  return unpacked;
}

/** Encodes a compound message as `0x07 | count | lengths | messages` (serf-wire §1.2). */
export function encodeCompound(parts: readonly Uint8Array[]): Buffer {
  invariant(
    parts.length <= limits.partsMax,
    `too many parts in a compound message: ${parts.length}`,
  );
  const header = Buffer.allocUnsafe(2 + parts.length * 2);
  header[0] = compoundType;
  header[1] = parts.length;
  for (const [index, part] of parts.entries()) {
    invariant(
      part.length > 0 && part.length <= limits.partBytesMax,
      'each part of a compound message must be non-empty and within the size limit',
    );
    header.writeUInt16BE(part.length, 2 + index * 2);
  }
  return Buffer.concat([header, ...parts]);
}

export interface Compound {
  /** The complete parts, as views into the frame. */
  readonly parts: readonly Uint8Array[];
  /** Whether the compound message ended before all of its declared parts were read. */
  readonly isTruncated: boolean;
}

/**
 * Splits a compound message into its parts. Trailing bytes are ignored, because older senders can pack more parts than
 * the one-byte count can represent (serf-wire §7.4).
 */
export function decodeCompound(frame: Buffer): Compound {
  const count = frame[1] ?? 0;
  const parts: Uint8Array[] = [];
  let offset = 2 + count * 2;
  for (let index = 0; index < count && offset <= frame.length; index += 1) {
    const length = frame.readUInt16BE(2 + index * 2);
    if (offset + length > frame.length) break;
    parts.push(frame.subarray(offset, offset + length));
    offset += length;
  }
  return { parts, isTruncated: parts.length < count || frame.length < 2 };
}

function rejectedPacket(refusal: PacketRejection): DecodedPacket {
  return { messages: [], refusal };
}

/**
 * Verifies and strips the optional CRC header, which is allowed only on the outermost decrypted frame (serf-wire §1.4).
 */
function withoutChecksum(plain: Buffer): Buffer | undefined {
  if (plain[0] !== crcType) return plain;
  if (plain.length <= crcHeaderBytes) return undefined;
  const rest = plain.subarray(crcHeaderBytes);
  return crc32(rest) === plain.readUInt32BE(1) ? rest : undefined;
}

/** Extracts a packet's messages, enforcing the limits on nesting depth, message count and decompressed size. */
class PacketUnpacker implements DecodedPacket {
  readonly messages: Uint8Array[] = [];
  refusal: PacketRejection | undefined;
  #bytesLeft: number = limits.decompressedBytesMax;

  add(frame: Uint8Array, depth: number): void {
    if (frame.length === 0) this.refusal = 'empty';
    else if (frame[0] === compressType) this.#addCompressed(frame, depth + 1);
    else if (frame[0] === compoundType) this.#addCompound(frame, depth + 1);
    else if (this.messages.length >= limits.messagesMax) this.refusal = 'tooManyMessages';
    else this.messages.push(frame);
  }

  #addCompressed(frame: Uint8Array, depth: number): void {
    const inner = depth > limits.depthMax ? undefined : this.#decompress(frame);
    // A failed decompression uses up the packet's whole size budget, so that a packet with hundreds of decompression
    // bombs costs no more to process than a packet with one.
    this.#bytesLeft -= inner?.length ?? this.#bytesLeft;
    if (inner === undefined) this.refusal = 'compression';
    else this.add(inner, depth);
  }

  #addCompound(frame: Uint8Array, depth: number): void {
    const { parts, isTruncated } = decodeCompound(bufferOf(frame));
    if (isTruncated || depth > limits.depthMax) this.refusal = 'compound';
    if (depth > limits.depthMax) return;
    for (const part of parts) this.add(part, depth);
  }

  #decompress(frame: Uint8Array): Buffer | undefined {
    if (this.#bytesLeft === 0) return undefined;
    try {
      const decoder = decompressor(frame, this.#bytesLeft);
      let output = decoder.step();
      while (output === undefined) output = decoder.step();
      return output;
    } catch (error) {
      if (error instanceof MokvError) return undefined;
      throw error;
    }
  }
}
