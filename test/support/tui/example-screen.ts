import { once } from 'node:events';
import { Socket } from 'node:net';
import type { Direction } from 'node:tty';
import headless from '@xterm/headless';
import { MokvError } from '../../../src/shared/errors.ts';
import { commonPrefix } from '../../../src/shared/text/common-prefix.ts';
import type { LineTerminal } from '../../../src/terminal/command-shell.ts';
import { plain } from '../../../src/terminal/styled-text.ts';
import type { ScreenOptions } from '../../../src/tui/effects/screen-options.ts';
import { runScreen } from '../../../src/tui/run-screen.tsx';
import { screenText } from '../../../src/tui/screen/dashboard.tsx';
import type { DashboardState } from '../../../src/tui/state/state.ts';
import { createDashboardStore, type DashboardStore } from '../../../src/tui/state/store.ts';
import { until } from '../poll.ts';
import './share-ink-caches.ts';

export interface ExampleScreen {
  readonly terminal: FakeTerminal;
  readonly store: DashboardStore;
  /** Calls made to the data source and the REPL, in order. */
  readonly asked: readonly string[];
  readonly ended: Promise<void>;
  /** Presses the keys in order and waits for the terminal to show the result. */
  press(...keys: readonly string[]): Promise<void>;
  /** Resolves with the screen contents once they include `text`. */
  shows(text: string): Promise<string>;
  end(): Promise<void>;
}

/** Starts the dashboard on a fake terminal sized from `state`, with a data source that responds immediately. */
export async function startExampleScreen(
  state: DashboardState,
  change: Partial<ScreenOptions> = {},
): Promise<ExampleScreen> {
  const { columns, rows } = state.ui.size;
  const terminal = new FakeTerminal(columns, rows);
  const store = createDashboardStore(state);
  const asked: string[] = [];
  const abort = new AbortController();
  const ended = runScreen({
    store,
    source: exampleSource(asked),
    stdin: terminal.stdin,
    stdout: terminal.stdout,
    colors: 'on',
    signal: abort.signal,
    shell: exampleShell(asked),
    saveDirectory: '/nonexistent',
    ...change,
  });
  const settled = (): Promise<true> =>
    until('the terminal to show the state', () => isShown(store, terminal) || undefined);
  await settled();
  return {
    terminal,
    store,
    asked,
    ended,
    press: async (...keys) => {
      for (const key of keys) {
        terminal.press(key);
        await until('the key to be taken', () => terminal.stdin.readableLength === 0 || undefined);
      }
      await settled();
    },
    shows: (text) =>
      until(text, () => (terminal.text().includes(text) ? terminal.text() : undefined)),
    end: async () => {
      abort.abort();
      await ended;
    },
  };
}

const texts = new WeakMap<DashboardState, string>();

function isShown(store: DashboardStore, terminal: FakeTerminal): boolean {
  const state = store.getState();
  if (!texts.has(state)) texts.set(state, screenText(state).trimEnd());
  return texts.get(state) === terminal.text();
}

/**
 * A fake REPL: `failover` fails over from n1, `many` prints 50 lines, `stream` runs until canceled, and `ask` prompts
 * for confirmation.
 */
export function exampleShell(asked: string[]): ScreenOptions['shell'] {
  const entries = ['set b 2', 'get cfg/a', 'list'];
  return {
    commands: ['rename', 'count'],
    history: { entries, add: async (line) => void entries.unshift(line) },
    run: async (line, { onLine, onReport, onAttempt, ask, lend, signal, readOnlyHint }) => {
      asked.push(`run ${line}${readOnlyHint === undefined ? '' : ', read-only'}`);
      if (line === 'failover') failOver(onAttempt);
      onReport?.({ type: 'result', lines: [`impact of ${line}`] });
      if (line === 'many') for (let at = 1; at <= 50; at += 1) onLine(plain(`row\t${at}`));
      else if (line === 'ask') onLine(plain(`you said "${await ask?.('Delete 2 keys? [y/N] ')}"`));
      else onLine(plain(`output of ${line}`));
      if (line === 'stream') await once(signal, 'abort');
      return lend && line.startsWith('edit') ? lend(async () => 0) : 0;
    },
    complete: async (line) => {
      const typed = line.split(' ').at(-1) ?? '';
      const words = ['cfg/alpha ', 'cfg/also '].filter((word) => word.startsWith(typed));
      const candidates = words.map((text) => ({
        text,
        label: text.slice(4).trim(),
        tone: 'normal' as const,
        description: '3 B',
      }));
      return { typed, candidates, common: commonPrefix(words) || typed, isCutOff: false };
    },
    advise: async (line) => ({ marks: [], hint: line === 'set ' ? '<key> [value]' : '' }),
    isInTransaction: () => asked.includes('run multi'),
    folder: () => (asked.includes('run cd cfg') ? 'cfg/' : ''),
    close: async () => undefined,
  };
}

function failOver(onAttempt: LineTerminal['onAttempt']): void {
  const failure = new MokvError('UNAVAILABLE', 'refused');
  onAttempt?.({ method: '', server: '10.0.0.1:8400', nodeId: 'n1', ms: 1, failure });
  onAttempt?.({ method: '', server: '10.0.0.2:8400', ms: 1, failure: undefined });
}

export function exampleSource(asked: string[]): ScreenOptions['source'] {
  return {
    refresh: () => undefined,
    nodeAt: async () => ({ nodeId: 'n2', role: 'leader' }),
    exists: async (key) => key === 'greeting',
    readValue: async (key) => {
      asked.push(`read ${key}`);
      return { value: new TextEncoder().encode('the value'), revision: 7 };
    },
  };
}

/** A resizable headless terminal emulator with keyboard input. */
export class FakeTerminal {
  readonly stdout: ScreenStream;
  readonly stdin = new KeyboardStream();
  readonly #screen: InstanceType<typeof headless.Terminal>;

  /** `widthOf` replaces the emulator's table of character widths. */
  constructor(columns: number, rows: number, widthOf?: (codePoint: number) => 0 | 1 | 2) {
    this.#screen = new headless.Terminal({ cols: columns, rows, allowProposedApi: true });
    if (widthOf) {
      this.#screen.unicode.register({
        version: 'custom',
        wcwidth: widthOf,
        // Bit 0 joins the character to the previous cell, and bits 1 and 2 hold the width.
        charProperties: (code, before) => (widthOf(code) === 0 ? before | 1 : widthOf(code) << 1),
      });
      this.#screen.unicode.activeVersion = 'custom';
    }
    this.stdout = new ScreenStream(columns, rows, (text, done) => this.#screen.write(text, done));
  }

  press(keys: string): void {
    this.stdin.push(keys);
  }

  resize(columns: number, rows: number): void {
    this.#screen.resize(columns, rows);
    this.stdout.columns = columns;
    this.stdout.rows = rows;
    this.stdout.emit('resize');
    process.emit('SIGWINCH');
  }

  /** Whether the alternate screen is on. */
  get isAlternate(): boolean {
    return this.#screen.buffer.active.type === 'alternate';
  }

  get reportsMouse(): boolean {
    return this.#screen.modes.mouseTrackingMode !== 'none';
  }

  get wraps(): boolean {
    return this.#screen.modes.wraparoundMode;
  }

  /** Returns each row's characters, one entry per cell. */
  cells(): readonly (readonly string[])[] {
    const { cols, rows, buffer } = this.#screen;
    return Array.from({ length: rows }, (_, row) =>
      Array.from({ length: cols }, (_, column) => {
        return buffer.active.getLine(row)?.getCell(column)?.getChars() ?? '';
      }),
    );
  }

  /** Returns the screen contents without trailing spaces or trailing empty lines. */
  text(): string {
    return this.#lines((line) => line.translateToString(true))
      .join('\n')
      .trimEnd();
  }

  /** Like `text`, but marks styled spans as ⟦style:text⟧. */
  styledText(): string {
    return this.#lines((line) => styledLine(line, this.#screen.cols))
      .join('\n')
      .trimEnd();
  }

  #lines(textOf: (line: Line) => string): readonly string[] {
    const { active } = this.#screen.buffer;
    return Array.from({ length: this.#screen.rows }, (_, row) => {
      const line = active.getLine(active.viewportY + row);
      return line === undefined ? '' : textOf(line).trimEnd();
    });
  }
}

type Line = NonNullable<
  ReturnType<InstanceType<typeof headless.Terminal>['buffer']['active']['getLine']>
>;
type Cell = NonNullable<ReturnType<Line['getCell']>>;

function styledLine(line: Line, columns: number): string {
  let text = '';
  let style = '';
  for (let column = 0; column < columns; column += 1) {
    const cell = line.getCell(column);
    if (cell === undefined || cell.getWidth() === 0) continue;
    const next = styleOf(cell);
    if (next !== style) {
      text += `${style === '' ? '' : '⟧'}${next === '' ? '' : `⟦${next}:`}`;
      style = next;
    }
    text += cell.getChars() || ' ';
  }
  return style === '' ? text : `${text}⟧`;
}

function styleOf(cell: Cell): string {
  return [
    cell.isFgPalette() ? `${cell.getFgColor()}` : '',
    cell.isBold() ? 'b' : '',
    cell.isDim() ? 'd' : '',
    cell.isInverse() ? 'i' : '',
  ].join('');
}

class ScreenStream extends Socket {
  readonly isTTY = true;
  columns: number;
  rows: number;
  /** Everything that was written. */
  written = '';
  readonly #show: (text: string, done: () => void) => void;

  constructor(columns: number, rows: number, show: (text: string, done: () => void) => void) {
    super();
    this.columns = columns;
    this.rows = rows;
    this.#show = show;
  }

  override write(
    chunk: Uint8Array | string,
    encodingOrDone?: BufferEncoding | ((error?: Error | null) => void),
    done?: (error?: Error | null) => void,
  ): boolean {
    const text = typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString();
    const tell = typeof encodingOrDone === 'function' ? encodingOrDone : done;
    this.written += text;
    // Translate LF to CRLF, as a TTY does.
    this.#show(text.replaceAll('\n', '\r\n'), () => tell?.());
    return true;
  }

  clearLine(_direction: Direction): boolean {
    return true;
  }

  clearScreenDown(): boolean {
    return true;
  }

  cursorTo(): boolean {
    return true;
  }

  moveCursor(): boolean {
    return true;
  }

  getColorDepth(): number {
    return 4;
  }

  hasColors(): boolean {
    return true;
  }

  getWindowSize(): [number, number] {
    return [this.columns, this.rows];
  }
}

class KeyboardStream extends Socket {
  readonly isTTY = true;
  isRaw = false;

  setRawMode(mode: boolean): this {
    this.isRaw = mode;
    return this;
  }

  override _read(): void {
    // Nothing to pull: input is pushed by `press`.
  }
}
