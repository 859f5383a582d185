import { cursorTo, type Key, moveCursor } from 'node:readline';
import { type REPLServer, start } from 'node:repl';
import type { OutputStream } from '../../cli/framework/command-context.ts';
import type { LineCompletion } from '../../terminal/command-shell.ts';
import type { TerminalInput } from './terminal-input.ts';

interface LineEditorEvents {
  line(text: string): void;
  /** Called for Ctrl-C. */
  interrupt(): void;
  /** Called for Ctrl-D on an empty line, and at the end of the input. */
  close(): void;
  complete(line: string): Promise<LineCompletion>;
  /** Called after each key when the cursor is at the end of the line. */
  hint(line: string): Promise<string>;
}

/**
 * Extends REPLServer with members that exist in all supported Node versions but are missing from the type definitions.
 */
type ReplServer = REPLServer & {
  /** History entries, newest first. */
  history: string[];
  /** How many rows the cursor is below the start of the prompt. */
  prevRows: number;
  clearLine(): void;
};

/**
 * Uses Node's REPL as a line editor with history, search and completion. The built-in line and Ctrl-C handlers are
 * removed, because they would run lines concurrently and exit on a second Ctrl-C.
 */
export class LineEditor {
  readonly #server: ReplServer;
  readonly #output: OutputStream;
  readonly #events: LineEditorEvents;
  #isSearching = false;
  #hintGeneration = 0;

  constructor(input: TerminalInput, output: OutputStream, events: LineEditorEvents) {
    this.#output = output;
    this.#events = events;
    this.#server = start({
      prompt: '',
      input,
      output,
      terminal: true,
      useColors: false,
      preview: false,
      eval: () => undefined,
      completer: (line: string, done: CompletionCallback) => void this.#complete(line, done),
    }) as ReplServer;
    this.#server.removeAllListeners('line').on('line', (text: string) => events.line(text));
    this.#server.removeAllListeners('SIGINT').on('SIGINT', () => events.interrupt());
    this.#server.on('close', () => events.close());
    input.prependListener('keypress', () => this.#clearHint());
    input.on('keypress', (text: string | undefined, key: Key) => this.#onKey(text, key));
  }

  set history(entries: readonly string[]) {
    this.#server.history = [...entries];
  }

  /** Draws the prompt and the current input on the cursor's line. */
  prompt(text: string): void {
    this.#server.setPrompt(text);
    this.#server.prompt(true);
  }

  /** Reads input using a prompt that is already on the screen. */
  promptOver(text: string): void {
    this.#server.setPrompt(text);
    this.#server.prevRows = this.#server.getCursorPos().rows;
    this.#server.prompt(true);
  }

  /** Replaces the prompt while the user types. */
  changePrompt(text: string): void {
    this.#server.setPrompt(text);
    if (!this.#isSearching) this.#server.prompt(true);
  }

  /** Inserts text at the cursor, as if it were typed. */
  insert(text: string): void {
    this.#server.write(text);
  }

  /** Leaves the line on the screen and starts an empty one. */
  abandonLine(): void {
    if (this.#isAtEnd()) this.#output.write('^C');
    this.#server.clearLine();
  }

  /** Prints whole lines above the prompt. */
  printAbove(text: string): void {
    moveCursor(this.#output, 0, -this.#server.getCursorPos().rows);
    cursorTo(this.#output, 0);
    this.#output.write(`\x1b[J${text}`);
    this.#server.prevRows = 0;
    this.#server.prompt(true);
  }

  clearScreen(): void {
    this.#output.write('\x1b[H\x1b[2J');
  }

  close(): void {
    this.#server.close();
  }

  async #complete(line: string, done: CompletionCallback): Promise<void> {
    const { candidates, typed } = await this.#events.complete(line);
    done(null, [[...candidates], typed]);
    // Defer the argument hint until the line editor has inserted the completion.
    setImmediate(() => void this.#showHint());
  }

  #onKey(text: string | undefined, key: Key): void {
    this.#isSearching = isSearchKey(key) || (this.#isSearching && staysInSearch(text, key));
    void this.#showHint();
  }

  #clearHint(): void {
    this.#hintGeneration += 1;
    if (!this.#isSearching && this.#isAtEnd()) this.#output.write('\x1b[J');
  }

  async #showHint(): Promise<void> {
    const generation = this.#hintGeneration;
    const { line } = this.#server;
    if (this.#isSearching || line === '' || !this.#isAtEnd()) return;
    const hint = await this.#events.hint(line);
    const freeColumns = (this.#output.columns ?? 80) - this.#server.getCursorPos().cols - 1;
    // Replace non-ASCII characters, because moving the cursor back assumes one column per character.
    const shown = hint.replace(/[^ -~]/gu, '?').slice(0, Math.max(freeColumns, 0));
    if (shown === '' || generation !== this.#hintGeneration) return;
    this.#output.write(`\x1b[2m${shown}\x1b[22m\x1b[${shown.length}D`);
  }

  #isAtEnd(): boolean {
    return this.#server.cursor === this.#server.line.length;
  }
}

type CompletionCallback = (error: Error | null, result: [string[], string]) => void;

function isSearchKey({ ctrl, name }: Key): boolean {
  return Boolean(ctrl) && (name === 'r' || name === 's');
}

/** Mirrors Node's history search: typing continues the search, and any other key exits it. */
function staysInSearch(text: string | undefined, { ctrl, meta, name }: Key): boolean {
  if (name === 'backspace' || (ctrl && (name === 'h' || name === 'w'))) return true;
  const ends = ctrl || meta || name === 'return' || name === 'enter' || name === 'escape';
  return !ends && text !== undefined && text !== '';
}
