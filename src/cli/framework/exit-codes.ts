import type { ErrorCode } from '../../shared/errors.ts';

/**
 * The description of each exit code. `--help` shows only the text before the colon. Codes 69 and above are used only by
 * `mokv serve`.
 */
export const exitCodeMeanings = {
  0: 'success',
  1: 'error: a server failure or an internal error',
  2: 'usage error: invalid arguments or configuration',
  3: 'not found',
  4: 'condition failed',
  5: 'denied: authentication or authorization failed',
  6: 'unavailable: no connection, no leader or no quorum; nothing was written',
  7: 'outcome unknown: the write may have been applied',
  8: 'unhealthy or timed out',
  9: 'declined: the confirmation prompt was not accepted',
  69: 'unavailable',
  70: 'internal error: a bug or faulty hardware',
  74: 'disk error: an I/O failure or corrupt data',
  77: 'permission denied: cannot access a file or port',
  78: 'invalid configuration',
} as const;

export type ExitCode = keyof typeof exitCodeMeanings;

/** 'daemon' is `mokv serve`, which uses the sysexits.h exit codes that process supervisors recognize. */
export type CommandKind = 'client' | 'daemon';

const exitCodesByError: Record<ErrorCode, number> = {
  USAGE: 2,
  CONFIG: 2,
  INVALID_ARGUMENT: 2,
  NOT_FOUND: 3,
  ALREADY_EXISTS: 4,
  CONDITION_FAILED: 4,
  COMPACTED: 3,
  UNAUTHENTICATED: 5,
  PERMISSION_DENIED: 5,
  NO_LEADER: 6,
  NOT_LEADER: 6,
  UNAVAILABLE: 6,
  DEADLINE_EXCEEDED: 6,
  RESOURCE_EXHAUSTED: 6,
  OUTCOME_UNKNOWN: 7,
  CANCELLED: 1,
  DECLINED: 9,
  UNHEALTHY: 8,
  UNIMPLEMENTED: 1,
  FILE_PERMISSION: 2,
  DISK: 1,
  CORRUPT: 1,
  INTERNAL: 1,
};

const daemonExitCodesByError: Partial<Record<ErrorCode, number>> = {
  UNAVAILABLE: 69,
  INTERNAL: 70,
  DISK: 74,
  CORRUPT: 74,
  FILE_PERMISSION: 77,
  CONFIG: 78,
};

export function exitCodeOf(code: ErrorCode, kind: CommandKind): number {
  const forDaemon = kind === 'daemon' ? daemonExitCodesByError[code] : undefined;
  return forDaemon ?? exitCodesByError[code];
}

/** Returns 128 + the signal number, as shells do. */
export function exitCodeOfSignal(signal: unknown): number {
  if (signal === 'SIGHUP') return 129;
  return signal === 'SIGTERM' ? 143 : 130;
}

/** Thrown to exit with a given code without printing an error message. */
export class ReportedExit extends Error {
  override readonly name = 'ReportedExit';
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`exit code ${exitCode}`);
    this.exitCode = exitCode;
  }
}
