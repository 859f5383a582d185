import { invariant } from '../../shared/invariant.ts';
import type { HardState, Write } from '../raft/persistence.ts';
import type { HighWaterMark, Mark } from './high-water-mark.ts';
import { LogBatch } from './log-batch.ts';
import type { LogDatabase } from './log-database.ts';
import type { LogDirectory } from './log-files.ts';
import { encodeRecord, entryKey, type Head, HeadEncoder, headKey } from './log-records.ts';
import type { FoundLog, IndexRange, StoredLog } from './stored-log.ts';

export type LogChange = Omit<Write, 'sequence'>;

/**
 * The log and the hard state in LevelDB. The caller makes one change at a time, and none after a
 * failure: LevelDB continues after a failed append, but loses what it acknowledges from then on.
 */
export class LogStore {
  readonly #database: LogDatabase;
  readonly #directory: LogDirectory;
  readonly #highWaterMark: HighWaterMark;
  readonly #nodeId: string;
  readonly #heads = new HeadEncoder();
  readonly #log: StoredLog;
  #generation: number;
  #hardState: HardState;
  #commitIndex: number | undefined;
  #compactTo = 0;

  constructor({ database, directory, highWaterMark, found }: LogStoreParts) {
    this.#database = database;
    this.#directory = directory;
    this.#highWaterMark = highWaterMark;
    this.#nodeId = found.head.nodeId;
    this.#log = found.log;
    this.#generation = found.head.generation;
    this.#hardState = found.head.hardState;
    this.#commitIndex = found.head.commitIndex;
  }

  get path(): string {
    return this.#database.location;
  }

  get hardState(): HardState {
    return this.#hardState;
  }

  get commitIndex(): number | undefined {
    return this.#commitIndex;
  }

  /** Writes one synced batch. The change is durable when this resolves. */
  async apply(change: LogChange): Promise<void> {
    const batch = new LogBatch(this.#database);
    if (change.hardState !== undefined) this.#adopt(change.hardState);
    this.#commitIndex = change.commitIndex ?? this.#commitIndex;
    const { resetTo, truncateFrom } = change;
    if (resetTo !== undefined) await remove(batch, this.#log.reset(resetTo.index, resetTo.term));
    if (truncateFrom !== undefined) await remove(batch, this.#log.truncate(truncateFrom));
    let bytes = 0;
    for (const entry of change.entries) {
      const { index, term } = entry;
      const record = encodeRecord(entry, this.#log.last.chain);
      this.#log.append({ index, term, chain: record.chain });
      batch.put(entryKey(index), record.bytes);
      bytes += record.bytes.length;
      if (batch.isSliceFull) await batch.endSlice();
    }
    this.#compactTo = Math.max(this.#compactTo, change.compactTo ?? 0);
    if (this.#compactTo > this.#log.base.index) {
      await remove(batch, this.#log.compact(this.#compactTo, limits.compactedPerChangeMax));
    }
    const head = this.#nextHead();
    batch.put(headKey, this.#heads.encode(head));
    await batch.write();
    await this.#directory.appended(bytes);
    this.#highWaterMark.advance(markOf(head));
  }

  async close(): Promise<void> {
    await this.#highWaterMark.close();
    await this.#directory.close();
    await this.#database.close();
  }

  #adopt(hardState: HardState): void {
    const { term } = this.#hardState;
    invariant(hardState.term >= term, `term ${hardState.term} after term ${term}`);
    this.#hardState = hardState;
  }

  #nextHead(): Head {
    this.#generation += 1;
    const { base, last } = this.#log;
    invariant(last.term <= this.#hardState.term, `the log is at term ${last.term}, ahead of Raft`);
    return {
      generation: this.#generation,
      nodeId: this.#nodeId,
      hardState: this.#hardState,
      base,
      last,
      commitIndex: this.#commitIndex,
    };
  }
}

export interface LogStoreParts {
  readonly database: LogDatabase;
  readonly directory: LogDirectory;
  readonly highWaterMark: HighWaterMark;
  readonly found: FoundLog;
}

export function markOf(head: Head): Mark {
  return { generation: head.generation, lastIndex: head.last.index, chain: head.last.chain };
}

const limits = {
  /**
   * How many covered entries one batch deletes; later batches delete the rest. A snapshot may cover
   * a hundred thousand, and no acknowledgement should wait for all of them.
   */
  compactedPerChangeMax: 256,
} as const;

async function remove(batch: LogBatch, { from, to }: IndexRange): Promise<void> {
  for (let index = from; index <= to; index += 1) {
    batch.delete(entryKey(index));
    if (batch.isSliceFull) await batch.endSlice();
  }
}
