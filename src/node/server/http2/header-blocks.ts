import { type Frame, stripPadding, uint32At } from './frame-reader.ts';
import { type FieldSink, HpackDecoder } from './hpack-decoder.ts';
import { enhanceYourCalm, flag, frameSizeError, protocolError } from './protocol.ts';

const limits = {
  /**
   * Maximum size of an encoded header block. Exceeding it closes the whole connection, so it is well above the header
   * list limit, which fails only the call with the oversized metadata.
   */
  blockBytesMax: 128 * 1024,
  continuationsMax: 16,
} as const;

const priorityBytes = 5;
const emptyBuffer: Buffer = Buffer.alloc(0);

/** Reassembles and decodes a connection's header blocks (RFC 9113 §4.3). */
export class HeaderBlocks {
  readonly #decoder = new HpackDecoder();
  #streamId = 0;
  #endsStream = false;
  #isOpen = false;
  #bytes = emptyBuffer;
  #start = 0;
  #end = 0;
  #continuations = 0;

  /** Whether the next frame must be a CONTINUATION. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  get streamId(): number {
    return this.#streamId;
  }

  get endsStream(): boolean {
    return this.#endsStream;
  }

  /** @returns whether the block is complete. If so, it must be decoded before the next frame. */
  begin(frame: Frame): boolean {
    const { start, end } = stripPadding(frame);
    this.#streamId = frame.streamId;
    this.#endsStream = (frame.flags & flag.endStream) !== 0;
    this.#continuations = 0;
    this.#bytes = frame.bytes;
    this.#start = start + this.#priority(frame, start, end);
    this.#end = end;
    if ((frame.flags & flag.endHeaders) !== 0) return true;
    // Copy the fragment, because the chunk is reused before the block is complete.
    this.#bytes = Buffer.from(frame.bytes.subarray(this.#start, end));
    this.#start = 0;
    this.#end = this.#bytes.length;
    this.#isOpen = true;
    return false;
  }

  /**
   * Appends a CONTINUATION frame and returns whether the block is complete.
   * @throws ConnectionError if the frame is unexpected or the block is too long
   */
  continue({ streamId, flags, bytes, start, end }: Frame): boolean {
    if (!this.#isOpen || streamId !== this.#streamId) {
      throw protocolError('unexpected CONTINUATION frame');
    }
    this.#continuations += 1;
    const isTooLong = this.#bytes.length + end - start > limits.blockBytesMax;
    if (isTooLong || this.#continuations > limits.continuationsMax) {
      throw enhanceYourCalm('header block is too long');
    }
    this.#bytes = Buffer.concat([this.#bytes, bytes.subarray(start, end)]);
    this.#end = this.#bytes.length;
    this.#isOpen = (flags & flag.endHeaders) === 0;
    return !this.#isOpen;
  }

  /** @throws ConnectionError for a malformed block */
  decode(fields: FieldSink): void {
    this.#decoder.decode(this.#bytes, this.#start, this.#end, fields);
    this.#bytes = emptyBuffer;
  }

  /** @returns the length of the priority fields, which are ignored */
  #priority({ flags, streamId, bytes }: Frame, start: number, end: number): number {
    if ((flags & flag.priority) === 0) return 0;
    if (end - start < priorityBytes) {
      throw frameSizeError('HEADERS');
    }
    if ((uint32At(bytes, start) & 0x7fff_ffff) === streamId) {
      throw protocolError('a stream cannot depend on itself');
    }
    return priorityBytes;
  }
}
