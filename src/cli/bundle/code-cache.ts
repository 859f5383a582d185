import {
  closeSync,
  fstatSync,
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

const limits = {
  /** A process that lasts saves this long after a miss: it may be killed. */
  saveAfterMs: 200,
  checksumBytes: 4,
  /** The start of what V8 writes names its version and its flags. */
  engineBytes: 16,
} as const;

interface Compiled {
  readonly script: Script;
  readonly file: string;
  readonly sourceChecksum: number;
}

/**
 * Keeps V8's bytecode of scripts on disk. Node's own compile cache takes the code before it has run, and so lacks every
 * function that V8 compiles at its first call. This one takes it afterwards. A process that misses one script saves all
 * of them again, so the first run of each command adds the functions that it needs.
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
    const file = join(this.#directory, basename(filename));
    const sourceChecksum = crc32(code);
    const cachedData = readIntact(file, sourceChecksum);
    const script = new Script(code.toString(), { filename, ...(cachedData && { cachedData }) });
    this.#compiled.push({ script, file, sourceChecksum });
    if (cachedData === undefined || script.cachedDataRejected) {
      this.#hasMissed = true;
      this.#timer ??= setTimeout(() => this.save(), limits.saveAfterMs).unref();
    }
    return script;
  }

  /** Never throws: without a cache the program only starts more slowly. */
  save(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    // With other flags than at the start, V8 writes code that the next start would reject.
    if (!this.#hasMissed || engineId() !== this.#engine) return;
    const unfinished = join(this.#directory, `${process.pid}.tmp`);
    try {
      if (isInForeignHome(this.#directory)) return;
      mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
      for (const { script, file, sourceChecksum } of this.#compiled) {
        const bytecode = script.createCachedData();
        const checksum = Buffer.alloc(limits.checksumBytes);
        checksum.writeUInt32BE(crc32(bytecode, sourceChecksum));
        writeFileSync(unfinished, Buffer.concat([bytecode, checksum]), { mode: 0o600, flag: 'wx' });
        renameSync(unfinished, file);
      }
    } catch {
      // The disk is full, or the home directory is read-only.
      try {
        rmSync(unfinished);
      } catch {
        // It was never made.
      }
    }
  }
}

/** Under `sudo -E`, root would make directories in a home whose user could then not write them. */
function isInForeignHome(directory: string): boolean {
  if (process.getuid?.() !== 0) return false;
  const found = statSync(directory, { throwIfNoEntry: false });
  return found === undefined ? isInForeignHome(dirname(directory)) : found.uid !== 0;
}

/** V8 itself compares only the length of the source, and would run damaged bytecode. */
function readIntact(file: string, sourceChecksum: number): Buffer | undefined {
  try {
    const content = readOwn(file);
    const bytecode = content.subarray(0, -limits.checksumBytes);
    const isIntact = content.readUInt32BE(bytecode.length) === crc32(bytecode, sourceChecksum);
    return isIntact ? bytecode : undefined;
  } catch {
    return undefined; // absent, unreadable, foreign or too short
  }
}

/** Whoever else could have written the file could run code as this user. */
function readOwn(file: string): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    const { uid, mode } = fstatSync(descriptor);
    const isOwn =
      process.getuid === undefined || (uid === process.getuid() && (mode & 0o022) === 0);
    return isOwn ? readFileSync(descriptor) : Buffer.alloc(0);
  } finally {
    closeSync(descriptor);
  }
}

/** `v8.cachedDataVersionTag` says the same, but its module takes 2 ms to load. */
function engineId(): string {
  return crc32(new Script('').createCachedData().subarray(0, limits.engineBytes)).toString(16);
}
