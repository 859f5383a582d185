import { setImmediate } from 'node:timers/promises';
import type { Operation } from './level-database.ts';
import type { LogDatabase } from './log-database.ts';

const limits = {
  /** What LevelDB is handed before the event loop gets a turn. This takes about a millisecond. */
  operationsPerSlice: 512,
  bytesPerSlice: 1024 * 1024,
} as const;

const synced = { sync: true } as const;

/**
 * One atomic, synced batch of LevelDB. Nearly all are one slice, which is written with a single
 * call. A larger one is collected in a chained batch, which costs more and is freed only by the
 * garbage collector.
 */
export class LogBatch {
  readonly #database: LogDatabase;
  #slice: Operation[] = [];
  #sliceBytes = 0;
  #chained: ReturnType<LogDatabase['batch']> | undefined;

  constructor(database: LogDatabase) {
    this.#database = database;
  }

  /** Whether the caller should wait for `endSlice` before it adds more. */
  get isSliceFull(): boolean {
    return (
      this.#slice.length >= limits.operationsPerSlice || this.#sliceBytes >= limits.bytesPerSlice
    );
  }

  put(key: Buffer, value: Buffer): void {
    this.#slice.push({ type: 'put', key, value });
    this.#sliceBytes += value.length;
  }

  delete(key: Buffer): void {
    this.#slice.push({ type: 'del', key });
  }

  endSlice(): Promise<void> {
    this.#chain();
    return setImmediate();
  }

  write(): Promise<void> {
    if (this.#chained === undefined) return this.#database.writeEncoded(this.#slice, synced);
    return this.#chain().write(synced);
  }

  #chain(): ReturnType<LogDatabase['batch']> {
    this.#chained ??= this.#database.batch();
    for (const operation of this.#slice) {
      if (operation.type === 'put') this.#chained.put(operation.key, operation.value);
      else this.#chained.del(operation.key);
    }
    this.#slice = [];
    this.#sliceBytes = 0;
    return this.#chained;
  }
}
