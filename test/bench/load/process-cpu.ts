import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';

/** The unit of CPU times in /proc on Linux (USER_HZ). */
const ticksPerSecond = 100;
const field = { userTicks: 13, systemTicks: 14, childrenUserTicks: 15, childrenSystemTicks: 16 };

/** CPU seconds that all threads of the processes have used so far. */
export function cpuSecondsOf(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => sum + ticksOf(`${pid}`, ['userTicks', 'systemTicks']), 0);
}

/** Watches the processes for `ms`, and returns their combined CPU usage. */
export async function percentOfCore(pids: readonly number[], ms: number): Promise<number> {
  const before = { seconds: cpuSecondsOf(pids), ms: performance.now() };
  await delay(ms);
  return (1e5 * (cpuSecondsOf(pids) - before.seconds)) / (performance.now() - before.ms);
}

/** CPU seconds used by child processes that have exited. */
export function cpuSecondsOfEndedChildren(): number {
  return ticksOf('self', ['childrenUserTicks', 'childrenSystemTicks']);
}

function ticksOf(pid: string, names: readonly (keyof typeof field)[]): number {
  const stat = readFileSync(`/proc/${pid}/stat`, 'latin1');
  // The second field is the program name in parentheses, which may contain spaces.
  const values = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return names.reduce((sum, name) => sum + Number(values[field[name] - 2]), 0) / ticksPerSecond;
}

/** Returns a function that reports the machine's CPU utilization since this call. */
export function machineBusy(): () => number {
  const idleMs = () => cpus().reduce((sum, { times }, _, all) => sum + times.idle / all.length, 0);
  const before = { idleMs: idleMs(), ms: performance.now() };
  return () => 1 - (idleMs() - before.idleMs) / (performance.now() - before.ms);
}

/** Resolves when every process uses less than 0.4 cores, or after `atMostMs`. */
export async function untilQuiet(
  pids: readonly number[],
  atMostMs: number,
  pollMs = 300,
): Promise<void> {
  for (let leftMs = atMostMs; leftMs > 0; leftMs -= pollMs) {
    const before = pids.map((pid) => cpuSecondsOf([pid]));
    await delay(pollMs);
    const used = pids.map((pid, at) => cpuSecondsOf([pid]) - (before[at] ?? 0));
    if (Math.max(...used) * 1000 < pollMs * 0.4) return;
  }
}

/** Returns the total resident memory of the processes. `RssAnon` excludes shared file-backed pages. */
export function residentBytesOf(
  pids: readonly number[],
  part: 'VmRSS' | 'RssAnon' = 'VmRSS',
): number {
  const line = new RegExp(`^${part}:\\s+(\\d+) kB$`, 'm');
  return pids.reduce((sum, pid) => {
    const kib = line.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1];
    return sum + Number(kib) * 1024;
  }, 0);
}

/**
 * Moves all threads of the processes to the first core that this process may use. The cores of a virtual machine can
 * differ in speed by a third at any moment, so CPU times are only comparable on the same core.
 */
export function pinToOneCore(pids: readonly number[]): void {
  const status = readFileSync('/proc/self/status', 'utf8');
  const core = /^Cpus_allowed_list:\s*(\d+)/m.exec(status)?.[1] ?? '0';
  for (const pid of pids) execFileSync('taskset', ['-apc', core, `${pid}`]);
}
