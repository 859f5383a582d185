/** Each message is prefixed with a flag byte and a big-endian length (gRPC over HTTP/2, "Length-Prefixed-Message"). */
export const prefixBytes = 5;

/** Encodes a message as an uncompressed, length-prefixed frame. */
export function encodeMessageFrame(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + message.length);
  frame[0] = 0;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, prefixBytes);
  return frame;
}

/** Splits a response body that arrives in arbitrary chunks into gRPC messages. */
export class MessageSplitter {
  readonly #onMessage: (message: Buffer) => void;
  #chunks: Buffer[] = [];
  #bufferedBytes = 0;
  /** The size of the next frame, or the prefix size until the whole prefix has arrived. */
  #wantedBytes = prefixBytes;

  /** The callback may retain the buffer, which is never overwritten. */
  constructor(onMessage: (message: Buffer) => void) {
    this.#onMessage = onMessage;
  }

  /** True if no partial message is buffered, so the response can validly end here. */
  get isBetweenMessages(): boolean {
    return this.#bufferedBytes === 0;
  }

  /** @throws RangeError if a message is compressed. The client does not support compression. */
  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#bufferedBytes += chunk.length;
    if (this.#bufferedBytes < this.#wantedBytes) return;
    const bytes = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks);
    this.#keep(bytes.subarray(this.#emitComplete(bytes)));
  }

  /** Emits all complete messages and returns the offset of the first incomplete frame. */
  #emitComplete(bytes: Buffer): number {
    let at = 0;
    for (;;) {
      this.#wantedBytes = prefixBytes;
      if (bytes.length - at < prefixBytes) return at;
      if (bytes[at] !== 0) throw new RangeError('compressed messages are not supported');
      this.#wantedBytes += bytes.readUInt32BE(at + 1);
      if (bytes.length - at < this.#wantedBytes) return at;
      const end = at + this.#wantedBytes;
      this.#onMessage(bytes.subarray(at + prefixBytes, end));
      at = end;
    }
  }

  #keep(rest: Buffer): void {
    this.#chunks = rest.length === 0 ? [] : [rest];
    this.#bufferedBytes = rest.length;
  }
}
