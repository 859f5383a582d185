import { lengthBytes, RecordSplitter, writeLength } from '../../../api/record-splitter.ts';
import { limits } from '../../../shared/keys/size-limits.ts';
import { KeyRecord } from '../tree/key-record.ts';

// Builds StageRestoreCommand.records. Keys use the store's in-memory encoding, so nodes can copy them without
// re-encoding.

export class StagedRecordsWriter {
  #bytes = Buffer.alloc(0);
  #used = 0;

  /** Appends a key record from a backup, after clearing (in place) the fields that a restore does not preserve. */
  add(record: KeyRecord): void {
    record.dropLease();
    record.modRevision = 0;
    if (record.createRevision === 0 || record.version === 0) {
      record.createRevision = 0;
      record.version = 1;
    }
    const start = this.#used + lengthBytes;
    const needed = start + record.writtenBytesMax;
    if (needed > this.#bytes.length) this.#bytes = Buffer.concat([this.#bytes], start + needed);
    this.#used = record.write(this.#bytes, start);
    writeLength(this.#bytes, start, this.#used);
  }

  /** Returns the records added since the last call. */
  take(): Buffer {
    const records = Buffer.from(this.#bytes.subarray(0, this.#used));
    this.#used = 0;
    return records;
  }
}

/** Throws a RangeError if the records are malformed. */
export function readStagedRecords(records: Uint8Array, take?: (record: KeyRecord) => void): void {
  const record = new KeyRecord();
  const splitter = new RecordSplitter((bytes, start, end) => {
    const isRead = record.read(bytes, start, end);
    if (!isRead || record.modRevision !== 0 || record.version === 0 || record.hasLease)
      throw new RangeError('invalid staged key record');
    checkSizes(record);
    take?.(record);
  });
  splitter.push(records);
  if (!splitter.isBetweenRecords) throw new RangeError('truncated record');
}

/** Throws a RangeError if the key is empty, or if the key or value exceeds its size limit. */
export function checkSizes({
  keyBytes,
  valueBytes,
}: Pick<KeyRecord, 'keyBytes' | 'valueBytes'>): void {
  if (keyBytes === 0) throw new RangeError('a key is empty');
  if (keyBytes > limits.keyBytesMax) throw new RangeError('a key is too long');
  if (valueBytes > limits.valueBytesMax) throw new RangeError('a value is too large');
}
