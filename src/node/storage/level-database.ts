// Wraps the `level` package so that it can be loaded lazily. Callers import this module dynamically instead of `level`
// itself, because the bundler cannot resolve the named exports of a dynamically imported CommonJS package.
import { Level } from 'level';
import { invariant } from '../../shared/invariant.ts';

export type Operation =
  | { readonly type: 'put'; readonly key: Buffer; readonly value: Buffer }
  | { readonly type: 'del'; readonly key: Buffer };

interface WriteOptions {
  readonly sync: boolean;
}

/** A LevelDB with binary keys and values. Compression is disabled so that verifyTables can read its files. */
export class LevelDatabase extends Level<Buffer, Buffer> {
  /** The abstract-level hook that passes a batch to the implementation. */
  declare protected _batch: (
    operations: readonly Operation[],
    options: WriteOptions,
  ) => Promise<void>;

  /** Provided by classic-level. It first flushes the write-ahead log to a table and starts a new log. */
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

  /** Like `batch`, but skips encodings, hooks and events, which are not needed for raw buffers. */
  writeEncoded(operations: readonly Operation[], options: WriteOptions): Promise<void> {
    invariant(this.status === 'open', 'cannot write to a LevelDB that is not open');
    return this._batch(operations, options);
  }
}
