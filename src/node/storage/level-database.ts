// This file is loaded lazily, because the bundler cannot resolve the names of a lazily imported
// CommonJS package.
import { Level } from 'level';
import { invariant } from '../../shared/invariant.ts';

export type Operation =
  | { readonly type: 'put'; readonly key: Buffer; readonly value: Buffer }
  | { readonly type: 'del'; readonly key: Buffer };

interface WriteOptions {
  readonly sync: boolean;
}

/**
 * A LevelDB with bytes as keys and values. It does not compress, so that verifyTables can read its
 * files.
 */
export class LevelDatabase extends Level<Buffer, Buffer> {
  /** The method by which abstract-level hands a batch to its implementation. */
  declare protected _batch: (
    operations: readonly Operation[],
    options: WriteOptions,
  ) => Promise<void>;

  /** This method of classic-level first moves the write-ahead log into a table, and begins a new one. */
  declare compactRange: (start: Buffer, end: Buffer) => Promise<void>;

  constructor(path: string, createIfMissing: boolean) {
    super(path, {
      keyEncoding: 'buffer',
      valueEncoding: 'buffer',
      createIfMissing,
      compression: false,
      errorIfExists: createIfMissing,
    });
  }

  /** The same as `batch`, without the encodings, hooks and events, which bytes do not need. */
  writeEncoded(operations: readonly Operation[], options: WriteOptions): Promise<void> {
    invariant(this.status === 'open', 'LevelDB is written only while it is open');
    return this._batch(operations, options);
  }
}
