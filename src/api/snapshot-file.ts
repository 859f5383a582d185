import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { MokvError, messageOf } from '../shared/errors.ts';
import { toFileError } from '../shared/files/file-error.ts';
import type { Input } from '../shared/files/input.ts';
import { cancelWrites, type Replacement, replaceFiles } from '../shared/files/replace-files.ts';
import { rejectEtcdDatabase } from '../shared/formats/text.ts';
import {
  type BackupSize,
  countItem,
  emptyBackupSize,
  versionSuffixBytes,
} from '../shared/keys/backup-size.ts';
import { bufferOf } from '../shared/keys/byte-string.ts';
import { mokv } from './gen/messages.js';
import { RecordSplitter } from './record-splitter.ts';
import { encodeSnapshotHead, magic, type SnapshotOrigin } from './snapshot-head.ts';
import { StrictReader } from './strict-reader.ts';

/** Magic bytes of the internal snapshots in a data directory, which use a different format from backups. */
const internalSnapshotMagic = 'MOKVSNAP';

/** How backups are often stored: the first bytes, what they mean, and the command that undoes it. */
const wrappers = [
  ['\x1f\x8b', 'compressed with gzip', 'gunzip -c'],
  ['(\xb5/\xfd', 'compressed with zstd', 'zstd -dc'],
  ['\xfd7zXZ', 'compressed with xz', 'xz -dc'],
  ['age-encryption.org/', 'encrypted with age', 'age -d -i KEY'],
  ['-----BEGIN AGE ', 'encrypted with age', 'age -d -i KEY'],
] as const;

const limits = {
  digestBytes: 32,
  /** Maximum combined size of the two header lines. */
  headBytesMax: 64 * 1024,
  readBytes: 256 * 1024,
  /**
   * Maximum bytes written between fsyncs. If the backup shares a disk with the Raft log, a large amount of unsynced
   * backup data would slow down the log's fsyncs.
   */
  unsyncedBytesMax: 1024 * 1024,
} as const;

/** Summary of a snapshot file that has been fully read and verified. */
export interface SnapshotContents {
  readonly origin: SnapshotOrigin;
  /** Empty if the cluster had no ID, or if the release did not record it. */
  readonly clusterId: string;
  /** False up to 0.6.0, where a leased key looks like a key with a TTL. */
  readonly marksLeases: boolean;
  readonly fileBytes: number;
  readonly keyBytes: number;
  readonly valueBytes: number;
  readonly expiringKeys: number;
  /** When the last key expires, in Unix milliseconds. Infinity if one is permanent, and 0 without keys. */
  readonly lastExpiryMs: number;
  /** Total size of the retention rules and retained versions. */
  readonly keptBytes: number;
  readonly size: BackupSize;
  readonly users: number;
  readonly roles: number;
  /** SHA-256 of the data section, as expected by RestoreSnapshot. */
  readonly digest: Uint8Array;
}

/** Cluster.SaveSnapshot messages, streamed from a server or generated from a data directory. */
export type SnapshotParts = AsyncIterable<mokv.v1.ISnapshotPart> | Iterable<mokv.v1.ISnapshotPart>;

/**
 * Encodes SaveSnapshot messages as a snapshot file. `onProgress` receives the snapshot's metadata and the number of
 * records encoded so far.
 * @throws CORRUPT if the data does not match the server's digest.
 */
export async function* encodeSnapshotFile(
  parts: SnapshotParts,
  onProgress: (origin: SnapshotOrigin, records: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const fileHash = createHash('sha256');
  const dataHash = createHash('sha256');
  let origin: SnapshotOrigin | undefined;
  let records = 0;
  const splitter = new RecordSplitter(() => {
    records += 1;
  });
  const hashed = (bytes: Uint8Array): Uint8Array => {
    fileHash.update(bytes);
    return bytes;
  };
  for await (const { summary, data, digest } of parts) {
    if (summary) {
      origin = new mokv.v1.SnapshotSummary(summary);
      yield hashed(encodeSnapshotHead(origin));
    } else if (origin === undefined) {
      throw downloadError('the stream does not start with a summary');
    } else if (data) {
      dataHash.update(data);
      splitter.push(data);
      // Progress counts only the header record and the key records, not the retained versions that follow them.
      onProgress(origin, Math.min(records, origin.keys + 1));
      yield hashed(data);
    } else if (digest) {
      if (!dataHash.digest().equals(digest))
        throw downloadError('the data was corrupted in transit');
      yield fileHash.digest();
      return;
    }
  }
  throw downloadError('unexpected end of data');
}

interface WriteOptions extends Pick<Replacement, 'suffix' | 'mayBeReadable'> {
  readonly verify?: (part: string) => Promise<unknown>;
}

/**
 * Writes a temporary file, and renames it once it is synced and passes `verify`. Leaves no file behind on failure.
 * Without a `suffix` for that file, each writer has its own, and a later writer makes an earlier one fail.
 * @returns the file size in bytes.
 */
export async function writeSnapshotFile(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  { verify, ...naming }: WriteOptions = {},
): Promise<number> {
  let bytes = 0;
  const content = async (file: FileHandle, part: string): Promise<void> => {
    // Only a cleanup, which fails in a directory that can't be listed.
    await cancelWrites(path, part).catch(() => undefined);
    for await (const block of toBlocks(chunks)) {
      await file.writeFile(block);
      await file.datasync();
      bytes += block.length;
    }
    await verify?.(part);
  };
  await replaceFiles({ path, content, ...naming });
  return bytes;
}

/** Regroups the chunks into blocks, one per write and sync. All blocks reuse the same buffer. */
async function* toBlocks(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  const block = Buffer.allocUnsafeSlow(limits.unsyncedBytesMax);
  let used = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      const copied = bufferOf(chunk).copy(block, used, at);
      at += copied;
      used += copied;
      if (used < block.length) break;
      yield block;
      used = 0;
    }
  }
  yield block.subarray(0, used);
}

/** Like `readSnapshot`, for a path. */
export function readSnapshotFile(
  path: string,
  progress: (bytes: number) => void = () => undefined,
  name = path,
): Promise<SnapshotContents> {
  const chunks = readRange(path, 0, Number.POSITIVE_INFINITY);
  return readSnapshot({ name, chunks }, progress);
}

/**
 * Reads a whole snapshot in one pass and verifies its digest, records and key count. The records that `onKey` receives
 * share memory with the input, and are unverified until this function resolves.
 * @throws CORRUPT if the file is corrupt, or INVALID_ARGUMENT if it is not a snapshot.
 */
export async function readSnapshot(
  { name, chunks }: Input,
  progress: (bytes: number) => void,
  onKey?: KeyListener,
): Promise<SnapshotContents> {
  const fileHash = createHash('sha256');
  const dataHash = createHash('sha256');
  const records = new RecordCounter(name, onKey);
  const accept = (data: Buffer): void => {
    progress(data.length);
    fileHash.update(data);
    dataHash.update(data);
    records.push(data);
  };
  let head: Head | undefined;
  let fileBytes = 0;
  // The last bytes read, which are the digest if nothing follows.
  let tail: Buffer = Buffer.alloc(0);
  for await (let block of withWholeHead(chunks)) {
    fileBytes += block.length;
    if (head === undefined) {
      head = parseHead(block, name);
      fileHash.update(block.subarray(0, head.headBytes));
      block = block.subarray(head.headBytes);
    }
    if (block.length < limits.digestBytes) block = Buffer.concat([tail, block]);
    else accept(tail);
    accept(block.subarray(0, -limits.digestBytes));
    tail = block.subarray(-limits.digestBytes);
  }
  if (head === undefined || fileBytes <= head.headBytes + limits.digestBytes)
    throw corruptFileError(name, 'unexpected end of data');
  if (!fileHash.digest().equals(tail)) throw corruptFileError(name, 'SHA-256 checksum mismatch');
  const { origin } = head;
  return { origin, fileBytes, ...records.finish(origin.keys), digest: dataHash.digest() };
}

/** Joins the first chunks, so that the first block has both header lines. It is empty for an empty input. */
async function* withWholeHead(chunks: Input['chunks']): AsyncGenerator<Buffer> {
  let head: Buffer | undefined = Buffer.alloc(0);
  for await (const chunk of chunks) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : bufferOf(chunk);
    head &&= Buffer.concat([head, bytes]);
    if (head !== undefined && head.length < limits.headBytesMax) continue;
    yield head ?? bytes;
    head = undefined;
  }
  if (head !== undefined) yield head;
}

/** Yields the data section of a file that `readSnapshotFile` has already verified. */
export async function* readSnapshotData(path: string): AsyncGenerator<Uint8Array, void, undefined> {
  const { headBytes } = await readHead(path);
  const end = (await stat(path)).size - limits.digestBytes;
  if (end <= headBytes) throw corruptFileError(path, 'unexpected end of data');
  yield* readRange(path, headBytes, end);
}

/** Reads and parses only the header, so the rest of the file may still be corrupt. */
export async function readHead(
  path: string,
  bytesMax: number = limits.headBytesMax,
): Promise<Head> {
  try {
    await using file = await open(path);
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(bytesMax));
    return parseHead(buffer.subarray(0, bytesRead), path);
  } catch (error) {
    throw toFileError(error, 'read', path);
  }
}

interface Head {
  readonly headBytes: number;
  readonly origin: SnapshotOrigin;
}

function parseHead(start: Buffer, name: string): Head {
  const head = start.subarray(0, limits.headBytesMax);
  checkMagic(head, name);
  const lineEnd = head.indexOf('\n', magic.length);
  if (lineEnd === -1) throw corruptFileError(name, 'unterminated summary line');
  const origin = parseOrigin(name, head.toString('utf8', magic.length, lineEnd));
  return { headBytes: lineEnd + 1, origin };
}

/** Throws INVALID_ARGUMENT unless `head` starts with the snapshot magic. */
export function checkMagic(head: Buffer, name: string): void {
  if (head.subarray(0, magic.length).equals(Buffer.from(magic))) return;
  if (head.subarray(0, internalSnapshotMagic.length).equals(Buffer.from(internalSnapshotMagic)))
    throw internalSnapshotError(name);
  const [, how, command] =
    wrappers.find(([start]) => head.toString('latin1', 0, start.length) === start) ?? [];
  if (how !== undefined) {
    throw new MokvError('INVALID_ARGUMENT', `${name} is ${how}`, {
      hint: `in your shell, pass <(${command} FILE) instead, or pipe that command to -`,
    });
  }
  rejectEtcdDatabase(head, { name, code: 'INVALID_ARGUMENT' });
  throw new MokvError('INVALID_ARGUMENT', `${name} is not a mokv snapshot`, {
    hint:
      head.length === 0
        ? 'it is empty; check the command that wrote it'
        : "create a snapshot with 'mokv snapshot save FILE'",
  });
}

/** Yields the file's bytes from offset `start` (inclusive) to `end` (exclusive). */
async function* readRange(path: string, start: number, end: number): AsyncGenerator<Uint8Array> {
  // Omit `start` when it is 0, because an explicit offset requires a seekable file and would fail on a pipe.
  const range = { start: start || undefined, end: end - 1 };
  try {
    yield* createReadStream(path, { ...range, highWaterMark: limits.readBytes });
  } catch (error) {
    throw toFileError(error, 'read', path);
  }
}

type KeyListener = (record: mokv.v1.SnapshotRecord) => void;

/** Counts and validates snapshot records. */
class RecordCounter {
  readonly #path: string;
  readonly #onKey: KeyListener | undefined;
  readonly #splitter = new RecordSplitter((bytes, start, end) =>
    this.#countRecord(bytes.subarray(start, end)),
  );
  #declaredKeys: number | undefined;
  #clusterId = '';
  #marksLeases = false;
  #keys = 0;
  #keyBytes = 0;
  #valueBytes = 0;
  #expiringKeys = 0;
  #lastExpiryMs = 0;
  #keptBytes = 0;
  readonly #size = emptyBackupSize();
  #subjects: readonly mokv.v1.IStoredSubject[] = [];

  constructor(path: string, onKey: KeyListener | undefined) {
    this.#path = path;
    this.#onKey = onKey;
  }

  push(chunk: Uint8Array): void {
    try {
      this.#splitter.push(chunk);
    } catch (error) {
      throw error instanceof MokvError ? error : corruptFileError(this.#path, messageOf(error));
    }
  }

  finish(keys: number): Omit<SnapshotContents, 'origin' | 'fileBytes' | 'digest'> {
    if (!this.#splitter.isBetweenRecords)
      throw corruptFileError(this.#path, 'the last record is truncated');
    if (this.#declaredKeys !== this.#keys || keys !== this.#keys) {
      throw corruptFileError(
        this.#path,
        `found ${this.#keys} keys, expected ${this.#declaredKeys ?? keys}`,
      );
    }
    return {
      clusterId: this.#clusterId,
      marksLeases: this.#marksLeases,
      keyBytes: this.#keyBytes,
      valueBytes: this.#valueBytes,
      expiringKeys: this.#expiringKeys,
      lastExpiryMs: this.#lastExpiryMs,
      keptBytes: this.#keptBytes,
      size: this.#size,
      users: this.#subjects.filter(({ isRole }) => !isRole).length,
      roles: this.#subjects.filter(({ isRole }) => isRole).length,
    };
  }

  #countRecord(bytes: Buffer): void {
    const record = mokv.v1.SnapshotRecord.decode(StrictReader.over(bytes));
    if (this.#declaredKeys === undefined) {
      if (!record.header) throw corruptFileError(this.#path, 'missing header record');
      this.#declaredKeys = record.header.keys ?? 0;
      this.#clusterId = record.header.clusterId ?? '';
      this.#marksLeases = record.header.marksLeases ?? false;
      this.#subjects = record.header.subjects?.subjects ?? [];
      return;
    }
    if (record.kept) this.#countRetained(record.kept);
    else this.#countKey(record);
  }

  #countKey(record: mokv.v1.SnapshotRecord): void {
    const { key, value, stamp, expiresAtMs } = record;
    this.#onKey?.(record);
    this.#keys += 1;
    this.#keyBytes += key.length;
    this.#valueBytes += value.length;
    if (expiresAtMs > 0) this.#expiringKeys += 1;
    this.#lastExpiryMs = Math.max(this.#lastExpiryMs, expiresAtMs || Number.POSITIVE_INFINITY);
    countItem(this.#size, key.length + value.length, stamp.length, expiresAtMs > 0);
  }

  /**
   * Adds a retention record to the size totals. If it holds a previous version of a key, the memory estimate also
   * includes the key and revision used to index that version.
   */
  #countRetained(record: Uint8Array): void {
    this.#keptBytes += record.length;
    const { version } = mokv.v1.Kept.decode(StrictReader.over(bufferOf(record)));
    if (!version) return;
    const bytes = (version.key?.length ?? 0) + versionSuffixBytes + record.length;
    countItem(this.#size, bytes, 0, Boolean(version.dropAtMs));
  }
}

function parseOrigin(path: string, line: string): SnapshotOrigin {
  let record: Partial<Record<string, unknown>>;
  try {
    record = JSON.parse(line) as Partial<Record<string, unknown>>;
  } catch (error) {
    throw corruptFileError(path, 'the summary is not valid JSON', error);
  }
  const number = (name: string): number => {
    const value = record[name];
    if (typeof value === 'number') return value;
    throw corruptFileError(path, `summary field "${name}" is missing or not a number`);
  };
  const { node, version } = record;
  return {
    index: number('index'),
    term: number('term'),
    revision: number('rev'),
    keys: number('keys'),
    timeMs: number('time_ms'),
    nodeId: typeof node === 'string' ? node : '',
    version: typeof version === 'string' ? version : '',
  };
}

/**
 * Creates the error for restoring users from a backup that has none, e.g. one from 0.2 and earlier. Proceeding would
 * delete every user in the cluster.
 */
export function noUsersToRestore(): MokvError {
  return new MokvError('INVALID_ARGUMENT', 'the backup has no users or roles', {
    hint: 'nothing was changed; restore it without --with-users',
  });
}

function internalSnapshotError(path: string): MokvError {
  const message = `${path} is an internal file from a node's data directory, not a backup`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "check the directory with 'mokv data info --data-dir DIR', or back it up with 'mokv data save FILE --data-dir DIR'",
  });
}

function corruptFileError(path: string, reason: string, cause?: unknown): MokvError {
  return new MokvError('CORRUPT', `${path} is corrupt: ${reason}`, {
    hint: 'nothing was changed; the file is truncated or was modified, so use another backup',
    cause,
  });
}

function downloadError(reason: string): MokvError {
  return new MokvError('CORRUPT', `snapshot download failed: ${reason}`, {
    hint: 'nothing was saved; try again',
  });
}
