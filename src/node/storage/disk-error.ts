import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { InvariantViolation } from '../../shared/invariant.ts';

/** Translates an error of the operating system or of LevelDB. A MokvError stays as it is. */
export function diskError(path: string, error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  if (error instanceof InvariantViolation) throw error;
  const text = messageOf(error);
  const named = text.includes(path) ? text : `${path}: ${text}`;
  if (/EACCES|EPERM|EROFS|Permission denied|Read-only file system/.test(text)) {
    return new MokvError('FILE_PERMISSION', named, {
      hint: 'give the user that runs mokv the right to write there',
      cause: error,
    });
  }
  const full = /ENOSPC|EDQUOT|No space left|quota exceeded/.test(text);
  return new MokvError('DISK', named, {
    hint: full
      ? 'free some space, then start the node again'
      : 'check the disk and the kernel log, then start the node again',
    cause: error,
  });
}

/** The bytes at `path` are not what this node wrote. It must not vote or serve from them. */
export function corrupt(path: string, problem: string, cause?: unknown): MokvError {
  return new MokvError('CORRUPT', `${path}: ${problem}`, {
    hint: startEmptyHint,
    cause,
  });
}

/**
 * An old copy of the directory would start, although it lacks votes and entries that the node has
 * promised since. The cluster would lose acknowledged writes. Of an empty node, the others know
 * that it has forgotten its promises.
 */
const startEmptyHint =
  "move the data directory away, put no old copy in its place, and start empty: a member of a cluster with --bootstrap=false --start-join-addrs ADDR, the bind-addr of another member, which sends it everything; a node that was alone as always, then 'mokv snapshot restore FILE'";

/** Whether a system call found nothing at its path. */
export function isMissing(error: unknown): boolean {
  return errnoCodeOf(error) === 'ENOENT' || errnoCodeOf(error) === 'ENOTDIR';
}

export type StorageFailure = MokvError | InvariantViolation;

/** Remembers the first failure of the storage, which is final, and reports it to the node once. */
export class FailureLatch {
  readonly #onFailure: (error: StorageFailure) => void;
  #error: StorageFailure | undefined;

  constructor(onFailure: (error: StorageFailure) => void) {
    this.#onFailure = onFailure;
  }

  get error(): StorageFailure | undefined {
    return this.#error;
  }

  /** Returns the first failure, which may be an earlier one. */
  raise(error: StorageFailure): StorageFailure {
    if (this.#error !== undefined) return this.#error;
    this.#error = error;
    this.#onFailure(error);
    return error;
  }
}
