const limits = {
  /** More than the largest record has, which holds the remembered answers of one client. */
  recordBytesMax: 16 * 1024 * 1024,
} as const;

/** Before each record of a snapshot stands its length, big-endian, as mökv reads it. */
export const lengthBytes = 8;

/** Writes the length before a record. Its first 4 bytes are 0: a record is below 4 GiB. */
export function writeLength(bytes: Buffer, start: number, end: number): void {
  bytes.writeUInt32BE(0, start - lengthBytes);
  bytes.writeUInt32BE(end - start, start - lengthBytes / 2);
}

/** Gets a record, which lies from `start` to before `end`. A view of each would cost as much as reading it. */
type TakeRecord = (bytes: Buffer, start: number, end: number) => void;

/** Cuts a snapshot that arrives in pieces of any size into its records. */
export class RecordSplitter {
  readonly #take: TakeRecord;
  #expected: 'length' | 'record' = 'length';
  /** The size of the expected part, and how much of it earlier pieces brought. */
  #wanted = lengthBytes;
  #held = 0;
  #partial = Buffer.alloc(0);

  /** `take` must copy what it keeps: a record may share the memory of its piece. */
  constructor(take: TakeRecord) {
    this.#take = take;
  }

  /** Whether the snapshot may end here: no part of a record waits for the rest. */
  get isBetweenRecords(): boolean {
    return this.#expected === 'length' && this.#held === 0;
  }

  /** @throws RangeError for a record whose length is above the limit. */
  push(piece: Uint8Array): void {
    const bytes = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength);
    let at = 0;
    while (at < bytes.length) {
      if (this.isBetweenRecords) at = this.#takeWhole(bytes, at);
      if (at === bytes.length) return;
      const end = Math.min(at + this.#wanted - this.#held, bytes.length);
      const part = this.#assemble(bytes.subarray(at, end));
      at = end;
      if (part !== undefined) this.#accept(part);
    }
  }

  /** Takes the records that lie in the piece whole, as nearly all do, and returns where they end. */
  #takeWhole(bytes: Buffer, from: number): number {
    let at = from;
    while (at + lengthBytes <= bytes.length && bytes.readUInt32BE(at) === 0) {
      const length = bytes.readUInt32BE(at + lengthBytes / 2);
      const end = at + lengthBytes + length;
      if (end > bytes.length || length > limits.recordBytesMax) break;
      this.#take(bytes, at + lengthBytes, end);
      at = end;
    }
    return at;
  }

  /** @returns the expected part once it is complete. Only a part that came in several pieces is copied. */
  #assemble(piece: Buffer): Buffer | undefined {
    if (this.#held === 0 && piece.length === this.#wanted) return piece;
    if (this.#held === 0) this.#partial = Buffer.allocUnsafeSlow(this.#wanted);
    this.#held += piece.copy(this.#partial, this.#held);
    if (this.#held < this.#wanted) return undefined;
    this.#held = 0;
    return this.#partial;
  }

  #accept(part: Buffer): void {
    if (this.#expected === 'record') {
      this.#expect('length', lengthBytes);
      this.#take(part, 0, part.length);
      return;
    }
    const length = part.readBigUInt64BE();
    if (length > limits.recordBytesMax) throw new RangeError(`a record declares ${length} bytes`);
    if (length === 0n) this.#take(part, 0, 0);
    else this.#expect('record', Number(length));
  }

  #expect(part: 'length' | 'record', bytes: number): void {
    this.#expected = part;
    this.#wanted = bytes;
  }
}
