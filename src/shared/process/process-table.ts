import { execFileSync } from 'node:child_process';
import { lstatSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { constants } from 'node:os';
import { basename } from 'node:path';

export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  /** In OS-specific units. Used to detect PID reuse. */
  readonly startTime: number;
  readonly state: 'running' | 'stopped' | 'zombie';
  /** Whether the process is in the terminal's foreground group. Linux only. */
  readonly isForeground?: boolean;
  /** Set only when listed by ps. On Linux it is looked up on demand. */
  readonly executable?: string;
  /** Bit masks of ignored and caught signals (1 to 31). Linux only. */
  readonly signals?: { readonly ignored: number; readonly caught: number };
}

/** Returns undefined if the process table is unavailable. */
export function listProcesses(): ProcessInfo[] | undefined {
  if (process.platform !== 'linux') return listWithPs();
  if (!hasOwnProc()) return undefined;
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.flatMap((pid) => readStat(Number(pid)) ?? []);
}

export function findProcess(pid: number): ProcessInfo | undefined {
  if (process.platform !== 'linux') return listWithPs()?.find((one) => one.pid === pid);
  return hasOwnProc() ? readStat(pid) : undefined;
}

/** Returns how the process handles `signal`, or undefined if the OS does not report it. */
export function dispositionOf(
  info: ProcessInfo | undefined,
  signal: NodeJS.Signals,
): 'ignored' | 'caught' | 'default' | undefined {
  if (info?.signals === undefined) return undefined;
  const bit = 1 << (constants.signals[signal] - 1);
  if (info.signals.ignored & bit) return 'ignored';
  return info.signals.caught & bit ? 'caught' : 'default';
}

/** The file name of the executable. Empty if it is unknown. */
export function nameOf({ pid, executable }: ProcessInfo): string {
  return basename(executable ?? attempt(() => readlinkSync(`/proc/${pid}/exe`)) ?? '');
}

export function isShell(info: ProcessInfo): boolean {
  return /^-?((a|ba|da|k|mk|z|c|tc|fi)?sh[\d.]*|busybox)( \(deleted\))?$/.test(nameOf(info));
}

/**
 * Whether a script started `child` with `&`. The shell sets background jobs to ignore SIGINT (which some programs undo)
 * and redirects their stdin from /dev/null. Always false without /proc.
 */
export function isBackgroundJob(child: ProcessInfo, shell: ProcessInfo): boolean {
  const ignoresInterrupt = (one: ProcessInfo): boolean =>
    dispositionOf(one, 'SIGINT') === 'ignored';
  return [ignoresInterrupt, hasNullStdin].some((hasMark) => hasMark(child) && !hasMark(shell));
}

/**
 * Whether the process's stdin is /dev/null, opened read-only. The permission bits of the /proc/PID/fd/0 symlink reflect
 * the descriptor's access mode.
 */
function hasNullStdin({ pid }: ProcessInfo): boolean {
  const stdin = `/proc/${pid}/fd/0`;
  const isNull = attempt(() => readlinkSync(stdin)) === '/dev/null';
  return isNull && attempt(() => lstatSync(stdin).mode & 0o200) === 0;
}

/** The environment that the process started with. Empty for another user's process, and without /proc. */
export function environmentOf({ pid }: ProcessInfo): string {
  return attempt(() => readFileSync(`/proc/${pid}/environ`, 'latin1')) ?? '';
}

/**
 * Whether /proc belongs to this process's PID namespace. After `unshare --pid`, it may still show the outer namespace,
 * which has different PIDs.
 */
function hasOwnProc(): boolean {
  return attempt(() => readlinkSync('/proc/self')) === `${process.pid}`;
}

function readStat(pid: number): ProcessInfo | undefined {
  const text = attempt(() => readFileSync(`/proc/${pid}/stat`, 'latin1'));
  if (!text) return undefined;
  // Fields are numbered as in proc(5). Split after the last parenthesis, because field 2 (the process name) may itself
  // contain spaces and parentheses.
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const field = (number: number): number => Number(fields[number - 3]);
  // Treat a zombie with several threads as running: only its main thread has exited, and the others still hold its
  // files and sockets.
  const state = field(20) > 1 && fields[0] === 'Z' ? 'running' : stateOf(fields[0]);
  const signals = { ignored: field(33), caught: field(34) };
  const [parent, group] = [field(4), field(5)];
  const isForeground = field(8) === group;
  return { pid, parent, group, startTime: field(22), state, isForeground, signals };
}

/** Lists processes by running `ps`, for macOS and the BSDs. */
export function listWithPs(): ProcessInfo[] | undefined {
  const columns = ['pid', 'ppid', 'pgid', 'stat', 'lstart', 'comm'].map((name) => `-o${name}=`);
  const options = { env: { LC_ALL: 'C' }, encoding: 'utf8', stdio: 'pipe' } as const;
  const text = attempt(() => execFileSync('/bin/ps', ['-A', ...columns], options));
  if (text === undefined) return undefined;
  const rows = text.matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S)\S* +(.+?\d{4}) +(.*)$/gm);
  return Array.from(rows, ([, pid, parent, group, state, started = '', executable = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    startTime: Date.parse(started) || 0,
    state: stateOf(state),
    executable,
  }));
}

function stateOf(letter: string | undefined): ProcessInfo['state'] {
  if (letter === 'Z' || letter === 'X') return 'zombie';
  return letter === 'T' ? 'stopped' : 'running';
}

/** Ignores errors, since a process may exit while it is being inspected. */
function attempt<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
