import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ReadFile } from './directory.ts';
import { corrupt, isMissing } from './disk-error.ts';

/**
 * Describes any corruption in a LevelDB table file (.ldb), or returns undefined if all block checksums match. LevelDB
 * does not verify them, and a corrupt block makes it abort the process.
 *
 * A file consists of data blocks, filter block, metaindex block, index block and footer. Each block is followed by a
 * type byte and a masked CRC-32C (LevelDB's doc/table_format.md).
 */
export function findTableCorruption(file: Buffer): string | undefined {
  const footerStart = file.length - footerBytes;
  if (footerStart < 0 || file.readBigUInt64LE(file.length - 8) !== magic) {
    return 'corrupt footer';
  }
  const footer = new VarintReader(file, footerStart);
  const metaindex = footer.handle();
  const index = footer.handle();
  if (metaindex === undefined || index === undefined) return 'corrupt footer';
  if (endOf(metaindex) !== index.offset || endOf(index) !== footerStart) {
    return 'corrupt footer';
  }
  for (const block of [metaindex, index]) {
    if (!isIntact(file, block)) return `corrupt block at offset ${block.offset}`;
  }
  const blocks = [...handlesIn(file, index), ...handlesIn(file, metaindex)];
  let offset = 0;
  for (const block of blocks) {
    if (block.offset !== offset || !isIntact(file, block)) {
      return `corrupt block at offset ${offset}`;
    }
    offset = endOf(block);
  }
  return offset === metaindex.offset ? undefined : `unexpected data at offset ${offset}`;
}

/** The position of a block, without the type and checksum after it. */
interface BlockHandle {
  readonly offset: number;
  readonly size: number;
}

const footerBytes = 48;
const magic = 0xdb4775248b80fb57n;
const trailerBytes = 5;
const maskDelta = 0xa282ead8;

/** The only block type, because LevelDB is opened without compression. */
const uncompressed = 0;

function endOf({ offset, size }: BlockHandle): number {
  return offset + size + trailerBytes;
}

function isIntact(file: Buffer, { offset, size }: BlockHandle): boolean {
  const typeOffset = offset + size;
  if (typeOffset + trailerBytes > file.length) return false;
  if (file.readUInt8(typeOffset) !== uncompressed) return false;
  const masked = file.readUInt32LE(typeOffset + 1);
  return mask(crc32c(file.subarray(offset, typeOffset + 1))) === masked;
}

function mask(crc: number): number {
  return (((crc >>> 15) | (crc << 17)) + maskDelta) >>> 0;
}

/** Returns the handles that an intact index or metaindex block contains. */
function handlesIn(file: Buffer, { offset, size }: BlockHandle): BlockHandle[] {
  const restarts = file.readUInt32LE(offset + size - 4);
  const entriesEnd = offset + size - 4 * (restarts + 1);
  const reader = new VarintReader(file, offset);
  const handles: BlockHandle[] = [];
  while (reader.offset < entriesEnd) {
    reader.varint();
    const keyBytes = reader.varint() ?? 0;
    const valueBytes = reader.varint() ?? 0;
    const value = new VarintReader(file, reader.offset + keyBytes).handle();
    if (value !== undefined) handles.push(value);
    reader.offset += keyBytes + valueBytes;
  }
  return handles;
}

class VarintReader {
  offset: number;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer, offset: number) {
    this.#bytes = bytes;
    this.offset = offset;
  }

  handle(): BlockHandle | undefined {
    const offset = this.varint();
    const size = this.varint();
    return offset === undefined || size === undefined ? undefined : { offset, size };
  }

  /** Returns undefined for numbers above 49 bits, which no file needs. */
  varint(): number | undefined {
    let value = 0;
    for (let factor = 1; factor <= 2 ** 42; factor *= 128) {
      const byte = this.#bytes[this.offset];
      if (byte === undefined) return undefined;
      this.offset += 1;
      value += (byte & 0x7f) * factor;
      if (byte < 0x80) return value;
    }
    return undefined;
  }
}

/** CRC-32C (Castagnoli), as used by LevelDB. Node's zlib provides only the IEEE polynomial. */
export function crc32c(bytes: Uint8Array): number {
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  let crc = -1;
  let at = 0;
  // Startup verifies hundreds of megabytes, so process eight bytes at a time (slicing-by-8).
  for (; at + 8 <= bytes.length; at += 8) {
    crc = wordCrc(crc ^ words.getInt32(at, true), 4) ^ wordCrc(words.getInt32(at + 4, true), 0);
  }
  for (; at < bytes.length; at += 1) crc = (crc >>> 8) ^ byteCrc(crc ^ words.getUint8(at), 0);
  return ~crc >>> 0;
}

/** The CRC contribution of a 32-bit word that has `following` bytes after it. */
function wordCrc(word: number, following: number): number {
  return (
    byteCrc(word, following + 3) ^
    byteCrc(word >>> 8, following + 2) ^
    byteCrc(word >>> 16, following + 1) ^
    byteCrc(word >>> 24, following)
  );
}

function byteCrc(byte: number, following: number): number {
  return table[(following << 8) | (byte & 0xff)] ?? 0;
}

const polynomial = 0x82f63b78;
const table = Int32Array.from({ length: 8 * 256 }, (_, index) => {
  let crc = index & 0xff;
  const bits = 8 * (1 + (index >>> 8));
  for (let bit = 0; bit < bits; bit += 1) crc = crc & 1 ? (crc >>> 1) ^ polynomial : crc >>> 1;
  return crc;
});

/**
 * Verifies LevelDB's table files before the database is opened. Only files listed in the manifest with their current
 * size count: a crash may leave others incomplete, and LevelDB removes those. LevelDB itself detects a corrupt manifest
 * on open.
 */
export async function verifyTables(logPath: string): Promise<void> {
  for (const name of await readdir(logPath)) await verifyTable(logPath, name, readFile);
}

/** Like `verifyTables`, for one file. Files that are not tables are ignored. */
export async function verifyTable(logPath: string, name: string, read: ReadFile): Promise<void> {
  const number = /^(\d+)\.ldb$/.exec(name)?.[1];
  const bytes = number === undefined ? undefined : await readIfExists(join(logPath, name), read);
  const problem = bytes && findTableCorruption(bytes);
  if (bytes === undefined || problem === undefined) return;
  const manifest = await readManifest(logPath);
  if (manifest.includes(fileRecord(Number(number), bytes.length))) {
    throw corrupt(join(logPath, name), problem);
  }
}

const journal = { blockBytes: 32 * 1024, headerBytes: 7 } as const;

/**
 * Describes any corruption in a LevelDB write-ahead log (.log) or manifest. A record is a masked CRC-32C u32, a length
 * u16, a type u8 and the data, and never spans blocks (LevelDB's doc/log_format.md).
 */
export function findJournalCorruption(file: Buffer): string | undefined {
  const { blockBytes, headerBytes } = journal;
  for (let at = 0; at < file.length;) {
    const remaining = blockBytes - (at % blockBytes);
    if (remaining < headerBytes) {
      at += remaining;
      continue;
    }
    const dataStart = at + headerBytes;
    const end = dataStart + (dataStart > file.length ? 0 : file.readUInt16LE(at + 4));
    const isIntact =
      end <= file.length &&
      mask(crc32c(file.subarray(dataStart - 1, end))) === file.readUInt32LE(at);
    if (!isIntact) return `corrupt record at offset ${at}`;
    at = end;
  }
  return undefined;
}

async function readManifest(logPath: string): Promise<Buffer> {
  const current = await readIfExists(join(logPath, 'CURRENT'));
  const name = /^MANIFEST-\d+/.exec(current?.toString('latin1') ?? '')?.[0];
  const manifest = name === undefined ? undefined : await readIfExists(join(logPath, name));
  return manifest ?? Buffer.alloc(0);
}

/**
 * Returns undefined when the file is gone: another process that has the log open may remove files.
 */
async function readIfExists(path: string, read: ReadFile = readFile): Promise<Buffer | undefined> {
  try {
    return await read(path);
  } catch (error) {
    if (isMissing(error)) return undefined;
    throw error;
  }
}

/** Returns the bytes that identify a table in the manifest: its number and size, both as varints. */
function fileRecord(number: number, length: number): Buffer {
  return Buffer.from([...encodeVarint(number), ...encodeVarint(length)]);
}

function encodeVarint(value: number): number[] {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) | 0x80);
  return [...bytes, rest];
}
