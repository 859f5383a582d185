import {
  closeSync,
  fstatSync,
  futimesSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { unixTimeMs } from '../../shared/time/unix-time.ts';
import { pruneCodeCache } from './prune-code-cache.ts';

const limits = {
  /**
   * Delay between a cache miss and saving the cache. Saving only at exit is not enough, because a long-running process
   * may be killed.
   */
  saveAfterMs: 200,
  /** A file's modification time records its last use. It is updated only this often, so that most runs write nothing. */
  touchAfterMs: 24 * 60 * 60 * 1000,
  checksumBytes: 4,
  /** Length of the header in V8's cached data, which identifies the V8 version and flags. */
  engineBytes: 16,
} as const;

interface Compiled {
  readonly script: Script;
  readonly file: string;
  readonly sourceChecksum: number;
}

/**
 * On-disk cache of V8 bytecode. Node's built-in compile cache saves a script's bytecode before the script runs, which
 * omits all lazily compiled functions. This cache saves the bytecode afterwards, to include them. A cache miss saves
 * all loaded scripts again, so the first run of each command adds the functions that the command uses. A startup
 * snapshot would not work, because it cannot include node:tls or node:http2.
 */
export class CodeCache {
  readonly #engine = engineId();
  readonly #directory: string;
  readonly #compiled: Compiled[] = [];
  #hasMissed = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(directory: string) {
    const owner = [process.version, process.arch, this.#engine, process.getuid?.() ?? 0];
    this.#directory = join(directory, owner.join('-'));
  }

  compile(code: Buffer, filename: string): Script {
    const sourceChecksum = crc32(code);
    // Include the checksum, so that mokv versions with a script of the same name don't overwrite each other's bytecode.
    const file = join(this.#directory, `${sourceChecksum.toString(16)}-${basename(filename)}`);
    const cachedData = readIntact(file, sourceChecksum);
    const script = new Script(code.toString(), { filename, ...(cachedData && { cachedData }) });
    this.#compiled.push({ script, file, sourceChecksum });
    if (cachedData === undefined || script.cachedDataRejected) {
      this.#hasMissed = true;
      this.#timer ??= setTimeout(() => this.save(), limits.saveAfterMs).unref();
    }
    return script;
  }

  /** Prunes and writes the cache after a miss. Never throws, because a missing cache only slows down startup. */
  save(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    // Don't save if V8's flags have changed since startup, because the next process would reject bytecode that was
    // compiled with different flags.
    if (!this.#hasMissed || engineId() !== this.#engine) return;
    const tempFile = join(this.#directory, `${process.pid}.tmp`);
    try {
      if (isInForeignHome(this.#directory)) return;
      // Prune first, to make room on a full disk.
      pruneCodeCache(dirname(this.#directory));
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      for (const { script, file, sourceChecksum } of this.#compiled) {
        const bytecode = script.createCachedData();
        const checksum = Buffer.alloc(limits.checksumBytes);
        checksum.writeUInt32BE(crc32(bytecode, sourceChecksum));
        writeFileSync(tempFile, Buffer.concat([bytecode, checksum]), { mode: 0o600, flag: 'wx' });
        renameSync(tempFile, file);
      }
    } catch {
      // Saving is best-effort (the disk may be full or read-only). Just remove the temporary file.
      try {
        rmSync(tempFile);
      } catch {
        // The temporary file was never created.
      }
    }
  }
}

/**
 * Detects root running in another user's home (`sudo -E`), where it would create directories that user can't write to.
 */
function isInForeignHome(directory: string): boolean {
  if (process.getuid?.() !== 0) return false;
  const found = statSync(directory, { throwIfNoEntry: false });
  return found === undefined ? isInForeignHome(dirname(directory)) : found.uid !== 0;
}

/** Reads cached bytecode and verifies its checksum. V8 only checks the source length and would run corrupt bytecode. */
function readIntact(file: string, sourceChecksum: number): Buffer | undefined {
  try {
    const content = readTrustedFile(file);
    const bytecode = content.subarray(0, -limits.checksumBytes);
    const isIntact = content.readUInt32BE(bytecode.length) === crc32(bytecode, sourceChecksum);
    return isIntact ? bytecode : undefined;
  } catch {
    return undefined; // missing, unreadable, untrusted or truncated
  }
}

/** Reads the file only if no other user can write to it, since a writer could run code as the current user. */
function readTrustedFile(file: string): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const { uid, mode, mtimeMs } = fstatSync(descriptor);
    const isOwn =
      process.getuid === undefined || (uid === process.getuid() && (mode & 0o022) === 0);
    if (!isOwn) return Buffer.alloc(0);
    if (unixTimeMs() - mtimeMs > limits.touchAfterMs) markUsed(descriptor);
    return readFileSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Protects a file from pruning. Access times would not work: mounts can disable them, and backups update them. */
function markUsed(descriptor: number): void {
  try {
    futimesSync(descriptor, new Date(), new Date());
  } catch {
    // A cache on a read-only file system is still usable.
  }
}

/** Identifies the V8 version and flags. Avoids `v8.cachedDataVersionTag`, whose module takes 2 ms to load. */
function engineId(): string {
  return crc32(new Script('').createCachedData().subarray(0, limits.engineBytes)).toString(16);
}
