import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { isSea } from 'node:sea';
import { text } from 'node:stream/consumers';
import { MokvError, messageOf } from '../../../../shared/errors.ts';
import { areReadableFilesAllowed } from '../../../../shared/files/private-mode.ts';
import { nodeFlags } from './node-flags.ts';
import type { NodeProgress, NodeReport, StartedNode } from './node-report.ts';

/** Flags of `mokv serve`, without the dashes. */
export type NodeFlags = Readonly<Record<string, string | boolean | undefined>>;

interface ChildNodeOptions {
  readonly flags: NodeFlags;
  /** Defaults to mokv.log in the data directory. */
  readonly logFile?: string;
  readonly env?: NodeJS.ProcessEnv;
}

interface NodeExit {
  readonly isClean: boolean;
  /** How the process exited, such as "was killed by SIGKILL". */
  readonly description: string;
  /** The error reported by the node or by Node.js, if any. */
  readonly reason: MokvError | undefined;
}

/**
 * Runs a node in a detached child process, so that a blocked terminal write, Ctrl-C in a pager or Ctrl-Z cannot stall
 * it. The node shuts down gracefully whenever this process exits.
 *
 * Running the node in this process could delay Raft heartbeats, because Node.js writes to terminals synchronously. A
 * worker thread would avoid that, but would still be suspended by Ctrl-Z.
 */
export class ChildNode {
  /** Resolves when the node listens, or with undefined if it exits first. */
  readonly started: Promise<StartedNode | undefined>;
  readonly exited: Promise<NodeExit>;
  readonly #child: ChildProcess;
  #progress: NodeProgress = { hasLeader: false, reason: 'starting' };
  #failure: MokvError | undefined;

  constructor({ flags, logFile, env }: ChildNodeOptions) {
    const script = isSea() ? [] : [...nodeFlags, ...process.argv.slice(1, 2)];
    const args = Object.entries(flags).flatMap(([key, value]) =>
      value === undefined ? [] : `--${key}${value === true ? '' : `=${value}`}`,
    );
    if (areReadableFilesAllowed()) args.push('--allow-readable-files');
    const attached = logFile === undefined ? '--attached' : `--attached=${logFile}`;
    this.#child = spawn(process.execPath, [...script, 'serve', ...args, attached], {
      env,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
      detached: true,
    });
    const started = Promise.withResolvers<StartedNode | undefined>();
    this.#child.on('message', (report: NodeReport) => {
      if (report.type === 'started') started.resolve(report);
      else if (report.type === 'progress') this.#progress = report;
      else this.#failure = new MokvError(report.code, report.message, { hint: report.hint });
    });
    this.started = started.promise;
    this.exited = this.#waitForExit().finally(() => started.resolve(undefined));
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null;
  }

  get progress(): NodeProgress {
    return this.#progress;
  }

  /**
   * Requests a graceful shutdown. Uses IPC instead of a signal because the node may already have received one from the
   * user, and a second signal forces an immediate exit.
   */
  stop(): Promise<NodeExit> {
    if (this.#child.connected) this.#child.send('stop', () => undefined);
    return this.exited;
  }

  kill(): Promise<NodeExit> {
    this.#child.kill('SIGKILL');
    return this.exited;
  }

  async #waitForExit(): Promise<NodeExit> {
    const { stderr } = this.#child;
    const output = stderr ? text(stderr).catch(() => '') : '';
    const [description, isClean] = await once(this.#child, 'close').then(
      ([code, signal]): [string, boolean] => [
        code === null ? `was killed by ${signal}` : `exited with code ${code}`,
        code === 0,
      ],
      (error): [string, boolean] => [`could not be started: ${messageOf(error)}`, false],
    );
    // Runtime crashes, such as running out of heap, are reported only on stderr, so extract the message from there.
    const crash = /^(?:FATAL ERROR|mokv): (.*)/m.exec(await output)?.[1];
    const reason =
      this.#failure ?? (crash === undefined ? undefined : new MokvError('INTERNAL', crash));
    return { isClean, description, reason };
  }
}
