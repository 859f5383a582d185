import protobuf from 'protobufjs/minimal.js';

const limits = {
  initialBytes: 4096,
  /** A larger working buffer is not kept for the next message. */
  reusedBytesMax: 256 * 1024,
  /** A bytes field of this size bypasses the working buffer, so that it is copied only once. */
  attachedBytesMin: 1024,
  /** A shorter string is encoded faster in JavaScript than by a native call, and has a one-byte length. */
  longStringMin: 40,
  varintBytesMax: 10,
} as const;

const { LongBits, utf8 } = protobuf.util;

type Int64 = Parameters<typeof LongBits.from>[0];

/** The contents of a large field, which belong at offset `at` of the working buffer. */
interface Attachment {
  at: number;
  readonly bytes: Uint8Array;
}

/** A nested message whose length is not known yet. */
interface Nested {
  readonly start: number;
  readonly firstAttachment: number;
  readonly parent: Nested | undefined;
}

let spareBuffer: Buffer | undefined;

/**
 * The writer for the generated encoders. It produces the same bytes as the protobufjs writer, which allocates two or
 * three objects per field. A writer encodes one message, and then leaves its working buffer to the next writer.
 */
export class MessageWriter {
  #buffer = spareBuffer ?? Buffer.allocUnsafeSlow(limits.initialBytes);
  #at = 0;
  #nested: Nested | undefined;
  readonly #attachments: Attachment[] = [];

  constructor() {
    spareBuffer = undefined;
  }

  bool(value: boolean): this {
    return this.uint32(value ? 1 : 0);
  }

  uint32(value: number): this {
    const buffer = this.#reserve(limits.varintBytesMax);
    let at = this.#at;
    let rest = value >>> 0;
    for (; rest > 127; rest >>>= 7) buffer[at++] = rest | 128;
    buffer[at] = rest;
    this.#at = at + 1;
    return this;
  }

  int32(value: number): this {
    return this.uint64(value | 0);
  }

  int64(value: Int64): this {
    return this.uint64(value);
  }

  uint64(value: Int64): this {
    if (typeof value === 'number' && value >>> 0 === value) return this.uint32(value);
    const buffer = this.#reserve(limits.varintBytesMax);
    let { lo, hi } = LongBits.from(value);
    for (; hi !== 0; hi >>>= 7) {
      buffer[this.#at++] = lo | 128;
      lo = (lo >>> 7) | (hi << 25);
    }
    return this.uint32(lo);
  }

  fixed64(value: Int64): this {
    const { lo, hi } = LongBits.from(value);
    const buffer = this.#reserve(8);
    this.#at = buffer.writeUInt32LE(hi, buffer.writeUInt32LE(lo, this.#at));
    return this;
  }

  double(value: number): this {
    this.#at = this.#reserve(8).writeDoubleLE(value, this.#at);
    return this;
  }

  string(value: string): this {
    if (value.length >= limits.longStringMin) return this.bytes(Buffer.from(value));
    const buffer = this.#reserve(1 + 3 * limits.longStringMin);
    const bytes = utf8.write(value, buffer, this.#at + 1);
    buffer[this.#at] = bytes;
    this.#at += 1 + bytes;
    return this;
  }

  bytes(value: Uint8Array | string): this {
    const bytes = typeof value === 'string' ? Buffer.from(value, 'base64') : value;
    const length = bytes.length >>> 0;
    this.uint32(length);
    if (length >= limits.attachedBytesMin) this.#attachments.push({ at: this.#at, bytes });
    else {
      this.#reserve(length).set(bytes, this.#at);
      this.#at += length;
    }
    return this;
  }

  /** Starts a nested message, and reserves one byte for its length. */
  fork(): this {
    this.uint32(0);
    const firstAttachment = this.#attachments.length;
    this.#nested = { start: this.#at, firstAttachment, parent: this.#nested };
    return this;
  }

  /** Ends a nested message. Moves it if its length needs more than the reserved byte. */
  ldelim(): this {
    const { start, firstAttachment, parent } = this.#nested as Nested;
    const end = this.#at;
    const length = end - start + this.#attachedBytes(firstAttachment);
    let shift = 0;
    for (let rest = length; rest > 127; rest >>>= 7) shift += 1;
    const buffer = this.#reserve(limits.varintBytesMax);
    if (shift > 0) buffer.copyWithin(start + shift, start, end);
    for (let index = firstAttachment; index < this.#attachments.length; index += 1)
      (this.#attachments[index] as Attachment).at += shift;
    this.#at = start - 1;
    this.uint32(length);
    this.#at = end + shift;
    this.#nested = parent;
    return this;
  }

  /** Ends the message and returns only its size. */
  measure(): number {
    if (this.#buffer.length <= limits.reusedBytesMax) spareBuffer = this.#buffer;
    return this.#at + this.#attachedBytes(0);
  }

  /** Ends the message and returns it in a buffer of its own. */
  finish(): Buffer {
    const buffer = this.#buffer;
    const message = Buffer.allocUnsafe(this.measure());
    let read = 0;
    let written = 0;
    for (const { at, bytes } of this.#attachments) {
      written += buffer.copy(message, written, read, at);
      message.set(bytes, written);
      written += bytes.length;
      read = at;
    }
    buffer.copy(message, written, read, this.#at);
    return message;
  }

  #attachedBytes(first: number): number {
    let bytes = 0;
    for (let index = first; index < this.#attachments.length; index += 1)
      bytes += (this.#attachments[index] as Attachment).bytes.length;
    return bytes;
  }

  /** Returns the working buffer, with room for `bytes` more. No write is larger than `initialBytes`. */
  #reserve(bytes: number): Buffer {
    if (this.#at + bytes > this.#buffer.length)
      this.#buffer = Buffer.concat([this.#buffer], 2 * this.#buffer.length);
    return this.#buffer;
  }
}
