import { once } from 'node:events';
import { Socket } from 'node:net';
import type { Direction } from 'node:tty';
import headless from '@xterm/headless';
import { editFile } from '../../../src/cli/repl/run-line.ts';
import { plain } from '../../../src/terminal/styled-text.ts';
import { Drafts } from '../../../src/tui/screen/drafts.ts';
import { drawFrame } from '../../../src/tui/screen/frame.ts';
import { runScreen } from '../../../src/tui/screen/run-screen.ts';
import type { DashboardSource, ScreenOptions } from '../../../src/tui/screen/screen-options.ts';
import type { ChangePreview } from '../../../src/tui/state/model.ts';
import type { DashboardState } from '../../../src/tui/state/state.ts';
import { createDashboardStore, type DashboardStore } from '../../../src/tui/state/store.ts';
import { commandContext } from '../cli/command-run.ts';
import { until } from '../poll.ts';

export interface ExampleScreen {
  readonly terminal: FakeTerminal;
  readonly store: DashboardStore;
  /** What was asked of the source and of the shell, in order. */
  readonly asked: readonly string[];
  readonly ended: Promise<void>;
  /** Presses keys one after the other, and waits until the terminal shows what they have done. */
  press(...keys: readonly string[]): Promise<void>;
  /** Resolves with the screen when it shows this text. */
  shows(text: string): Promise<string>;
  end(): Promise<void>;
}

/** The screen on a terminal of the size that the state names, with a source that answers at once. */
export async function startExampleScreen(
  state: DashboardState,
  { editor = 'false', ...change }: Partial<ScreenOptions> & { readonly editor?: string } = {},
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
    colorLevel: 1,
    signal: abort.signal,
    shell: {
      ...exampleShell(asked),
      edit: (path, before) =>
        editFile(
          { ...commandContext([], { environment: { editor } }), signal: abort.signal },
          path,
          before,
        ),
    },
    drafts: new Drafts(),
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

function isShown(store: DashboardStore, terminal: FakeTerminal): boolean {
  const lines = drawFrame(store.getState()).map((line) => line.map(({ text }) => text).join(''));
  return (
    lines
      .map((line) => line.trimEnd())
      .join('\n')
      .trimEnd() === terminal.text()
  );
}

/** `fail` fails, `many` prints 50 lines, `stream` runs until it is stopped, and `ask` asks. */
function exampleShell(asked: string[]): Omit<ScreenOptions['shell'], 'edit'> {
  const entries = ['set b 2', 'get cfg/a', 'list'];
  return {
    history: { entries, add: async (line) => void entries.unshift(line) },
    run: async (line, { onLine, ask, signal }) => {
      asked.push(`run ${line}`);
      if (line === 'many') for (let at = 1; at <= 50; at += 1) onLine(plain(`row\t${at}`));
      else if (line === 'ask') onLine(plain(`you said "${await ask('Delete 2 keys? [y/N] ')}"`));
      else onLine(plain(`output of ${line}`));
      if (line === 'stream') await once(signal, 'abort');
      return line === 'fail' ? 3 : 0;
    },
    complete: async (line) => {
      const typed = line.split(' ').at(-1) ?? '';
      return {
        typed,
        candidates: ['cfg/alpha ', 'cfg/also '].filter((word) => word.startsWith(typed)),
      };
    },
    hint: async (line) => (line === 'set ' ? '<key> [value]' : ''),
    close: async () => undefined,
  };
}

export function exampleSource(asked: string[]): DashboardSource {
  return {
    refresh: () => undefined,
    previewChange: async (change): Promise<ChangePreview> => {
      asked.push(`preview of ${change.type}`);
      const isGrave = change.type === 'removeMember';
      return {
        lines: isGrave ? [`${change.id} removed: 2 voters left, can lose 0`] : ['nothing is lost'],
        severity: isGrave ? 'dangerous' : 'harmless',
      };
    },
    perform: async (change) => {
      const value = change.type === 'set' && { value: Buffer.from(change.value).toString() };
      asked.push(`perform ${JSON.stringify({ ...change, ...value })}`);
      return `done: ${change.type}`;
    },
    readValue: async (key) => {
      asked.push(`read ${key}`);
      return { value: new TextEncoder().encode('the value'), revision: 7 };
    },
  };
}

/** A terminal that understands what is written to it, of any size, with a keyboard. */
export class FakeTerminal {
  readonly stdout: ScreenStream;
  readonly stdin = new KeyboardStream();
  readonly #screen: InstanceType<typeof headless.Terminal>;

  constructor(columns: number, rows: number) {
    this.#screen = new headless.Terminal({ cols: columns, rows, allowProposedApi: true });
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
  }

  /** Whether the alternate screen is on. */
  get isAlternate(): boolean {
    return this.#screen.buffer.active.type === 'alternate';
  }

  /** The lines on the screen, without the blanks at their ends and the empty lines behind them. */
  text(): string {
    return this.#lines((line) => line.translateToString(true))
      .join('\n')
      .trimEnd();
  }

  /** The same with ⟦…⟧ around what has a style, which stands behind the first bracket. */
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
    // A terminal turns a line end into both of its parts.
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
    // Keys come when they are pressed.
  }
}
