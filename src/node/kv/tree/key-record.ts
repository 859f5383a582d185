import { FieldReader, varintBytes } from '../../../shared/protobuf-fields.ts';
import { copyOfPart } from '../../../shared/stored-bytes.ts';
import { isStampSize } from '../stamp.ts';
import { type PackedItem, tagEnd, tags } from './packed-item.ts';

/** Reads packed items where they lie in a snapshot or a page, without making a string. It holds the last one. */
export class KeyRecord {
  #fields = new FieldReader(Buffer.alloc(0));
  start = 0;
  end = 0;
  keyStart = 0;
  keyBytes = 0;
  valueBytes = 0;
  stampBytes = 0;
  createRevision = 0;
  modRevision = 0;
  version = 0;
  expiresAtMs = 0;
  leaseId = 0;

  get bytes(): Buffer {
    return this.#fields.buffer;
  }

  packed(): PackedItem {
    return copyOfPart(this.bytes, this.start, this.end) as PackedItem;
  }

  /** Reads what `pack` writes. Returns false for any other record. */
  read(bytes: Buffer, start: number, end: number): boolean {
    if (bytes !== this.bytes) this.#fields = new FieldReader(bytes);
    const fields = this.#fields;
    fields.at = start;
    this.start = start;
    this.end = end;
    this.keyBytes = fields.takes(tags.key, end) ? this.#skipBytes() : -1;
    this.keyStart = fields.at - this.keyBytes;
    if (this.keyBytes < 0 || this.keyStart !== start + 1 + varintBytes(this.keyBytes)) return false;
    this.valueBytes = fields.takes(tags.value, end) ? this.#skipBytes() : -1;
    this.stampBytes = fields.takes(tags.stamp, end) ? this.#skipBytes() : 0;
    if (this.stampBytes !== 0 && !isStampSize(this.stampBytes)) return false;
    this.createRevision = this.#number(tags.createRevision);
    this.modRevision = this.#number(tags.modRevision);
    this.version = this.#number(tags.version);
    this.expiresAtMs = this.#number(tags.expiresAtMs);
    this.leaseId = this.#number(tags.leaseId);
    if (fields.takesBoth(tags.leaseAlias, tagEnd, end) && this.#skipBytes() <= 0) return false;
    return this.valueBytes >= 0 && fields.at === end;
  }

  /** Returns their number, or -1 when they do not end within the record. */
  #skipBytes(): number {
    const fields = this.#fields;
    const fieldEnd = fields.fieldEnd(this.end);
    if (fieldEnd === undefined) return -1;
    const length = fieldEnd - fields.at;
    fields.at = fieldEnd;
    return length;
  }

  /** 0 when the field does not come next. One that cannot be read leaves the reader beyond the end. */
  #number(tag: number): number {
    const fields = this.#fields;
    if (!fields.takesBoth(tag, tagEnd, this.end)) return 0;
    const number = fields.varint(this.end);
    if (number === undefined) fields.at = this.end + 1;
    return number ?? 0;
  }
}
