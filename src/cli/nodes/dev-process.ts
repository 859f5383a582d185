import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { isSea } from 'node:sea';
import { messageOf } from '../../shared/errors.ts';
import { fileErrorOf } from '../../shared/file-error.ts';
import { readSmallText } from '../../shared/small-file.ts';
import { nodeFlags } from './node-flags.ts';

const limits = { stopMs: 10_000 } as const;

interface DevProcessOptions {
  readonly name: string;
  readonly configFile: string;
  /** The output of the node is appended to this file. */
  readonly logFile: string;
  readonly env: NodeJS.ProcessEnv;
}

/** A child process that runs `mokv serve` of this program. */
export class DevProcess {
  readonly name: string;
  readonly logFile: string;
  /** Resolves with the way it ended, such as "was killed by SIGKILL". */
  readonly ended: Promise<string>;
  readonly #child: ChildProcess;

  constructor({ name, configFile, logFile, env }: DevProcessOptions) {
    this.name = name;
    this.logFile = logFile;
    const log = openLog(logFile);
    const script = isSea() ? [] : [...nodeFlags, ...process.argv.slice(1, 2)];
    // The node has a process group of its own, so that Ctrl-C at the terminal does not reach it
    // directly.
    const args = [...script, 'serve', '--config-file', configFile];
    this.#child = spawn(process.execPath, args, {
      env,
      stdio: ['ignore', log, log],
      detached: true,
    });
    closeSync(log);
    this.ended = endOf(this.#child);
  }

  get pid(): number | undefined {
    return this.#child.pid;
  }

  /** Resolves when the process has ended. */
  async stop(): Promise<void> {
    this.#child.kill('SIGTERM');
    const deadline = setTimeout(() => this.kill(), limits.stopMs);
    await this.ended;
    clearTimeout(deadline);
  }

  /** Returns before the process has ended. */
  kill(): void {
    this.#child.kill('SIGKILL');
  }

  /** The last error message in the log, or else its last line. */
  async lastError(): Promise<string> {
    const text = await readSmallText(this.logFile).catch(() => `see ${this.logFile}`);
    const lines = text.split('\n').filter((line) => line !== '');
    const own = lines.findLast((line) => line.startsWith('mokv: '));
    return own?.replace('mokv: ', '') ?? lines.at(-1) ?? 'it said nothing';
  }
}

function openLog(path: string): number {
  try {
    return openSync(path, 'a', 0o600);
  } catch (error) {
    throw fileErrorOf(error, 'write', path);
  }
}

async function endOf(child: ChildProcess): Promise<string> {
  try {
    const [code, signal] = (await once(child, 'exit')) as [number | null, string | null];
    return code === null ? `was killed by ${signal}` : `ended with exit code ${code}`;
  } catch (error) {
    return `could not be started: ${messageOf(error)}`;
  }
}
