import { execFile, execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { constants, writeFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { compileCache } from './mokv-process.ts';

const run = promisify(execFile);

export interface TerminalOptions {
  readonly columns: number;
  readonly rows: number;
  readonly env: Readonly<Record<string, string>>;
  /** Lines that are left out of the screen, because they come only on a slow machine. */
  readonly ignored?: RegExp | undefined;
}

/** A program at a real terminal (tmux), with its screen and its keyboard. */
export class Terminal {
  readonly #socket = `mokv-test-${randomBytes(6).toString('hex')}`;
  readonly #ignored: RegExp | undefined;

  private constructor(ignored: RegExp | undefined) {
    this.#ignored = ignored;
  }

  /** Runs a shell command; the terminal stays when it has ended. */
  static async start(command: string, options: TerminalOptions): Promise<Terminal> {
    const { columns, rows, env, ignored } = options;
    const terminal = new Terminal(ignored);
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

  /** Presses keys, which are named as in tmux. */
  async keys(...names: readonly string[]): Promise<void> {
    await this.#tmux('send-keys', ...names);
  }

  async type(text: string): Promise<void> {
    await this.#tmux('send-keys', '-l', '--', text);
  }

  /** Pastes text as a terminal does: in brackets if the program has enabled bracketed paste. */
  async paste(text: string): Promise<void> {
    execFileSync('tmux', ['-L', this.#socket, 'load-buffer', '-'], { input: text });
    await this.#tmux('paste-buffer', '-p');
  }

  async resize(columns: number, rows: number): Promise<void> {
    await this.#tmux('resize-window', '-x', `${columns}`, '-y', `${rows}`);
  }

  /** Writes to the screen behind the back of the program. */
  async overwrite(text: string): Promise<void> {
    const { stdout } = await this.#tmux('display', '-p', '#{pane_tty}');
    await writeFile(stdout.trim(), text, { flag: constants.O_WRONLY | constants.O_NOCTTY });
  }

  /** The lines on the screen, without the blanks at their ends and the empty lines behind them. */
  async screen(): Promise<string> {
    const { stdout } = await this.#tmux('capture-pane', '-p');
    const lines = stdout.split(/ *\n/).filter((line) => !this.#ignored?.test(line));
    return lines.join('\n').trimEnd();
  }

  /** Waits until the screen ends with this, the blanks at its end aside, and gives the whole screen. */
  ends(text: string): Promise<string> {
    return this.#shows(new RegExp(`${escaped(text.trimEnd())}$`));
  }

  /** Waits until the screen has this somewhere, and gives the whole screen. */
  shows(text: string | RegExp): Promise<string> {
    return this.#shows(typeof text === 'string' ? new RegExp(escaped(text)) : text);
  }

  /** "1 0": the alternate screen is on and the cursor is hidden. */
  async flags(): Promise<string> {
    const { stdout } = await this.#tmux('display', '-p', '#{alternate_on} #{cursor_flag}');
    return stdout.trim();
  }

  async reportsMouse(): Promise<boolean> {
    const { stdout } = await this.#tmux('display', '-p', '#{mouse_any_flag}#{mouse_sgr_flag}');
    return stdout.includes('1');
  }

  /** Also writes the output of the program to this file from now on. */
  async record(path: string): Promise<void> {
    await this.#tmux('pipe-pane', `cat > '${path}'`);
  }

  /** The process id of the program while it runs. */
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

/** The text as a part of a regular expression. */
function escaped(text: string): string {
  return text.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&');
}
