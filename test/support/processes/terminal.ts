import { execFile, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { constants, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { compileCache } from './mokv-process.ts';

const run = promisify(execFile);

/** The elapsed time that the REPL prints after a slow command. */
export const durationLine = /^\(([\d.]+)(m?s)\)$/m;

export interface TerminalOptions {
  readonly columns: number;
  readonly rows: number;
  readonly env: Readonly<Record<string, string>>;
  /** By default, screen captures omit the REPL's durations, because any command can be slow on a busy machine. */
  readonly showsDurations?: boolean;
}

/** Runs a program in a real terminal (tmux), with access to the screen and keyboard. */
export class Terminal {
  readonly #socket = `mokv-test-${randomBytes(6).toString('hex')}`;
  readonly #showsDurations: boolean;

  private constructor(showsDurations: boolean) {
    this.#showsDurations = showsDurations;
  }

  /** Runs a shell command. The terminal stays open after the command exits. */
  static async start(command: string, options: TerminalOptions): Promise<Terminal> {
    const { columns, rows, env, showsDurations = false } = options;
    const terminal = new Terminal(showsDurations);
    const variables = Object.entries({ NODE_COMPILE_CACHE: compileCache, ...env }).map(
      ([name, value]) => `${name}='${value}'`,
    );
    const kept = `env -i PATH='${process.env.PATH}' TERM=tmux-256color LANG=C.UTF-8 ${variables.join(' ')}`;
    await terminal.#tmux(
      ...['-f', '/dev/null', '-u', 'new-session', '-d', '-x', `${columns}`, '-y', `${rows}`],
      `${kept} ${command}; echo "ended with $?"; exec cat`,
    );
    return terminal;
  }

  /** Presses keys, using tmux key names. */
  async keys(...names: readonly string[]): Promise<void> {
    await this.#tmux('send-keys', ...names);
  }

  async type(text: string): Promise<void> {
    await this.#tmux('send-keys', '-l', '--', text);
  }

  /** Pastes text, using bracketed paste if the program has enabled it. */
  async paste(text: string): Promise<void> {
    execFileSync('tmux', ['-L', this.#socket, 'load-buffer', '-'], { input: text });
    await this.#tmux('paste-buffer', '-p');
  }

  async resize(columns: number, rows: number): Promise<void> {
    await this.#tmux('resize-window', '-x', `${columns}`, '-y', `${rows}`);
  }

  /** Writes directly to the TTY, bypassing the program. */
  async overwrite(text: string): Promise<void> {
    const { stdout } = await this.#tmux('display', '-p', '#{pane_tty}');
    await writeFile(stdout.trim(), text, { flag: constants.O_WRONLY | constants.O_NOCTTY });
  }

  /** Returns the screen contents without trailing spaces or trailing empty lines. */
  async screen(): Promise<string> {
    const { stdout } = await this.#tmux('capture-pane', '-p');
    const lines = stdout
      .split(/ *\n/)
      .filter((line) => this.#showsDurations || !durationLine.test(line));
    return lines.join('\n').trimEnd();
  }

  /** Waits until the screen ends with `text`, ignoring trailing whitespace, and returns the whole screen. */
  showsAtEnd(text: string): Promise<string> {
    return this.#shows(new RegExp(`${escaped(text.trimEnd())}$`));
  }

  /** Waits until the screen contains `text`, and returns the whole screen. */
  shows(text: string | RegExp): Promise<string> {
    return this.#shows(typeof text === 'string' ? new RegExp(escaped(text)) : text);
  }

  /** Returns the alternate screen and cursor flags. "1 0" means alternate screen on, cursor hidden. */
  async flags(): Promise<string> {
    const { stdout } = await this.#tmux('display', '-p', '#{alternate_on} #{cursor_flag}');
    return stdout.trim();
  }

  async reportsMouse(): Promise<boolean> {
    const { stdout } = await this.#tmux('display', '-p', '#{mouse_any_flag}#{mouse_sgr_flag}');
    return stdout.includes('1');
  }

  /** Starts copying the program's output to a file. */
  async record(path: string): Promise<void> {
    await this.#tmux('pipe-pane', `cat > '${path}'`);
  }

  /** Returns the running program's PID. */
  async pid(): Promise<number> {
    const { stdout: shell } = await this.#tmux('list-panes', '-F', '#{pane_pid}');
    const { stdout } = await run('ps', ['-o', 'pid=', '--ppid', shell.trim()]);
    return Number(stdout.trim());
  }

  async close(): Promise<void> {
    await this.#tmux('kill-server');
  }

  async #shows(pattern: RegExp): Promise<string> {
    let seen = '';
    const look = async (): Promise<string> => {
      seen = await this.screen();
      return seen;
    };
    await expect.poll(look, { timeout: 30_000, interval: 20 }).toMatch(pattern);
    return seen;
  }

  #tmux(...args: readonly string[]): Promise<{ readonly stdout: string }> {
    return run('tmux', ['-L', this.#socket, ...args]);
  }
}

/** Escapes text for use in a regular expression. */
function escaped(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
}
