import type { ErrorCode } from '../shared/errors.ts';

/** `--help` shows each meaning up to its colon. Only `serve` uses the codes from 69 on. */
export const exitCodeMeanings = {
  0: 'success',
  1: 'error: in the server or in mokv itself',
  2: 'usage error: invalid arguments or configuration',
  3: 'not found',
  4: 'condition failed',
  5: 'denied: the certificate or the access rules',
  6: 'unavailable: no connection, no leader or no quorum; nothing was written',
  7: 'outcome unknown: the write may have been applied',
  8: 'unhealthy or timed out',
  9: 'declined: the confirmation was answered with no',
  69: 'unavailable',
  70: 'internal error: a bug or faulty hardware',
  74: 'disk error: an I/O failure or corrupt data',
  77: 'permission denied: for a file or port',
  78: 'invalid configuration',
} as const;

export type ExitCode = keyof typeof exitCodeMeanings;

/** 'daemon' is `mokv serve`. Its exit codes are those of sysexits.h, which supervisors know. */
export type CommandKind = 'client' | 'daemon';

const exitCodeOfCode: Record<ErrorCode, number> = {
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

const daemonExitCodeOfCode: Partial<Record<ErrorCode, number>> = {
  UNAVAILABLE: 69,
  INTERNAL: 70,
  DISK: 74,
  CORRUPT: 74,
  FILE_PERMISSION: 77,
  CONFIG: 78,
};

export function exitCodeOf(code: ErrorCode, kind: CommandKind): number {
  const forDaemon = kind === 'daemon' ? daemonExitCodeOfCode[code] : undefined;
  return forDaemon ?? exitCodeOfCode[code];
}

/** Returns 128 + the number of the signal, as shells do. */
export function exitCodeOfSignal(signal: unknown): number {
  if (signal === 'SIGHUP') return 129;
  return signal === 'SIGTERM' ? 143 : 130;
}

/** Ends a command with an exit code and without an error message. */
export class ReportedExit extends Error {
  override readonly name = 'ReportedExit';
  readonly exitCode: number;

  constructor(exitCode: number) {
    super(`exit code ${exitCode}`);
    this.exitCode = exitCode;
  }
}
