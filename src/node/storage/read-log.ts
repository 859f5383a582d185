import { messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import type { Entry } from '../raft/entry.ts';
import { corrupt, diskError } from './disk-error.ts';
import type { LogDatabase } from './log-database.ts';
import { decodeHead, decodeRecord, type Head, headKey, indexOfKey } from './log-records.ts';
import { type LoadedSegments, readSegments } from './read-segments.ts';
import type { Segment } from './segments.ts';
import { StoredLog } from './stored-log.ts';

export interface LoadedLog {
  /**
   * The log's metadata as of the last write, even if that write only appended to a segment and did not update LevelDB.
   */
  readonly head: Head;
  readonly log: StoredLog;
  readonly entries: Entry[];
}

/** The log and where its entries are stored: the oldest may be in LevelDB, and the rest are in segments. */
export interface LogOnDisk extends LoadedLog {
  /** LevelDB has no entry after this index. */
  readonly lastInDatabase: number;
  readonly segments: readonly Segment[];
}

/**
 * Reads the log and verifies that it exactly matches the last write, because LevelDB silently drops corrupt blocks and
 * returns corrupt values.
 */
export async function readLog(database: LogDatabase, path: string): Promise<LogOnDisk> {
  const reader = new LogReader(path);
  try {
    const rows = database.iterator({ fillCache: false, highWaterMarkBytes: limits.readAheadBytes });
    for await (const [key, value] of rows) reader.addRow(key, value);
  } catch (error) {
    if (errnoCodeOf(error) === 'LEVEL_CORRUPTION') {
      throw corrupt(path, messageOf(error), error);
    }
    throw diskError(path, error);
  }
  const { head, log } = reader.found;
  const lastInDatabase = log.last.index;
  const found = await readSegments(path, head);
  reader.addSegments(found);
  return { ...reader.finish(), lastInDatabase, segments: found.segments };
}

const limits = { readAheadBytes: 1024 * 1024 } as const;

export class LogReader {
  readonly #path: string;
  #found: LoadedLog | undefined;

  constructor(path: string) {
    this.#path = path;
  }

  /** The log as read so far. */
  get found(): LoadedLog {
    if (this.#found === undefined) throw this.#noHead();
    return this.#found;
  }

  /** Consumes the next LevelDB row. */
  addRow(key: Buffer, value: Buffer): void {
    if (this.#found === undefined) this.#found = this.#begin(key, value);
    else this.#addEntryRow(key, value);
  }

  /**
   * Adds the log entries from the segment files. Call after reading the last LevelDB row. Reads up to the last index in
   * the log's metadata (`head.last`), followed by any entries appended since that metadata was saved.
   */
  addSegments({ records, appended }: LoadedSegments): void {
    const { head, log } = this.found;
    this.#addThrough(head.last.index, records);
    if (appended === undefined) return;
    this.finish();
    this.#addThrough(appended.firstIndex + appended.records.length - 1, records);
    const { generation } = appended;
    const commitIndex = appended.commitIndex || head.commitIndex;
    this.#found = { ...this.found, head: { ...head, generation, commitIndex, last: log.last } };
  }

  /** Checks that the log ends at the position recorded in its metadata (`Head`). */
  finish(): LoadedLog {
    const { head, log } = this.found;
    const { last } = log;
    if (last.index !== head.last.index) {
      const problem = `the log ends at index ${last.index}, expected ${head.last.index}`;
      throw corrupt(this.#path, problem);
    }
    if (last.term !== head.last.term || last.chain !== head.last.chain) {
      throw corrupt(this.#path, `entry ${last.index} does not match the last entry written`);
    }
    return this.found;
  }

  #begin(key: Buffer, value: Buffer): LoadedLog {
    const head = key.equals(headKey) ? decodeHead(value) : undefined;
    if (head === undefined) throw this.#noHead();
    return { head, log: new StoredLog(head.base), entries: [] };
  }

  #addEntryRow(key: Buffer, value: Buffer): void {
    const expected = this.found.log.last.index + 1;
    const found = indexOfKey(key);
    if (found === undefined) throw corrupt(this.#path, `unknown key 0x${key.toString('hex')}`);
    if (found < expected) throw corrupt(this.#path, `entry ${found} should have been deleted`);
    if (found > expected) throw corrupt(this.#path, `entry ${expected} is missing`);
    this.#addRecord(value);
  }

  #addThrough(lastIndex: number, records: LoadedSegments['records']): void {
    for (let index = this.found.log.last.index + 1; index <= lastIndex; index += 1) {
      const record = records.get(index);
      if (record === undefined) throw corrupt(this.#path, `entry ${index} is missing`);
      this.#addRecord(record);
    }
  }

  #addRecord(value: Buffer): void {
    const { log, entries } = this.found;
    const { last } = log;
    const expected = last.index + 1;
    const record = decodeRecord(value, last.chain);
    if (record.type === 'damaged') {
      throw corrupt(this.#path, `entry ${expected} is corrupt: ${record.problem}`);
    }
    const { index, term } = record.entry;
    if (index !== expected || term < last.term) {
      const problem = `entry ${expected} is corrupt: found index ${index}, term ${term}`;
      throw corrupt(this.#path, problem);
    }
    log.append({ index, term, chain: record.chain });
    entries.push(record.entry);
  }

  #noHead(): Error {
    return corrupt(this.#path, 'the head record (term, vote and log bounds) is missing or corrupt');
  }
}
