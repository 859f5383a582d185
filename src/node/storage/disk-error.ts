import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { InvariantViolation } from '../../shared/invariant.ts';

/** Converts an OS or LevelDB error to a MokvError. An existing MokvError is returned unchanged. */
export function diskError(path: string, error: unknown): MokvError {
  if (error instanceof MokvError) return error;
  if (error instanceof InvariantViolation) throw error;
  const text = messageOf(error);
  const named = text.includes(path) ? text : `${path}: ${text}`;
  if (/EACCES|EPERM|EROFS|Permission denied|Read-only file system/.test(text)) {
    return new MokvError('FILE_PERMISSION', named, {
      hint: 'grant write permission to the user that runs mokv',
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

/** Creates the error for corrupt data at `path`. The node must not vote or serve requests from that data. */
export function corrupt(path: string, problem: string, cause?: unknown): MokvError {
  return new MokvError('CORRUPT', `${path}: ${problem}`, {
    hint: startEmptyHint,
    cause,
  });
}

/** A managed node remembers its peers. Seeds turn off the default bootstrap, and conflict with an explicit one. */
export const resyncHint =
  "a cluster member then resyncs its data (unless it is managed, add --start-join-addrs ADDR with another member's bind-addr, and remove any bootstrap setting)";

/**
 * The hint warns against restoring an old copy of the directory: the node would lack the votes and entries it has
 * acknowledged since, so the cluster could lose writes. Starting empty is safe because the other members can detect
 * that the node has lost its state.
 */
const startEmptyHint =
  `move the data directory away and start empty (never from an old copy); ${resyncHint}; ` +
  "for a single node, start once with --bootstrap, then run 'mokv snapshot restore FILE'";

/** Whether the error means that the path does not exist. */
export function isMissing(error: unknown): boolean {
  return errnoCodeOf(error) === 'ENOENT' || errnoCodeOf(error) === 'ENOTDIR';
}

export type StorageFailure = MokvError | InvariantViolation;

/** Latches the first storage failure, which is permanent, and reports it to the node once. */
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
