import { byteAt } from './frame-reader.ts';
import { type HeaderField, headerField, staticTable } from './header-field.ts';
import { decodeHuffman } from './huffman.ts';
import { ConnectionError, errorCode } from './protocol.ts';

const limits = {
  /** The largest HPACK integer accepted. No valid index, string length or table size exceeds it. */
  integerMax: 1 << 20,
  /** The default dynamic table size, which this server never changes (RFC 9113 §6.5.2). */
  sizeBytesMax: 4096,
} as const;

/** Receives a header block's fields in order. */
export interface FieldSink {
  add(field: HeaderField): void;
}

/**
 * Decodes HPACK (RFC 7541). Each connection has one decoder, which must decode every block. A repeated field costs only
 * a table lookup.
 */
export class HpackDecoder {
  readonly #table = new DynamicTable();
  #bytes: Buffer = Buffer.alloc(0);
  #at = 0;
  #end = 0;

  /** Decodes a header block into `fields`. @throws ConnectionError (COMPRESSION_ERROR) if it is malformed */
  decode(bytes: Buffer, start: number, end: number, fields: FieldSink): void {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    this.#readSizeUpdates();
    while (this.#at < end) this.#readField(fields);
    this.#bytes = emptyBuffer;
  }

  /** Applies dynamic table size updates, which are only allowed before a block's first field (RFC 7541 §4.2). */
  #readSizeUpdates(): void {
    while (this.#at < this.#end && (byteAt(this.#bytes, this.#at) & 0xe0) === 0x20) {
      if (!this.#table.resize(this.#readInteger(0x1f)))
        throw compressionError('dynamic table size exceeds the limit');
    }
  }

  #readField(fields: FieldSink): void {
    const first = byteAt(this.#bytes, this.#at);
    if (first >= 0x80) {
      fields.add(this.#lookUp(this.#readInteger(0x7f)));
    } else if (first >= 0x40) {
      const field = this.#readLiteral(0x3f);
      this.#table.add(field);
      fields.add(field);
    } else if (first < 0x20) {
      fields.add(this.#readLiteral(0x0f));
    } else {
      throw compressionError('dynamic table size update after the first field');
    }
  }

  #readLiteral(prefixMask: number): HeaderField {
    const index = this.#readInteger(prefixMask);
    const name = index === 0 ? this.#readString() : this.#lookUp(index).name;
    return headerField(name, this.#readString());
  }

  #lookUp(index: number): HeaderField {
    const field =
      index <= staticTable.length
        ? staticTable[index - 1]
        : this.#table.get(index - staticTable.length - 1);
    if (field === undefined) throw compressionError('index out of range');
    return field;
  }

  #readString(): string {
    const isHuffman = this.#next() >= 0x80;
    this.#at -= 1;
    const start = this.#skipString();
    const end = this.#at;
    return isHuffman
      ? decodeHuffman(this.#bytes, start, end)
      : this.#bytes.toString('latin1', start, end);
  }

  /** Reads a string's length and skips past its contents. @returns the string's start offset */
  #skipString(): number {
    const length = this.#readInteger(0x7f);
    const start = this.#at;
    if (length > this.#end - start) throw compressionError('truncated string');
    this.#at = start + length;
    return start;
  }

  /**
   * Reads an integer (RFC 7541 §5.1).
   * @param prefixMask selects the integer's bits in the first byte
   */
  #readInteger(prefixMask: number): number {
    let value = this.#next() & prefixMask;
    if (value < prefixMask) return value;
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#next();
      value += (byte & 0x7f) * factor;
      if (value > limits.integerMax || factor > limits.integerMax)
        throw compressionError('integer too large');
      if (byte < 0x80) return value;
    }
  }

  #next(): number {
    if (this.#at >= this.#end) throw compressionError('unexpected end of block');
    const byte = byteAt(this.#bytes, this.#at);
    this.#at += 1;
    return byte;
  }
}

const emptyBuffer = Buffer.alloc(0);

function compressionError(reason: string): ConnectionError {
  return new ConnectionError(errorCode.compressionError, `malformed header block: ${reason}`);
}

/** The maximum number of table entries (a power of two), since each entry has 32 bytes of overhead. */
const slots = limits.sizeBytesMax / 32;

/** The HPACK dynamic table: header fields added by the peer's encoder, newest first (RFC 7541 §2.3.2). */
class DynamicTable {
  readonly #fields: (HeaderField | undefined)[] = new Array(slots).fill(undefined);
  /** The position of the newest field. */
  #head = 0;
  #count = 0;
  #sizeBytes = 0;
  #capacityBytes: number = limits.sizeBytesMax;

  /** @param age 0 for the newest field */
  get(age: number): HeaderField | undefined {
    return age < this.#count ? this.#fields[(this.#head + age) % slots] : undefined;
  }

  /** Adds a field. A field larger than the table's capacity empties the table (RFC 7541 §4.4). */
  add(field: HeaderField): void {
    this.#evictTo(this.#capacityBytes - field.sizeBytes);
    if (field.sizeBytes > this.#capacityBytes) return;
    this.#head = (this.#head + slots - 1) % slots;
    this.#fields[this.#head] = field;
    this.#count += 1;
    this.#sizeBytes += field.sizeBytes;
  }

  /** @returns false when the size exceeds the limit */
  resize(capacityBytes: number): boolean {
    if (capacityBytes > limits.sizeBytesMax) return false;
    this.#capacityBytes = capacityBytes;
    this.#evictTo(capacityBytes);
    return true;
  }

  #evictTo(sizeBytes: number): void {
    while (this.#count > 0 && this.#sizeBytes > sizeBytes) {
      this.#count -= 1;
      const at = (this.#head + this.#count) % slots;
      this.#sizeBytes -= this.#fields[at]?.sizeBytes ?? 0;
      this.#fields[at] = undefined;
    }
  }
}
