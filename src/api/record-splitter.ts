const limits = {
  /**
   * Maximum size of a snapshot record. The largest records are client sessions, each of which holds all the write
   * results stored to deduplicate one client's retries.
   */
  recordBytesMax: 16 * 1024 * 1024,
} as const;

/** Size of the big-endian length prefix on each snapshot record. Matches Go mökv's format. */
export const lengthBytes = 8;

/** Writes a record's length prefix. The high 4 bytes are 0 because records are smaller than 4 GiB. */
export function writeLength(bytes: Buffer, start: number, end: number): void {
  bytes.writeUInt32BE(0, start - lengthBytes);
  bytes.writeUInt32BE(end - start, start - lengthBytes / 2);
}

/**
 * Receives a record as the range [start, end) of `bytes`. Allocating a subarray per record would cost as much as
 * parsing it.
 */
type RecordHandler = (bytes: Buffer, start: number, end: number) => void;

/** Splits a snapshot that arrives in arbitrary chunks into records. */
export class RecordSplitter {
  readonly #onRecord: RecordHandler;
  #expected: 'length' | 'record' = 'length';
  /** The size in bytes of the length prefix or record being read. */
  #wanted = lengthBytes;
  #buffered = 0;
  #partial = Buffer.alloc(0);

  /** The callback must copy any bytes it retains, because a record may share memory with the input chunk. */
  constructor(onRecord: RecordHandler) {
    this.#onRecord = onRecord;
  }

  /** True if no partial record is buffered, so the snapshot can validly end here. */
  get isBetweenRecords(): boolean {
    return this.#expected === 'length' && this.#buffered === 0;
  }

  /** @throws RangeError if a record exceeds the size limit. */
  push(chunk: Uint8Array): void {
    const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength);
    let at = 0;
    while (at < bytes.length) {
      if (this.isBetweenRecords) at = this.#emitComplete(bytes, at);
      if (at === bytes.length) return;
      const end = Math.min(at + this.#wanted - this.#buffered, bytes.length);
      const part = this.#assemble(bytes.subarray(at, end));
      at = end;
      if (part !== undefined) this.#accept(part);
    }
  }

  /** Fast path: emits the records that are fully contained in the chunk and returns the offset after the last one. */
  #emitComplete(bytes: Buffer, from: number): number {
    let at = from;
    while (at + lengthBytes <= bytes.length && bytes.readUInt32BE(at) === 0) {
      const length = bytes.readUInt32BE(at + lengthBytes / 2);
      const end = at + lengthBytes + length;
      if (end > bytes.length || length > limits.recordBytesMax) break;
      this.#onRecord(bytes, at + lengthBytes, end);
      at = end;
    }
    return at;
  }

  /** Returns the length prefix or record once it is complete. Copies only if it spans several chunks. */
  #assemble(chunk: Buffer): Buffer | undefined {
    if (this.#buffered === 0 && chunk.length === this.#wanted) return chunk;
    if (this.#buffered === 0) this.#partial = Buffer.allocUnsafeSlow(this.#wanted);
    this.#buffered += chunk.copy(this.#partial, this.#buffered);
    if (this.#buffered < this.#wanted) return undefined;
    this.#buffered = 0;
    return this.#partial;
  }

  #accept(part: Buffer): void {
    if (this.#expected === 'record') {
      this.#expect('length', lengthBytes);
      this.#onRecord(part, 0, part.length);
      return;
    }
    const length = part.readBigUInt64BE();
    if (length > limits.recordBytesMax)
      throw new RangeError(`record length of ${length} bytes exceeds the limit`);
    if (length === 0n) this.#onRecord(part, 0, 0);
    else this.#expect('record', Number(length));
  }

  #expect(part: 'length' | 'record', bytes: number): void {
    this.#expected = part;
    this.#wanted = bytes;
  }
}
