import { closeSync, constants, fstatSync, openSync, promises, readSync, type Stats } from 'node:fs';
import { MokvError } from '../errors.ts';
import type { PemSource } from '../formats/pem.ts';
import { decodeText } from '../formats/text.ts';
import { toReadError } from './file-error.ts';

export const limits = {
  /** Default file size limit. */
  bytesMax: 16 * 1024 * 1024,
  pemBytesMax: 1024 * 1024,
} as const;

export interface SmallFile {
  readonly bytes: Buffer;
  readonly stats: Stats;
}

interface FileRules {
  readonly bytesMax?: number;
  /** Requires a regular file, since a pipe can be read only once and may block forever. */
  readonly isRegular?: boolean;
  /** Whether the file may hold a credential. See `shownSecretPath`. */
  readonly isSecret?: boolean;
}

/** Reads a whole file, or a pipe such as `<(…)`. Rejects with CONFIG, FILE_PERMISSION or DISK. */
export async function readSmallFile(path: string, rules: FileRules = {}): Promise<SmallFile> {
  let handle: promises.FileHandle | undefined;
  try {
    const flags = constants.O_RDONLY | (rules.isRegular ? constants.O_NONBLOCK : 0);
    handle = await promises.open(path, flags);
    const content = new ReadBuffer(path, await handle.stat(), rules);
    while (!content.isComplete) content.add((await handle.read(content.freeSpace())).bytesRead);
    return content.file;
  } catch (error) {
    throw toReadError(error, path, rules.isSecret);
  } finally {
    await handle?.close();
  }
}

/** Synchronous variant for CLI startup, where starting the thread pool takes longer than reading the file. */
export function readSmallFileSync(path: string, rules: FileRules = {}): SmallFile {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path, 'r');
    const content = new ReadBuffer(path, fstatSync(descriptor), rules);
    while (!content.isComplete) content.add(readSync(descriptor, content.freeSpace()));
    return content.file;
  } catch (error) {
    throw toReadError(error, path, rules.isSecret);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** The last content of each pipe, by path. */
const pipeContents = new Map<string, Buffer>();

/** Returns the previous content of a drained pipe such as `<(…)`, because one command may create several clients. */
export function readCredentialFile(path: string): Buffer {
  const { bytes, stats } = readSmallFileSync(path, { isSecret: true });
  if (!stats.isFIFO()) return bytes;
  if (bytes.length > 0) pipeContents.set(path, bytes);
  return pipeContents.get(path) ?? bytes;
}

/** Reads a small machine-written file as UTF-8. */
export async function readSmallText(path: string, rules?: FileRules): Promise<string> {
  return (await readSmallFile(path, rules)).bytes.toString();
}

export async function readPemFile(path: string): Promise<PemSource> {
  const rules = { bytesMax: limits.pemBytesMax, isRegular: true, isSecret: true };
  return { name: path, content: (await readSmallFile(path, rules)).bytes };
}

/** Accumulates file content and enforces the size limit while reading, because pipes and devices report no size. */
class ReadBuffer {
  isComplete = false;
  readonly #path: string;
  readonly #stats: Stats;
  readonly #bytesMax: number;
  #buffer: Buffer;
  #length = 0;

  constructor(path: string, stats: Stats, { bytesMax = limits.bytesMax, isRegular }: FileRules) {
    this.#path = path;
    this.#stats = stats;
    this.#bytesMax = bytesMax;
    if (isRegular && !stats.isFile()) throw new MokvError('CONFIG', `${path} is not a file`);
    this.#check(stats.size);
    this.#buffer = Buffer.alloc(stats.size + 1);
  }

  get file(): SmallFile {
    return { bytes: this.#buffer.subarray(0, this.#length), stats: this.#stats };
  }

  /** Returns the unused part of the buffer, growing it if needed. */
  freeSpace(): Buffer {
    if (this.#length === this.#buffer.length) {
      this.#buffer = Buffer.concat([this.#buffer], Math.min(2 * this.#length, this.#bytesMax + 1));
    }
    return this.#buffer.subarray(this.#length);
  }

  add(bytesRead: number): void {
    this.isComplete = bytesRead === 0;
    this.#length += bytesRead;
    this.#check(this.#length);
  }

  #check(sizeBytes: number): void {
    if (sizeBytes <= this.#bytesMax) return;
    throw new MokvError('CONFIG', `${this.#path} is larger than ${this.#bytesMax} bytes`);
  }
}

export async function readTextFile(path: string, options?: FileRules): Promise<string> {
  return decodeText((await readSmallFile(path, options)).bytes, path);
}
