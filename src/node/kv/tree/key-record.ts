import { copySlice } from '../../../shared/keys/stored-bytes.ts';
import { typeInStamp } from '../../../shared/keys/value-type.ts';
import { FieldReader, varintBytes } from '../protobuf-fields.ts';
import { isStampSize } from '../stamp.ts';
import { numbersBytesMax, type PackedItem, tagEnd, tags, writeNumbers } from './packed-item.ts';

const noFields = new FieldReader(Buffer.alloc(0));

/**
 * Decodes packed items in place from a snapshot or page, without allocating strings. Its fields describe the last item
 * read.
 */
export class KeyRecord {
  #fields = noFields;
  start = 0;
  end = 0;
  keyStart = 0;
  keyBytes = 0;
  valueStart = 0;
  valueBytes = 0;
  stampBytes = 0;
  createRevision = 0;
  modRevision = 0;
  version = 0;
  expiresAtMs = 0;
  leaseId = 0;
  #numbersStart = 0;
  /** Offset of the lease alias field. Equals `end` if there is no alias. */
  #aliasStart = 0;

  get bytes(): Buffer {
    return this.#fields.buffer;
  }

  packed(): PackedItem {
    return copySlice(this.bytes, this.start, this.end) as PackedItem;
  }

  get valueType(): number {
    return typeInStamp(this.stampBytes, this.bytes[this.#numbersStart - 1]);
  }

  get hasLease(): boolean {
    return this.leaseId !== 0 || this.#aliasStart < this.end;
  }

  dropLease(): void {
    this.leaseId = 0;
    this.#aliasStart = this.end;
  }

  get writtenBytesMax(): number {
    return this.end - this.start + numbersBytesMax;
  }

  /**
   * Copies the last record read into `target`, re-encoding its numeric fields (such as revisions) from this object so
   * that the caller can change them first. Returns the end offset in `target`.
   */
  write(target: Buffer, at: number): number {
    const { bytes, start, end } = this;
    const copied = bytes.copy(target, at, start, this.#numbersStart);
    const numbersEnd = writeNumbers(target, at + copied, this);
    if (this.#aliasStart === end) return numbersEnd;
    return numbersEnd + bytes.copy(target, numbersEnd, this.#aliasStart, end);
  }

  /** Decodes a record encoded by `pack`. Returns false for any other record. */
  read(bytes: Buffer, start: number, end: number): boolean {
    if (bytes !== this.bytes) this.#fields = new FieldReader(bytes);
    const fields = this.#fields;
    fields.at = start;
    this.start = start;
    this.end = end;
    this.keyBytes = fields.consumeTag(tags.key, end) ? this.#skipBytes() : -1;
    this.keyStart = fields.at - this.keyBytes;
    if (this.keyBytes < 0) return false;
    this.valueBytes = fields.consumeTag(tags.value, end) ? this.#skipBytes() : -1;
    this.valueStart = fields.at - this.valueBytes;
    this.stampBytes = fields.consumeTag(tags.stamp, end) ? this.#skipBytes() : 0;
    if (this.stampBytes !== 0 && !isStampSize(this.stampBytes)) return false;
    this.#numbersStart = fields.at;
    this.createRevision = this.#number(tags.createRevision);
    this.modRevision = this.#number(tags.modRevision);
    this.version = this.#number(tags.version);
    this.expiresAtMs = this.#number(tags.expiresAtMs);
    this.leaseId = this.#number(tags.leaseId);
    this.#aliasStart = fields.at;
    if (fields.consumeTwoByteTag(tags.leaseAlias, tagEnd, end) && this.#skipBytes() <= 0)
      return false;
    return this.valueBytes >= 0 && fields.at === end;
  }

  /**
   * Skips a length-delimited field and returns its length. Returns -1 if it overruns the record or its length varint is
   * padded: replicas compare these bytes, so the encoding must be canonical.
   */
  #skipBytes(): number {
    const fields = this.#fields;
    const start = fields.at;
    const fieldEnd = fields.fieldEnd(this.end);
    if (fieldEnd === undefined) return -1;
    const length = fieldEnd - fields.at;
    if (fields.at - start !== varintBytes(length)) return -1;
    fields.at = fieldEnd;
    return length;
  }

  /**
   * Reads the varint field with this tag, or returns 0 if it is absent. If the field is malformed, moves the read
   * position past the end of the record so that `read` returns false.
   */
  #number(tag: number): number {
    const fields = this.#fields;
    if (!fields.consumeTwoByteTag(tag, tagEnd, this.end)) return 0;
    const number = fields.varint(this.end);
    if (number === undefined) fields.at = this.end + 1;
    return number ?? 0;
  }
}
