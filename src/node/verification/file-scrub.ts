import { setTimeout as delay } from 'node:timers/promises';
import { RepeatedTask } from '../../shared/async/repeated-task.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import type { Alarms } from '../observability/alarms.ts';
import type { Logger } from '../runtime/logger.ts';
import { DiskReader } from '../storage/disk-reader.ts';
import type { NeededFile } from '../storage/needed-files.ts';
import type { Storage } from '../storage/storage.ts';

const limits = {
  /** The pause after a pass is at least so many times as long as the pass, however large the files are. */
  pausePerPass: 9,
  /** A segment may hold entries that the first snapshot does not cover, or another snapshot may be under way. */
  repairAttempts: 3,
  repairPauseMs: 1000,
} as const;

/** How a disk or a file system says that bytes are lost. Other errors, such as too many open files, are no damage. */
const lossCodes = ['EIO', 'EBADMSG', 'EUCLEAN', 'ENOENT'];

export interface FileScrubOptions {
  readonly everyMs: number;
  readonly storage: Pick<Storage, 'neededFiles' | 'whenWritten' | 'renewLog'>;
  readonly alarms: Alarms;
  readonly log: Logger;
  /** Writes the store to a snapshot, even if there is one of this index, and resolves with that index. */
  takeSnapshot(): Promise<number>;
  /** How this node is given a new data directory. */
  remedy(): string;
}

interface Damage {
  readonly file: NeededFile;
  /** It names the file. */
  readonly problem: string;
}

/** Reads the files of a running node again and again, and replaces damaged ones by what the node has in memory. */
export class FileScrub {
  readonly #options: FileScrubOptions;
  readonly #stop = new AbortController();
  readonly #reader = new DiskReader(this.#stop.signal);
  readonly #task = new RepeatedTask(() => this.#run(), 0);

  constructor(options: FileScrubOptions) {
    this.#options = options;
    this.#task.after(options.everyMs);
  }

  /** Does not wait for a read under way, which may hang. */
  close(): void {
    this.#task.close();
    this.#stop.abort();
  }

  async pass(): Promise<void> {
    const { alarms, storage } = this.#options;
    const found = await this.#confirmed(await this.#damageIn(await storage.neededFiles()));
    this.#report(found);
    const left = await this.#repair(found);
    this.#report(left);
    alarms.set(
      'mended-file',
      found
        .filter(({ file }) => !left.some((one) => one.file.path === file.path))
        .map(({ file, problem }) => ({
          subject: file.path,
          message: `a damaged file was replaced from memory, and nothing is lost: ${problem}`,
          remedy: 'check the disk and the kernel log: a disk that has lost bytes will lose more',
        })),
    );
  }

  async #run(): Promise<number> {
    const { everyMs, log } = this.#options;
    const startedMs = performance.now();
    try {
      await this.pass();
      log.debug({ ms: Math.round(performance.now() - startedMs) }, 'files verified');
    } catch (error) {
      if (!this.#stop.signal.aborted) log.warn({ reason: messageOf(error) }, 'files not verified');
    }
    return Math.max(everyMs, limits.pausePerPass * (performance.now() - startedMs));
  }

  #report(damage: readonly Damage[]): void {
    const { alarms, remedy } = this.#options;
    alarms.set(
      'damaged-file',
      damage.map(({ file, problem }) => ({
        subject: file.path,
        message: `a file that its next start needs is damaged: ${problem}`,
        remedy: `check the disk, its free space and the kernel log; ${remedy()}`,
      })),
    );
  }

  /** Resolves with the damage that is left. Nothing is written to a directory that has to be replaced anyway. */
  async #repair(found: readonly Damage[]): Promise<readonly Damage[]> {
    const { storage, log, takeSnapshot } = this.#options;
    if (!found.every(({ file }) => file.isRenewable)) return found;
    let left = found;
    for (let attempt = 0; attempt < limits.repairAttempts && left.length > 0; attempt += 1) {
      if (attempt > 0) await delay(limits.repairPauseMs, undefined, { ref: false });
      this.#stop.signal.throwIfAborted();
      const index = await takeSnapshot().catch((error: unknown) => {
        log.warn({ reason: messageOf(error) }, 'no snapshot was taken to replace a damaged file');
      });
      if (index === undefined) continue;
      await storage.renewLog(index);
      left = await this.#damageIn(await this.#stillNeeded(left));
    }
    return left;
  }

  /** A file may have been written, replaced or removed while it was read. Damage is found again, at the same place. */
  async #confirmed(suspects: readonly Damage[]): Promise<Damage[]> {
    if (suspects.length === 0) return [];
    await this.#options.storage.whenWritten();
    const again = await this.#damageIn(await this.#stillNeeded(suspects));
    const needed = await this.#stillNeeded(again);
    return again.filter(
      ({ file, problem }) =>
        needed.some(({ path }) => path === file.path) &&
        suspects.some((one) => one.problem === problem),
    );
  }

  async #stillNeeded(damage: readonly Damage[]): Promise<NeededFile[]> {
    const files = await this.#options.storage.neededFiles();
    return files.filter(({ path }) => damage.some(({ file }) => file.path === path));
  }

  async #damageIn(files: readonly NeededFile[]): Promise<Damage[]> {
    const found: Damage[] = [];
    for (const file of files) {
      try {
        await file.verify(this.#reader);
      } catch (error) {
        found.push({ file, problem: problemOf(file, error) });
      }
    }
    return found;
  }
}

/** Throws an error that tells nothing of the file's bytes. */
function problemOf({ path }: NeededFile, error: unknown): string {
  const isOwn = error instanceof MokvError;
  // CONFIG: node.json names another node, or a format that does not exist.
  if (isOwn && (error.code === 'CORRUPT' || error.code === 'CONFIG')) return error.message;
  const code = errnoCodeOf(isOwn ? error.cause : error) ?? '';
  if (!lossCodes.includes(code)) throw error;
  return `${path}: ${code === 'ENOENT' ? 'it is gone' : `it cannot be read (${code})`}`;
}
