import { setTimeout as delay } from 'node:timers/promises';
import { RepeatedTask } from '../../../shared/async/repeated-task.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import type { Alarms } from '../../observability/alarms.ts';
import type { Logger } from '../../runtime/logger.ts';
import { DiskReader } from '../../storage/disk-reader.ts';
import type { NeededFile } from '../../storage/needed-files.ts';
import type { Storage } from '../../storage/storage.ts';

const limits = {
  /**
   * Minimum ratio of idle time to scrub time, so that scrubbing runs at most 10% of the time, however large the files
   * are.
   */
  pausePerPass: 9,
  /**
   * Maximum repair attempts. An attempt can fail if a corrupt segment holds entries newer than the snapshot taken to
   * replace it, or if another snapshot is in progress.
   */
  repairAttempts: 3,
  repairPauseMs: 1000,
} as const;

/** Error codes that indicate data loss. Others, such as EMFILE, do not imply corruption. */
const lossCodes = ['EIO', 'EBADMSG', 'EUCLEAN', 'ENOENT'];

export interface FileScrubOptions {
  readonly everyMs: number;
  readonly storage: Pick<Storage, 'neededFiles' | 'whenWritten' | 'renewLog'>;
  readonly alarms: Alarms;
  readonly log: Logger;
  /** Takes a snapshot, even if one already exists at the current index, and resolves to that index. */
  takeSnapshot(): Promise<number>;
  /** Returns instructions for replacing this node's data directory. */
  remedy(): string;
}

interface Corruption {
  readonly file: NeededFile;
  /** A description of the corruption, including the file path. */
  readonly problem: string;
}

/**
 * Periodically verifies a running node's files and rewrites corrupt ones from the in-memory state. Otherwise corruption
 * would surface only at startup, when there is no state to repair from. LevelDB's tables and manifest cannot be
 * repaired, because a compaction would have to read them.
 */
export class FileScrub {
  readonly #options: FileScrubOptions;
  readonly #stop = new AbortController();
  readonly #reader = new DiskReader(this.#stop.signal);
  readonly #task = new RepeatedTask(() => this.#run(), 0);

  constructor(options: FileScrubOptions) {
    this.#options = options;
    this.#task.runAfter(options.everyMs);
  }

  /** Does not wait for an in-flight read, which may hang. */
  close(): void {
    this.#task.close();
    this.#stop.abort();
  }

  async runPass(): Promise<void> {
    const { alarms, storage } = this.#options;
    const found = await this.#confirmCorruption(
      await this.#findCorruption(await storage.neededFiles()),
    );
    this.#report(found);
    const left = await this.#repair(found);
    this.#report(left);
    alarms.set(
      'mended-file',
      found
        .filter(({ file }) => !left.some((one) => one.file.path === file.path))
        .map(({ file, problem }) => ({
          subject: file.path,
          message: `a corrupt file was repaired from memory with no data loss: ${problem}`,
          remedy: 'check the disk and the kernel log; the disk is likely to fail again',
        })),
    );
  }

  async #run(): Promise<number> {
    const { everyMs, log } = this.#options;
    const startedMs = performance.now();
    try {
      await this.runPass();
      log.debug({ ms: Math.round(performance.now() - startedMs) }, 'files verified');
    } catch (error) {
      if (!this.#stop.signal.aborted) log.warn({ reason: messageOf(error) }, 'files not verified');
    }
    return Math.max(everyMs, limits.pausePerPass * (performance.now() - startedMs));
  }

  #report(corruptions: readonly Corruption[]): void {
    const { alarms, remedy } = this.#options;
    alarms.set(
      'damaged-file',
      corruptions.map(({ file, problem }) => ({
        subject: file.path,
        message: `a file needed to restart the node is corrupt: ${problem}`,
        remedy: `check the disk, its free space and the kernel log; ${remedy()}`,
      })),
    );
  }

  /**
   * Resolves to the corruption that remains. Skips repair if any file is unrepairable, since the directory must then be
   * replaced.
   */
  async #repair(found: readonly Corruption[]): Promise<readonly Corruption[]> {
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
      left = await this.#findCorruption(await this.#stillNeeded(left));
    }
    return left;
  }

  /** Rechecks suspect files, which may have changed while being read. Real corruption recurs at the same offset. */
  async #confirmCorruption(suspects: readonly Corruption[]): Promise<Corruption[]> {
    if (suspects.length === 0) return [];
    await this.#options.storage.whenWritten();
    const again = await this.#findCorruption(await this.#stillNeeded(suspects));
    const needed = await this.#stillNeeded(again);
    return again.filter(
      ({ file, problem }) =>
        needed.some(({ path }) => path === file.path) &&
        suspects.some((one) => one.problem === problem),
    );
  }

  async #stillNeeded(corruptions: readonly Corruption[]): Promise<NeededFile[]> {
    const files = await this.#options.storage.neededFiles();
    return files.filter(({ path }) => corruptions.some(({ file }) => file.path === path));
  }

  async #findCorruption(files: readonly NeededFile[]): Promise<Corruption[]> {
    const found: Corruption[] = [];
    for (const file of files) {
      try {
        await file.verify(this.#reader);
      } catch (error) {
        found.push({ file, problem: describeCorruption(file, error) });
      }
    }
    return found;
  }
}

/** Describes the corruption, or rethrows the error if it is unrelated to the file's contents. */
function describeCorruption({ path }: NeededFile, error: unknown): string {
  const isMokvError = error instanceof MokvError;
  // A CONFIG error also indicates corruption here: node.json now contains a different node name or an unknown format.
  if (isMokvError && (error.code === 'CORRUPT' || error.code === 'CONFIG')) return error.message;
  const code = errnoCodeOf(isMokvError ? error.cause : error) ?? '';
  if (!lossCodes.includes(code)) throw error;
  return `${path}: ${code === 'ENOENT' ? 'file is missing' : `cannot read file (${code})`}`;
}
