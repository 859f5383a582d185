import { type FileHandle, open, rename } from 'node:fs/promises';
import { dirname } from 'node:path';
import { crc32 } from 'node:zlib';
import { privateMode, syncPath } from '../../shared/files/replace-files.ts';
import { invariant } from '../../shared/invariant.ts';
import type { SnapshotMeta } from '../raft/entry.ts';
import type { Server, ServerId } from '../raft/membership/configuration.ts';
import { type OpenToRead, type ReadHandle, readFully, writeFully } from './directory.ts';
import { corrupt, diskError } from './disk-error.ts';
import { UnlinkedFile } from './unlinked-file.ts';

/**
 * A snapshot file has a header, a payload and a trailer. Numbers are big-endian.
 *
 * Header: magic "MOKVSNAP", version u32, length of the metadata u32, metadata as JSON, CRC-32 of
 * everything before it u32.
 *
 * Trailer: payload length u64, CRC-32 of the payload u32, magic "MOKVDONE".
 */
function encodeHeader(meta: SnapshotMeta): Buffer {
  const json = Buffer.from(JSON.stringify(storedMeta(meta)));
  const bytes = Buffer.allocUnsafe(headerPrefixBytes + json.length + checksumBytes);
  bytes.write(headerMagic, 0, 'latin1');
  bytes.writeUInt32BE(snapshotVersion, 8);
  bytes.writeUInt32BE(json.length, 12);
  bytes.set(json, headerPrefixBytes);
  bytes.writeUInt32BE(crc32(bytes.subarray(0, -checksumBytes)), bytes.length - checksumBytes);
  return bytes;
}

/** Returns the header's total length given its first bytes, or undefined if they are invalid. */
export function headerLength(prefix: Buffer): number | undefined {
  if (prefix.length < headerPrefixBytes) return undefined;
  if (prefix.toString('latin1', 0, 8) !== headerMagic) return undefined;
  const jsonBytes = prefix.readUInt32BE(12);
  if (jsonBytes > limits.metaBytesMax) return undefined;
  return headerPrefixBytes + jsonBytes + checksumBytes;
}

/** Returns undefined if the bytes are not a valid header. */
function decodeHeader(bytes: Buffer): SnapshotMeta | undefined {
  if (headerLength(bytes) !== bytes.length) return undefined;
  const bodyEnd = bytes.length - checksumBytes;
  if (crc32(bytes.subarray(0, bodyEnd)) !== bytes.readUInt32BE(bodyEnd)) return undefined;
  if (bytes.readUInt32BE(8) !== snapshotVersion) return undefined;
  const stored: StoredMeta = JSON.parse(bytes.toString('utf8', headerPrefixBytes, bodyEnd));
  const { former: removed, configuration, ...rest } = stored;
  const servers = configuration.servers.map(({ isReturning, ...server }) =>
    isReturning ? { ...server, isStaging: isReturning } : server,
  );
  const meta = { ...rest, configuration: { servers } };
  return removed === undefined ? meta : { ...meta, removed };
}

export interface Trailer {
  readonly payloadBytes: number;
  readonly payloadChecksum: number;
}

export function encodeTrailer(trailer: Trailer): Buffer {
  const bytes = Buffer.allocUnsafe(trailerBytes);
  bytes.writeBigUInt64BE(BigInt(trailer.payloadBytes), 0);
  bytes.writeUInt32BE(trailer.payloadChecksum, 8);
  bytes.write(trailerMagic, 12, 'latin1');
  return bytes;
}

function decodeTrailer(bytes: Buffer): Trailer | undefined {
  if (bytes.length !== trailerBytes) return undefined;
  if (bytes.toString('latin1', 12) !== trailerMagic) return undefined;
  return {
    payloadBytes: Number(bytes.readBigUInt64BE(0)),
    payloadChecksum: bytes.readUInt32BE(8),
  };
}

const headerPrefixBytes = 16;

export const trailerBytes = 20;

const headerMagic = 'MOKVSNAP';
const trailerMagic = 'MOKVDONE';
const snapshotVersion = 1;
const checksumBytes = 4;

const limits = {
  /**
   * Maximum metadata size, enough for thousands of servers. Prevents a corrupt length from allocating gigabytes of
   * memory.
   */
  metaBytesMax: 1024 * 1024,
  chunkBytes: 256 * 1024,
  /**
   * The snapshot is synced after this many bytes, because a Raft log fsync has to wait for all data already queued on
   * the disk.
   */
  unsyncedBytesMax: 1024 * 1024,
} as const;

/** The on-disk form of the metadata, in which `removed` is named `former`, and `isStaging` is named `isReturning`. */
interface StoredMeta extends Omit<SnapshotMeta, 'removed' | 'configuration'> {
  readonly former?: readonly ServerId[];
  readonly configuration: { readonly servers: readonly StoredServer[] };
}

type StoredServer = Omit<Server, 'isStaging'> & { readonly isReturning?: true };

/** Copies only the declared fields, because the object may have extra properties. */
function storedMeta(meta: SnapshotMeta): StoredMeta {
  const { index, term, configuration, configurationIndex, cluster, removed, expelled } = meta;
  return {
    index,
    term,
    configuration: { servers: configuration.servers.map(serverFields) },
    configurationIndex,
    ...(cluster === undefined ? {} : { cluster: { id: cluster.id, version: cluster.version } }),
    ...(removed === undefined ? {} : { former: removed }),
    ...(expelled === undefined ? {} : { expelled }),
    ...(meta.eraseThrough === undefined ? {} : { eraseThrough: meta.eraseThrough }),
  };
}

function serverFields({ id, address, suffrage, directoryId, isStaging }: Server): StoredServer {
  return {
    id,
    address,
    suffrage,
    ...(directoryId === undefined ? {} : { directoryId }),
    ...(isStaging ? { isReturning: isStaging } : {}),
  };
}

/**
 * An open snapshot file with an intact header and trailer. The payload is checked while it is read.
 */
export class SnapshotFile {
  readonly meta: SnapshotMeta;
  readonly #path: string;
  readonly #handle: ReadHandle;
  readonly #payloadStart: number;
  readonly #trailer: Trailer;

  private constructor(path: string, handle: ReadHandle, frame: SnapshotFrame) {
    this.meta = frame.meta;
    this.#path = path;
    this.#handle = handle;
    this.#payloadStart = frame.payloadStart;
    this.#trailer = frame.trailer;
  }

  /** Throws CORRUPT for an invalid header or trailer, and DISK if the file cannot be read. */
  static async open(path: string, openToRead: OpenToRead = open): Promise<SnapshotFile> {
    const handle = await openToRead(path);
    try {
      return new SnapshotFile(path, handle, await readFrame(path, handle));
    } catch (error) {
      await handle.close();
      throw diskError(path, error);
    }
  }

  get payloadBytes(): number {
    return this.#trailer.payloadBytes;
  }

  /**
   * Yields the payload in 256 KiB chunks. Verifies the payload checksum before the last chunk, and throws CORRUPT on a
   * mismatch.
   */
  async *payload(): AsyncGenerator<Uint8Array, void, undefined> {
    const { payloadBytes, payloadChecksum } = this.#trailer;
    let checksum = 0;
    for (let offset = 0; offset < payloadBytes; offset += limits.chunkBytes) {
      const length = Math.min(limits.chunkBytes, payloadBytes - offset);
      const chunk = await this.#read(this.#payloadStart + offset, length);
      checksum = crc32(chunk, checksum);
      const isLast = offset + length === payloadBytes;
      if (isLast && checksum !== payloadChecksum) throw corrupt(this.#path, checksumProblem);
      yield chunk;
    }
    if (payloadBytes === 0 && payloadChecksum !== 0) throw corrupt(this.#path, checksumProblem);
  }

  close(): Promise<void> {
    return this.#handle.close();
  }

  async #read(position: number, length: number): Promise<Buffer> {
    const chunk = await readFully(this.#handle, position, length).catch((error: unknown) => {
      throw diskError(this.#path, error);
    });
    if (chunk.length < length) throw corrupt(this.#path, 'the snapshot is truncated');
    return chunk;
  }
}

const checksumProblem = 'snapshot checksum mismatch';

interface SnapshotFrame {
  readonly meta: SnapshotMeta;
  readonly payloadStart: number;
  readonly trailer: Trailer;
}

async function readFrame(path: string, handle: ReadHandle): Promise<SnapshotFrame> {
  const payloadStart = headerLength(await readFully(handle, 0, headerPrefixBytes));
  const header = payloadStart === undefined ? undefined : await readFully(handle, 0, payloadStart);
  const meta = header === undefined ? undefined : decodeHeader(header);
  if (payloadStart === undefined || meta === undefined) {
    throw corrupt(path, 'the snapshot header is corrupt');
  }
  const payloadBytes = (await handle.stat()).size - payloadStart - trailerBytes;
  const trailer =
    payloadBytes < 0
      ? undefined
      : decodeTrailer(await readFully(handle, payloadStart + payloadBytes, trailerBytes));
  if (trailer === undefined || trailer.payloadBytes !== payloadBytes) {
    throw corrupt(path, 'the snapshot is truncated or its trailer is corrupt');
  }
  return { meta, payloadStart, trailer };
}

export interface SnapshotFileNames {
  /** The name used while writing. Leftover temporary files are removed at startup. */
  readonly temporary: string;
  readonly final: string;
}

/** Writes one snapshot. Calls must not overlap. Errors are DISK or FILE_PERMISSION. */
export class SnapshotSink {
  readonly #names: SnapshotFileNames;
  readonly #handle: FileHandle;
  readonly #onCommit: () => Promise<void>;
  readonly #headerBytes: number;
  #state: 'idle' | 'busy' | 'done' = 'idle';
  #payloadBytes = 0;
  #payloadChecksum = 0;
  #unsyncedBytes = 0;

  private constructor(
    names: SnapshotFileNames,
    handle: FileHandle,
    headerBytes: number,
    onCommit: () => Promise<void>,
  ) {
    this.#names = names;
    this.#handle = handle;
    this.#headerBytes = headerBytes;
    this.#onCommit = onCommit;
  }

  static async create(
    names: SnapshotFileNames,
    meta: SnapshotMeta,
    onCommit: () => Promise<void>,
  ): Promise<SnapshotSink> {
    const header = encodeHeader(meta);
    const handle = await open(names.temporary, 'wx', privateMode).catch((error: unknown) => {
      throw diskError(names.temporary, error);
    });
    const sink = new SnapshotSink(names, handle, header.length, onCommit);
    try {
      await sink.#exclusively(() => writeFully(handle, header, 0));
    } catch (error) {
      await sink.abort();
      throw error;
    }
    return sink;
  }

  /** Writes a part of the payload. The caller may reuse the chunk when this resolves. */
  write(chunk: Uint8Array): Promise<void> {
    return this.#exclusively(async () => {
      await writeFully(this.#handle, chunk, this.#headerBytes + this.#payloadBytes);
      this.#payloadBytes += chunk.length;
      this.#payloadChecksum = crc32(chunk, this.#payloadChecksum);
      this.#unsyncedBytes += chunk.length;
      if (this.#unsyncedBytes < limits.unsyncedBytesMax) return;
      this.#unsyncedBytes = 0;
      await this.#handle.datasync();
    });
  }

  /** Resolves once the snapshot is durable under its final name and the snapshots that it displaces are removed. */
  async commit(): Promise<void> {
    await this.#exclusively(async () => {
      const trailer = encodeTrailer({
        payloadBytes: this.#payloadBytes,
        payloadChecksum: this.#payloadChecksum,
      });
      await writeFully(this.#handle, trailer, this.#headerBytes + this.#payloadBytes);
      await this.#handle.sync();
      await this.#handle.close();
      await rename(this.#names.temporary, this.#names.final);
      await syncPath(dirname(this.#names.final));
      await this.#onCommit();
    });
    this.#state = 'done';
  }

  /** Removes the unfinished file. Does nothing after a commit. */
  async abort(): Promise<void> {
    if (this.#state === 'done') return;
    this.#state = 'done';
    try {
      await this.#handle.close();
      await (await UnlinkedFile.of(this.#names.temporary)).free();
    } catch (error) {
      throw diskError(this.#names.temporary, error);
    }
  }

  async #exclusively(work: () => Promise<void>): Promise<void> {
    invariant(this.#state === 'idle', 'snapshot sink is busy or already closed');
    this.#state = 'busy';
    try {
      await work();
      if (this.#state === 'busy') this.#state = 'idle';
    } catch (error) {
      throw diskError(this.#names.temporary, error);
    }
  }
}
