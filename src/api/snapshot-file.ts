import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type FileHandle, stat } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { MokvError, messageOf } from '../shared/errors.ts';
import { fileErrorOf } from '../shared/files/file-error.ts';
import { replaceFiles } from '../shared/files/replace-files.ts';
import { refuseDatabaseOfEtcd } from '../shared/formats/text.ts';
import {
  type BackupSize,
  countItem,
  emptyBackupSize,
  versionSuffixBytes,
} from '../shared/keys/backup-size.ts';
import { bufferOf } from '../shared/keys/byte-string.ts';
import { mokv } from './gen/messages.js';
import { RecordSplitter } from './record-splitter.ts';
import { magic, type SnapshotOrigin, snapshotHead } from './snapshot-head.ts';
import { StrictReader } from './strict-reader.ts';

/** The first bytes of the snapshots in a data directory, which are another format. */
const magicOfNode = 'MOKVSNAP';

const limits = {
  digestBytes: 32,
  /** The size of the first two lines together. */
  headBytesMax: 64 * 1024,
  readBytes: 256 * 1024,
  /** A backup may share its disk with the log, whose syncs wait for all that the disk was given. */
  unsyncedBytesMax: 1024 * 1024,
} as const;

/** What a file holds, once all of it was read and checked. */
export interface SnapshotContents {
  readonly origin: SnapshotOrigin;
  readonly fileBytes: number;
  readonly keyBytes: number;
  readonly valueBytes: number;
  readonly expiringKeys: number;
  /** The size of the rules of retention and the kept versions. */
  readonly keptBytes: number;
  readonly size: BackupSize;
  readonly users: number;
  readonly roles: number;
  /** The SHA-256 of all data, as RestoreSnapshot takes it. */
  readonly digest: Uint8Array;
}

/** The messages of Cluster.SaveSnapshot, from a server or from a data directory. */
export type SnapshotParts = AsyncIterable<mokv.v1.ISnapshotPart> | Iterable<mokv.v1.ISnapshotPart>;

/**
 * The bytes of a file, made from what the server sends. `taken` is called with the origin and the number of records so
 * far.
 * @throws CORRUPT when the data do not have the digest that the server gives.
 */
export async function* snapshotBytes(
  parts: SnapshotParts,
  taken: (origin: SnapshotOrigin, records: number) => void,
): AsyncGenerator<Uint8Array, void, undefined> {
  const whole = createHash('sha256');
  const ofData = createHash('sha256');
  let origin: SnapshotOrigin | undefined;
  let records = 0;
  const splitter = new RecordSplitter(() => {
    records += 1;
  });
  const hashed = (bytes: Uint8Array): Uint8Array => {
    whole.update(bytes);
    return bytes;
  };
  for await (const { summary, data, digest } of parts) {
    if (summary) {
      origin = new mokv.v1.SnapshotSummary(summary);
      yield hashed(snapshotHead(origin));
    } else if (origin === undefined) {
      throw incomplete('it does not begin with its summary');
    } else if (data) {
      ofData.update(data);
      splitter.push(data);
      // Kept versions follow the header and the keys.
      taken(origin, Math.min(records, origin.keys + 1));
      yield hashed(data);
    } else if (digest) {
      if (!ofData.digest().equals(digest)) throw incomplete('it was damaged on the way');
      yield whole.digest();
      return;
    }
  }
  throw incomplete('it ends early');
}

/**
 * Writes FILE.part and renames it when everything is on disk and `verify` has accepted it. After a failure no file is
 * left. @returns its size.
 */
export async function writeSnapshotFile(
  path: string,
  pieces: AsyncIterable<Uint8Array>,
  verify?: (part: string) => Promise<unknown>,
): Promise<number> {
  let bytes = 0;
  const content = async (file: FileHandle, part: string): Promise<void> => {
    for await (const block of blocksOf(pieces)) {
      await file.writeFile(block);
      await file.datasync();
      bytes += block.length;
    }
    await verify?.(part);
  };
  await replaceFiles({ path, content, suffix: '.part' });
  return bytes;
}

/** The same bytes in blocks that are written and synced at once. Each overwrites the one before. */
async function* blocksOf(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer> {
  const block = Buffer.allocUnsafeSlow(limits.unsyncedBytesMax);
  let used = 0;
  for await (const piece of pieces) {
    for (let at = 0; at < piece.length; ) {
      const copied = bufferOf(piece).copy(block, used, at);
      at += copied;
      used += copied;
      if (used < block.length) break;
      yield block;
      used = 0;
    }
  }
  yield block.subarray(0, used);
}

/**
 * Reads a whole file: digest, records and the number of keys.
 * @throws CORRUPT for one that is damaged, INVALID_ARGUMENT for one that is no snapshot.
 */
export async function readSnapshotFile(
  path: string,
  progress: (bytes: number) => void = () => undefined,
): Promise<SnapshotContents> {
  const { headBytes, origin, fileBytes } = await headOf(path);
  const whole = createHash('sha256').update(await buffer(readRange(path, 0, headBytes)));
  const ofData = createHash('sha256');
  const records = new RecordCounter(path);
  for await (const piece of dataOf(path, headBytes, fileBytes)) {
    progress(piece.length);
    whole.update(piece);
    ofData.update(piece);
    records.push(piece);
  }
  const digest = await buffer(readRange(path, fileBytes - limits.digestBytes, fileBytes));
  if (!whole.digest().equals(digest)) throw damaged(path, 'its bytes do not have its SHA-256');
  return { origin, fileBytes, ...records.finish(origin.keys), digest: ofData.digest() };
}

/** The data of a file that readSnapshotFile has checked. */
export async function* snapshotData(path: string): AsyncGenerator<Uint8Array, void, undefined> {
  const { headBytes, fileBytes } = await headOf(path);
  yield* dataOf(path, headBytes, fileBytes);
}

async function* dataOf(
  path: string,
  headBytes: number,
  fileBytes: number,
): AsyncGenerator<Uint8Array, void, undefined> {
  const end = fileBytes - limits.digestBytes;
  if (end <= headBytes) throw damaged(path, 'it ends early');
  yield* readRange(path, headBytes, end);
}

async function headOf(path: string): Promise<{
  readonly headBytes: number;
  readonly origin: SnapshotOrigin;
  readonly fileBytes: number;
}> {
  const head = await buffer(readRange(path, 0, limits.headBytesMax));
  checkMagic(head, path);
  const lineEnd = head.indexOf('\n', magic.length);
  if (lineEnd === -1) throw damaged(path, 'its summary has no end');
  const origin = parseOrigin(path, head.toString('utf8', magic.length, lineEnd));
  const { size } = await stat(path);
  return { headBytes: lineEnd + 1, origin, fileBytes: size };
}

/** Throws INVALID_ARGUMENT unless a snapshot begins with these bytes. */
export function checkMagic(head: Buffer, name: string): void {
  if (head.subarray(0, magic.length).equals(Buffer.from(magic))) return;
  if (head.subarray(0, magicOfNode.length).equals(Buffer.from(magicOfNode))) throw ofNode(name);
  refuseDatabaseOfEtcd(head, { name, code: 'INVALID_ARGUMENT' });
  throw new MokvError('INVALID_ARGUMENT', `${name} is no snapshot of mokv`, {
    hint: "'mokv snapshot save FILE' makes one",
  });
}

/** `end` is exclusive. */
async function* readRange(path: string, start: number, end: number): AsyncGenerator<Uint8Array> {
  // An explicit start of 0 would seek, which fails on a pipe.
  const range = { start: start || undefined, end: end - 1 };
  try {
    yield* createReadStream(path, { ...range, highWaterMark: limits.readBytes });
  } catch (error) {
    throw fileErrorOf(error, 'read', path);
  }
}

/** Counts the records and checks each of them. */
class RecordCounter {
  readonly #path: string;
  readonly #splitter = new RecordSplitter((bytes, start, end) =>
    this.#take(bytes.subarray(start, end)),
  );
  #announcedKeys: number | undefined;
  #keys = 0;
  #keyBytes = 0;
  #valueBytes = 0;
  #expiringKeys = 0;
  #keptBytes = 0;
  readonly #size = emptyBackupSize();
  #subjects: readonly mokv.v1.IStoredSubject[] = [];

  constructor(path: string) {
    this.#path = path;
  }

  push(piece: Uint8Array): void {
    try {
      this.#splitter.push(piece);
    } catch (error) {
      throw error instanceof MokvError ? error : damaged(this.#path, messageOf(error));
    }
  }

  finish(keys: number): Omit<SnapshotContents, 'origin' | 'fileBytes' | 'digest'> {
    if (!this.#splitter.isBetweenRecords) throw damaged(this.#path, 'it ends within a record');
    if (this.#announcedKeys !== this.#keys || keys !== this.#keys) {
      throw damaged(
        this.#path,
        `it has ${this.#keys} keys, and announces ${this.#announcedKeys ?? keys}`,
      );
    }
    return {
      keyBytes: this.#keyBytes,
      valueBytes: this.#valueBytes,
      expiringKeys: this.#expiringKeys,
      keptBytes: this.#keptBytes,
      size: this.#size,
      users: this.#subjects.filter(({ isRole }) => !isRole).length,
      roles: this.#subjects.filter(({ isRole }) => isRole).length,
    };
  }

  #take(bytes: Buffer): void {
    const record = mokv.v1.SnapshotRecord.decode(StrictReader.over(bytes));
    if (this.#announcedKeys === undefined) {
      if (!record.header) throw damaged(this.#path, 'it does not begin with a header');
      this.#announcedKeys = record.header.keys ?? 0;
      this.#subjects = record.header.subjects?.subjects ?? [];
      return;
    }
    if (record.kept) this.#takeKept(record.kept);
    else this.#takeKey(record);
  }

  #takeKey({ key, value, stamp, expiresAtMs }: mokv.v1.SnapshotRecord): void {
    this.#keys += 1;
    this.#keyBytes += key.length;
    this.#valueBytes += value.length;
    if (expiresAtMs > 0) this.#expiringKeys += 1;
    countItem(this.#size, key.length + value.length, stamp.length, expiresAtMs > 0);
  }

  /** A node stores the record of a version under its key and revision. */
  #takeKept(record: Uint8Array): void {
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
    throw damaged(path, 'its summary is not JSON', error);
  }
  const number = (name: string): number => {
    const value = record[name];
    if (typeof value === 'number') return value;
    throw damaged(path, `its summary has no number "${name}"`);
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

/** To take such a backup at its word would remove every user, and it may just be of an older release. */
export function noUsersToRestore(): MokvError {
  return new MokvError('INVALID_ARGUMENT', 'the backup has no users or roles', {
    hint: 'nothing was changed; restore it without --with-users',
  });
}

function ofNode(path: string): MokvError {
  const message = `${path} is no backup, but a part of the data directory of a node`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "'mokv data info --data-dir DIR' checks that directory, and 'mokv data save FILE --data-dir DIR' makes a backup of it",
  });
}

function damaged(path: string, reason: string, cause?: unknown): MokvError {
  return new MokvError('CORRUPT', `${path} is damaged: ${reason}`, {
    hint: 'take another backup; nothing was restored from this one',
    cause,
  });
}

function incomplete(reason: string): MokvError {
  return new MokvError('CORRUPT', `the snapshot did not arrive: ${reason}`, {
    hint: 'nothing was saved; try again',
  });
}
