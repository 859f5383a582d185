import { type FileHandle, mkdir, open, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { writeDataFile, writeFully } from '../../../src/node/storage/directory.ts';
import type { Operation } from '../../../src/node/storage/level-database.ts';

const limits = { journalBytes: 16 * 1024 } as const;

interface WriteOptions {
  readonly sync: boolean;
}

/**
 * Replaces the `level` package, whose native code cannot use simulated files. Reproduces the LevelDB behavior that the
 * storage must handle: a batch is one journal record, corrupt records are silently dropped, a new journal's directory
 * entry is not synced, and opening the database writes the recovered data to a table.
 */
export class Level {
  readonly location: string;
  status: 'opening' | 'open' | 'closed' = 'opening';
  readonly #createIfMissing: boolean;
  /** Values by key, with keys decoded as Latin-1. */
  readonly #rows = new Map<string, Buffer>();
  #lastNumber = 0;
  #journal: { readonly handle: FileHandle; end: number } | undefined;

  constructor(location: string, { createIfMissing }: { readonly createIfMissing: boolean }) {
    this.location = location;
    this.#createIfMissing = createIfMissing;
  }

  async open(): Promise<void> {
    if (this.#createIfMissing) await mkdir(this.location, { recursive: true });
    const names = (await readdir(this.location)).filter(isDatabaseFile).sort();
    const table = names.findLastIndex((name) => name.endsWith('.table'));
    if (table === -1 && !this.#createIfMissing) throw new Error('it has no table');
    for (const name of names.slice(table)) {
      for (const batch of decodeBatches(await readFile(join(this.location, name)))) {
        this.#apply(batch);
      }
    }
    this.#lastNumber = Number.parseInt(names.at(-1) ?? '0', 10);
    await this.compactRange();
    this.status = 'open';
  }

  /** Replaces all files with a single table. */
  async compactRange(): Promise<void> {
    const names = (await readdir(this.location)).filter(isDatabaseFile);
    const rows = [...this.iterator()].map(([key, value]) => ({ type: 'put', key, value }) as const);
    await writeDataFile(this.#nextPath('table'), encodeBatch(rows));
    for (const name of names) await rm(join(this.location, name));
    this.#journal = undefined;
  }

  async close(): Promise<void> {
    this.status = 'closed';
    await this.#journal?.handle.close();
  }

  *iterator(): Generator<readonly [Buffer, Buffer]> {
    const rows = [...this.#rows].sort(([one], [other]) => (one < other ? -1 : 1));
    for (const [key, value] of rows) yield [Buffer.from(key, 'latin1'), value];
  }

  put(key: Buffer, value: Buffer, options: WriteOptions): Promise<void> {
    return this._batch([{ type: 'put', key, value }], options);
  }

  protected async _batch(operations: readonly Operation[], { sync }: WriteOptions): Promise<void> {
    if (this.#journal === undefined || this.#journal.end > limits.journalBytes) {
      this.#journal = { handle: await open(this.#nextPath('journal'), 'w'), end: 0 };
    }
    const { handle, end } = this.#journal;
    const record = encodeBatch(operations);
    this.#journal.end += record.length;
    await writeFully(handle, record, end);
    if (sync) await handle.datasync();
    this.#apply(operations);
  }

  #apply(operations: readonly Operation[]): void {
    for (const operation of operations) {
      const key = operation.key.toString('latin1');
      if (operation.type === 'put') this.#rows.set(key, operation.value);
      else this.#rows.delete(key);
    }
  }

  #nextPath(kind: 'table' | 'journal'): string {
    this.#lastNumber += 1;
    return join(this.location, `${String(this.#lastNumber).padStart(6, '0')}.${kind}`);
  }
}

export function isDatabaseFile(name: string): boolean {
  return /\.(table|journal)$/.test(name);
}

const headerBytes = 8;
const lengthsBytes = 5;
const deleted = -1;

/** Format: CRC-32 of the rest u32, length u32, and for each operation: key length u8, value length i32, key, value. */
function encodeBatch(operations: readonly Operation[]): Buffer {
  const parts = operations.flatMap((operation) => {
    const value = operation.type === 'put' ? operation.value : undefined;
    const lengths = Buffer.allocUnsafe(lengthsBytes);
    lengths.writeUInt8(operation.key.length, 0);
    lengths.writeInt32BE(value?.length ?? deleted, 1);
    return value === undefined ? [lengths, operation.key] : [lengths, operation.key, value];
  });
  const record = Buffer.concat([Buffer.alloc(headerBytes), ...parts]);
  record.writeUInt32BE(record.length - headerBytes, 4);
  record.writeUInt32BE(crc32(record.subarray(4)), 0);
  return record;
}

function* decodeBatches(file: Buffer): Generator<readonly Operation[]> {
  for (let start = 0; start + headerBytes <= file.length;) {
    const end = start + headerBytes + file.readUInt32BE(start + 4);
    const isIntact = crc32(file.subarray(start + 4, end)) === file.readUInt32BE(start);
    if (isIntact) yield [...decodeOperations(file.subarray(start + headerBytes, end))];
    start = end;
  }
}

function* decodeOperations(bytes: Buffer): Generator<Operation> {
  for (let start = 0; start < bytes.length;) {
    const keyEnd = start + lengthsBytes + bytes.readUInt8(start);
    const length = bytes.readInt32BE(start + 1);
    const key = bytes.subarray(start + lengthsBytes, keyEnd);
    start = keyEnd + Math.max(length, 0);
    yield length === deleted
      ? { type: 'del', key }
      : { type: 'put', key, value: bytes.subarray(keyEnd, start) };
  }
}
