import { clusterVersions } from '../../shared/cluster/cluster-identity.ts';
import { syncPath } from '../../shared/files/replace-files.ts';
import { invariant } from '../../shared/invariant.ts';
import type { Entry } from '../raft/entry.ts';
import type { HardState, Write } from '../raft/persistence.ts';
import type { HighWaterMark, Mark } from './high-water-mark.ts';
import type { Operation } from './level-database.ts';
import type { LogDatabase } from './log-database.ts';
import { encodeHead, encodeRecord, entryKey, type Head, headKey } from './log-records.ts';
import type { DirectoryFormat } from './node-file.ts';
import type { LogOnDisk } from './read-log.ts';
import type { Segment, Segments } from './segments.ts';
import type { IndexRange, StoredLog } from './stored-log.ts';

const limits = {
  /**
   * Maximum compacted entries deleted from LevelDB per batch; later batches delete the rest. A snapshot may cover
   * 100,000 entries, and an acknowledgment should not wait for all of them.
   */
  compactedPerChangeMax: 256,
  /**
   * Size of the reusable buffer for encoding writes. Most frames fit, and only the part that has been used becomes
   * resident.
   */
  frameMemoryBytes: 4 * 1024 * 1024,
} as const;

export type LogChange = Omit<Write, 'sequence'>;

export interface LogStoreParts {
  readonly database: LogDatabase;
  readonly segments: Segments;
  readonly format: DirectoryFormat;
  readonly highWaterMark: HighWaterMark;
  readonly found: LogOnDisk;
}

/**
 * Persists the log and hard state. The caller must apply one change at a time and stop after a failure: LevelDB keeps
 * acknowledging writes after a failed append, but loses them.
 *
 * LevelDB writes each byte about three times, and its flushes delay synced writes, so entries are appended to segment
 * files, one checksummed frame per write. LevelDB locks the directory and stores the head record: the term, vote,
 * cluster identity and log bounds. A change to both writes the frame first, and startup ignores that frame unless the
 * matching head was stored.
 */
export class LogStore {
  readonly nodeId: string;
  readonly #database: LogDatabase;
  readonly #segments: Segments;
  readonly #format: DirectoryFormat;
  readonly #highWaterMark: HighWaterMark;
  readonly #log: StoredLog;
  /**
   * Encoding buffer, reused for every frame. Allocating a buffer costs more than copying the data, and its memory would
   * linger until garbage collection.
   */
  readonly #frameMemory = Buffer.allocUnsafeSlow(limits.frameMemoryBytes);
  #generation: number;
  #hardState: HardState;
  #commitIndex: number | undefined;
  #compactTo = 0;
  #lastInDatabase: number;

  constructor({ database, segments, format, highWaterMark, found }: LogStoreParts) {
    this.#database = database;
    this.#segments = segments;
    this.#format = format;
    this.#highWaterMark = highWaterMark;
    this.nodeId = found.head.nodeId;
    this.#log = found.log;
    this.#generation = found.head.generation;
    this.#hardState = found.head.hardState;
    this.#commitIndex = found.head.commitIndex;
    this.#lastInDatabase = found.lastInDatabase;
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

  /** The last index that has been compacted into a snapshot. */
  get baseIndex(): number {
    return this.#log.base.index;
  }

  get segments(): readonly Segment[] {
    return this.#segments.all;
  }

  /** Resolves once the change is durable. The change is atomic across crashes. */
  async apply(change: LogChange): Promise<void> {
    const { hardState, resetTo, truncateFrom, entries } = change;
    this.#generation += 1;
    if (hardState !== undefined) this.#adopt(hardState);
    this.#commitIndex = change.commitIndex ?? this.#commitIndex;
    this.#compactTo = Math.max(this.#compactTo, change.compactTo ?? 0);
    const isAppend =
      entries.length > 0 &&
      (hardState ?? resetTo ?? truncateFrom ?? change.renewsFiles) === undefined &&
      this.#compactTo <= this.#log.base.index;
    if (isAppend && this.#hasSegments) await this.#appendFrame(entries, { awaitsHead: false });
    else await this.#applyWithHead(change);
    this.#highWaterMark.advance(markOf({ generation: this.#generation, last: this.#log.last }));
  }

  /** Rotates to new files and removes old segments that have no entries after `compactTo`. */
  async renew(compactTo: number): Promise<void> {
    await this.apply({ compactTo, entries: [], renewsFiles: true });
    await this.#highWaterMark.flush();
  }

  async close(): Promise<void> {
    await this.#highWaterMark.close();
    await this.#segments.close();
    await this.#database.close();
  }

  /** Until the directory format allows segments, entries are written to LevelDB so that the node can be downgraded. */
  get #hasSegments(): boolean {
    return this.#format.allows(clusterVersions.segments);
  }

  async #applyWithHead(change: LogChange): Promise<void> {
    const { resetTo, truncateFrom, entries, renewsFiles = resetTo !== undefined } = change;
    const log = this.#log;
    const batch: Operation[] = [];
    if (renewsFiles) await this.#segments.seal();
    if (resetTo !== undefined) this.#remove(batch, log.reset(resetTo.index, resetTo.term));
    if (truncateFrom !== undefined) this.#remove(batch, log.truncate(truncateFrom));
    this.#lastInDatabase = Math.min(this.#lastInDatabase, log.last.index);
    if (!this.#hasSegments) this.#put(batch, entries);
    else if (entries.length > 0) await this.#appendFrame(entries, { awaitsHead: true });
    const hasRows = log.base.index < this.#lastInDatabase;
    const entriesMax =
      hasRows && !renewsFiles ? limits.compactedPerChangeMax : Number.POSITIVE_INFINITY;
    this.#remove(batch, log.compact(this.#compactTo, entriesMax));
    batch.push({ type: 'put', key: headKey, value: encodeHead(this.#head()) });
    await this.#database.writeEncoded(batch, { sync: true });
    // LevelDB keeps a deleted row in its files until it compacts them.
    if (renewsFiles) await this.#database.compactRange(headKey, entryKey(log.base.index));
    // Sync the directory, because LevelDB may have created a file and does not fsync new directory entries.
    await syncPath(this.path);
    this.#segments.removeUnused(log);
  }

  #appendFrame(entries: readonly Entry[], { awaitsHead }: { awaitsHead: boolean }): Promise<void> {
    let used = 0;
    const allocate = (bytes: number): Buffer => {
      if (used + bytes > limits.frameMemoryBytes) return Buffer.allocUnsafeSlow(bytes);
      used += bytes;
      return this.#frameMemory.subarray(used - bytes, used);
    };
    return this.#segments.append({
      generation: this.#generation,
      commitIndex: this.#commitIndex ?? 0,
      awaitsHead,
      firstIndex: this.#log.last.index + 1,
      records: entries.map((entry) => this.#nextRecord(entry, allocate)),
    });
  }

  #put(batch: Operation[], entries: readonly Entry[]): void {
    for (const entry of entries) {
      batch.push({ type: 'put', key: entryKey(entry.index), value: this.#nextRecord(entry) });
      this.#lastInDatabase = entry.index;
    }
  }

  /**
   * Deletes a range of entries from LevelDB. Entries in segment files are not erased. They become obsolete when they
   * fall outside the log bounds in the metadata record (`Head`), or when a later append replaces them.
   */
  #remove(batch: Operation[], { from, to }: IndexRange): void {
    for (let index = from; index <= Math.min(to, this.#lastInDatabase); index += 1) {
      batch.push({ type: 'del', key: entryKey(index) });
    }
  }

  #nextRecord(entry: Entry, allocate?: (bytes: number) => Buffer): Buffer {
    const { index, term } = entry;
    this.#checkTerm(term);
    const { bytes, chain } = encodeRecord(entry, this.#log.last.chain, allocate);
    this.#log.append({ index, term, chain });
    return bytes;
  }

  #adopt(hardState: HardState): void {
    const { term } = this.#hardState;
    invariant(hardState.term >= term, `term moved backward from ${term} to ${hardState.term}`);
    this.#hardState = hardState;
  }

  #checkTerm(term: number): void {
    invariant(
      term <= this.#hardState.term,
      `the stored log is at term ${term}, which is higher than the current Raft term`,
    );
  }

  #head(): Head {
    const { base, last } = this.#log;
    this.#checkTerm(last.term);
    return {
      generation: this.#generation,
      nodeId: this.nodeId,
      hardState: this.#hardState,
      base,
      last,
      commitIndex: this.#commitIndex,
    };
  }
}

export function markOf({ generation, last }: Pick<Head, 'generation' | 'last'>): Mark {
  return { generation, lastIndex: last.index, chain: last.chain };
}
