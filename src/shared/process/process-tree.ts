import { randomBytes } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import {
  dispositionOf,
  environmentOf,
  findProcess,
  isBackgroundJob,
  isShell,
  listProcesses,
  type ProcessInfo,
} from './process-table.ts';

const limits = {
  pollMsMin: 5,
  pollMsMax: 100,
  /**
   * How long to wait after SIGKILL before considering a process unkillable, because it belongs to another user or is
   * stuck in the kernel.
   */
  stuckMs: 2000,
} as const;

/**
 * Environment variable that marks a process as part of a process tree. It holds a list of markers, because mokv
 * commands can be nested.
 */
const markerVariable = 'MOKV_PROCESS_TREE';

export interface TreeMark {
  readonly marker: string;
  /**
   * Processes that started before this time cannot be descendants, so their environment is not searched for `marker`.
   */
  readonly startTimeMin: number;
}

/**
 * Identifies a program and its descendants. It is serializable, so that another process can take over terminating them.
 */
export interface TreeRoot extends TreeMark {
  /** Unknown until `spawn` returns. Until then, only the marker identifies the program. */
  readonly pid?: number;
  readonly isGroupLeader?: boolean;
  /** Leaves the descendants out of the tree. */
  readonly keepChildren?: boolean | undefined;
}

interface Termination {
  /** Grace period before SIGKILL is sent. */
  readonly graceMs: number;
  /**
   * Kills children before their parents, so that the parents reap them. This avoids zombies when PID 1 does not reap
   * orphans. A shell script may continue with its next command when a child is killed, so use this only for programs
   * without side effects.
   */
  readonly leavesFirst?: boolean | undefined;
  /** Called with the descendants that are about to get SIGTERM because their parent has exited. */
  readonly onOrphans?: ((orphans: readonly ProcessInfo[]) => void) | undefined;
  /** Called when the grace period is over, with the processes that get SIGKILL. */
  readonly onKill?: ((pids: readonly number[]) => void) | undefined;
  /**
   * Called once if any processes survive SIGKILL. If this callback is set, termination keeps waiting for them;
   * otherwise it gives up.
   */
  readonly onStuck?: ((pids: readonly number[]) => void) | undefined;
}

/** Adds a unique marker to the environment, which identifies descendants even after their parent exits. */
export function markEnvironment(env: NodeJS.ProcessEnv): {
  readonly env: NodeJS.ProcessEnv;
  readonly mark: TreeMark;
} {
  const marker = randomBytes(8).toString('hex');
  const markers = [env[markerVariable], marker].filter(Boolean).join(',');
  const own = process.platform === 'linux' ? findProcess(process.pid) : undefined;
  return {
    env: { ...env, [markerVariable]: markers },
    mark: { marker, startTimeMin: own?.startTime ?? 0 },
  };
}

/**
 * A program and its descendants, found by parent PID, by process group, or by a marker in their environment.
 *
 * The tree is terminated from the top down. Each process is expected to stop its own children, as a pre-forking server
 * does. Children that outlive their parent then receive SIGTERM. The exception is a shell's foreground command, which
 * is signaled together with the shell, because the shell runs its trap only after that command has finished.
 *
 * Signaling the whole group, as dumb-init does, would break servers that drain their own workers, and deliver the
 * signal twice through launchers that forward it. Signaling only the program, as tini does, would miss a script's
 * current command.
 */
export class ProcessTree {
  readonly #root: TreeRoot;
  readonly #isRootRunning: () => boolean;
  /** Start times by pid. Undefined before the first scan. */
  #known: ReadonlyMap<number, number> | undefined;
  readonly #signaled = new Set<number>();
  #hasKilled = false;
  #terminated: Promise<void> | undefined;

  /** `isRootRunning` returns whether the root PID still refers to the program. */
  constructor(root: TreeRoot, isRootRunning: () => boolean) {
    this.#root = root;
    this.#isRootRunning = isRootRunning;
  }

  /**
   * Forwards a signal to the program. Skips processes for which `hasReceived` returns true, because they already
   * received the signal directly.
   */
  interrupt(signal: NodeJS.Signals, hasReceived: (info: ProcessInfo) => boolean): void {
    const members = this.#scan().filter(isAlive);
    const program = members.filter(({ pid }) => Math.abs(pid) === this.#root.pid);
    const missed = withForegroundCommands(program, members).filter((one) => !hasReceived(one));
    for (const one of missed) send(one, signal);
    for (const one of [...missed, ...members.filter(hasReceived)]) {
      // Don't mark a process as signaled if it ignores the signal, so that it still receives SIGTERM later. For
      // example, a shell script's background jobs ignore SIGINT.
      if (dispositionOf(one, signal) !== 'ignored') this.#signaled.add(one.pid);
    }
  }

  /** Resolves once all processes have exited. Each gets at most one signal before SIGKILL. Idempotent. */
  terminate(termination: Termination): Promise<void> {
    this.#terminated ??= this.#terminate(termination);
    return this.#terminated;
  }

  async #terminate(termination: Termination): Promise<void> {
    const { graceMs, leavesFirst, onOrphans, onKill, onStuck } = termination;
    const killAt = performance.now() + graceMs;
    let reportStuck = onStuck;
    for (let pollMs: number = limits.pollMsMin; ; pollMs *= 1.5) {
      const members = this.#scan();
      const alive = members.filter(isAlive);
      if (alive.length === 0) return;
      const leftMs = killAt - performance.now();
      if (leftMs <= 0) this.#kill(alive, onKill);
      else if (leavesFirst) killLeaves(members);
      else this.#signalOrphans(alive, onOrphans);
      if (leftMs < -limits.stuckMs) {
        if (onStuck === undefined) return;
        reportStuck?.(alive.map(({ pid }) => pid));
        reportStuck = undefined;
      }
      await delay(Math.min(pollMs, limits.pollMsMax));
    }
  }

  /** Sends SIGTERM to processes whose parent is outside the tree, including the root. */
  #signalOrphans(members: readonly ProcessInfo[], onOrphans: Termination['onOrphans']): void {
    const pids = new Set(members.map(({ pid }) => pid));
    const isNew = ({ pid }: ProcessInfo): boolean => !this.#signaled.has(pid);
    const orphans = members.filter((one) => isNew(one) && !pids.has(one.parent));
    const descendants = orphans.filter(({ pid }) => Math.abs(pid) !== this.#root.pid);
    if (descendants.length > 0) onOrphans?.(descendants);
    for (const one of withForegroundCommands(orphans, members).filter(isNew)) {
      this.#signaled.add(one.pid);
      send(one, 'SIGTERM');
    }
  }

  #kill(members: readonly ProcessInfo[], onKill: Termination['onKill']): void {
    if (!this.#hasKilled) onKill?.(members.map(({ pid }) => pid));
    this.#hasKilled = true;
    for (const one of members) send(one, 'SIGKILL');
  }

  /** Returns the processes in the tree, parents before children. */
  #scan(): ProcessInfo[] {
    const table = listProcesses();
    if (table === undefined) return this.#scanWithoutTable();
    const { pid: rootPid, isGroupLeader, marker, startTimeMin, keepChildren } = this.#root;
    const known = this.#known;
    const isKnown = ({ pid, startTime }: ProcessInfo): boolean =>
      known ? known.get(pid) === startTime : pid === rootPid && this.#isRootRunning();
    const isPidReused = table.some((one) => one.pid === rootPid && !isKnown(one));
    const isMember = (one: ProcessInfo): boolean =>
      isKnown(one) ||
      (isGroupLeader && !isPidReused && one.group === rootPid) ||
      (one.startTime >= startTimeMin && environmentOf(one).includes(marker));
    const searched = keepChildren ? table.filter(isKnown) : table;
    const children = Map.groupBy(searched, ({ parent }) => parent);
    const members = new Set(searched.filter((one) => one.pid !== process.pid && isMember(one)));
    for (const { pid } of members) for (const child of children.get(pid) ?? []) members.add(child);
    this.#known = new Map([...members].map(({ pid, startTime }) => [pid, startTime]));
    return [...members].sort((a, b) => a.startTime - b.startTime);
  }

  /**
   * Fallback for when the process table is unavailable: treats the whole process group as one process. Zombies cannot
   * be told apart from live processes, so the group is assumed to have exited after SIGKILL.
   */
  #scanWithoutTable(): ProcessInfo[] {
    const { pid, isGroupLeader } = this.#root;
    if (pid === undefined) return [];
    const isThere = isGroupLeader ? kill(-pid, 0) : this.#isRootRunning();
    if (!isThere || this.#hasKilled) return [];
    const target = isGroupLeader ? -pid : pid;
    return [{ pid: target, parent: 0, group: 0, startTime: 0, state: 'running', executable: '' }];
  }
}

function isAlive({ state }: ProcessInfo): boolean {
  return state !== 'zombie';
}

function withForegroundCommands(
  targets: readonly ProcessInfo[],
  members: readonly ProcessInfo[],
): ProcessInfo[] {
  const found = new Set(targets);
  for (const one of found) {
    if (!isShell(one)) continue;
    const children = members.filter(({ parent }) => parent === one.pid);
    for (const child of children) if (!isBackgroundJob(child, one)) found.add(child);
  }
  return [...found];
}

function killLeaves(members: readonly ProcessInfo[]): void {
  const parents = new Set(members.map(({ parent }) => parent));
  for (const one of members) if (!parents.has(one.pid)) send(one, 'SIGKILL');
}

function send({ pid, state }: ProcessInfo, signal: NodeJS.Signals): void {
  kill(pid, signal);
  if (state === 'stopped') kill(pid, 'SIGCONT');
}

/**
 * Sends a signal. Returns false if the process has exited or belongs to another user. Never signals PIDs 0, 1 or -1,
 * which would hit unrelated processes.
 */
function kill(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return Math.abs(pid) > 1 && process.kill(pid, signal);
  } catch {
    return false;
  }
}
