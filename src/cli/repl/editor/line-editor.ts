import { stripVTControlCharacters } from 'node:util';
import { within } from '../../../shared/async/within.ts';
import type { LineAdvice, LineCompletion } from '../../../terminal/command-shell.ts';
import {
  acceptSuggestion,
  applyKey,
  continueCommand,
  pasteCommand,
} from '../../../terminal/editor/apply-key.ts';
import { type Editor, newEditor } from '../../../terminal/editor/editor-state.ts';
import { startRecall, startsRecall } from '../../../terminal/editor/history-recall.ts';
import { cellsOf, layoutEditor, type Row, wrapCells } from '../../../terminal/editor/layout.ts';
import { textToComplete, withCompletion } from '../../../terminal/editor/menu.ts';
import type { KeyPress } from '../../../terminal/input/key-press.ts';
import { Keyboard } from '../../../terminal/input/keyboard.ts';
import { stopProcess } from '../../../terminal/input/stop-process.ts';
import { type Line, plain } from '../../../terminal/styled-text.ts';
import type { PromptScreen } from './prompt-screen.ts';

const limits = {
  /** How long the keys after Tab wait for its completion. A later result applies only if nothing was typed. */
  completionMs: 150,
  /** For terminals without an Alt key, Esc stands for Alt if the next key follows within this time. */
  altMs: 500,
} as const;

const noAdvice: LineAdvice = { marks: [], hint: '' };

interface LineEditorOptions {
  readonly stdin: NodeJS.ReadStream;
  readonly stdout: NodeJS.WriteStream;
  readonly screen: PromptScreen;
  readonly history: { readonly entries: readonly string[] };
  complete(line: string): Promise<LineCompletion>;
  advise(line: string): Promise<LineAdvice>;
  /** Returns the likely rest of the line, or an empty string. */
  suggest(line: string): string;
  /** Called for Enter, and with undefined for Ctrl-D on an empty line. Reading stops until the next prompt. */
  onLine(text: string | undefined): void;
  /** Called for Ctrl-C, after the input and the keys that were typed ahead have been discarded. */
  onInterrupt(wasReading: boolean): void;
  /** Called when the terminal has disconnected. */
  onEnd(): void;
}

/** Connects the editor model to a terminal. Keys that arrive between prompts wait for the next one. */
export class LineEditor {
  readonly #options: LineEditorOptions;
  readonly #keyboard: Keyboard;
  #editor = newEditor();
  #advice = noAdvice;
  /** Undefined between prompts. A question has no history, completion, highlighting or further lines. */
  #reading: { readonly prompt: Line; readonly isQuestion: boolean } | undefined;
  #typedAhead: (() => void)[] = [];
  /** Whether later keys wait for the last one to take effect. */
  #isBusy = false;
  #altUntilMs = 0;
  #beforeEscape: Editor | undefined;
  #isOn = false;
  #drawing: NodeJS.Immediate | undefined;

  constructor(options: LineEditorOptions) {
    this.#options = options;
    this.#keyboard = new Keyboard(options, {
      press: (key) => {
        if (key === 'ctrl-c') this.#interrupt();
        else if (key === 'ctrl-z') void this.#suspend();
        else this.#enqueue(() => this.#press(key));
      },
      paste: (text) => this.#enqueue(() => this.#edit(pasteCommand(this.#editor, text))),
      undoEscape: () => this.#enqueue(() => this.#undoEscape()),
    });
    // These stay after `stop`, since a terminal that has disconnected can still emit errors.
    options.stdin.on('end', options.onEnd).on('error', options.onEnd);
  }

  /** Takes the terminal. */
  start(): void {
    this.#isOn = true;
    this.#options.stdout.on('resize', this.#onResize);
    this.#keyboard.start();
  }

  /** Restores the terminal, for another program or for good. */
  stop(): void {
    this.#isOn = false;
    this.#options.stdout.off('resize', this.#onResize);
    this.#keyboard.stop();
  }

  /** Reads a command, or replaces the prompt while the user types one. */
  prompt(prompt: Line): void {
    if (this.#reading?.isQuestion !== false) this.#options.screen.adopt([]);
    this.#read(prompt, false);
  }

  /** Reads the answer to a question that is already on the screen. */
  ask(question: string): void {
    const { screen } = this.#options;
    const prompt = plain(stripVTControlCharacters(question));
    screen.adopt(wrapCells(cellsOf(prompt, 'unicode'), screen.columns));
    this.#read(prompt, true);
  }

  /** Prints whole lines above the prompt. */
  printAbove(text: string): void {
    this.#options.screen.draw([]);
    this.#options.stdout.write(text);
    this.#draw();
  }

  clearScreen(): void {
    this.#options.stdout.write('\x1b[H\x1b[2J');
    this.#options.screen.adopt([]);
    this.#draw();
  }

  /** Leaves the input on the screen without its hint and menu, and moves to the next line. */
  endLine(suffix = ''): void {
    if (this.#reading === undefined) return;
    const { screen, stdout } = this.#options;
    const { text } = this.#editor;
    const rows = this.#layout(newEditor(text + suffix), { ...this.#advice, hint: '' });
    const typed = rows.map((row) => row.filter(({ isCursor }) => !isCursor));
    screen.draw(typed.filter((row) => row.length > 0));
    stdout.write('\r\n');
    screen.adopt([]);
  }

  #read(prompt: Line, isQuestion: boolean): void {
    this.#reading = { prompt, isQuestion };
    this.#draw();
    this.#replay();
  }

  #enqueue(input: () => void): void {
    this.#typedAhead.push(input);
    this.#replay();
  }

  #replay(): void {
    while (this.#reading && !this.#isBusy && this.#typedAhead.length > 0)
      this.#typedAhead.shift()?.();
  }

  async #holdKeysDuring(work: Promise<unknown>): Promise<void> {
    this.#isBusy = true;
    await work;
    this.#isBusy = false;
    this.#replay();
  }

  #press(pressed: KeyPress): void {
    const key = performance.now() < this.#altUntilMs ? `alt-${pressed.toLowerCase()}` : pressed;
    const editor = this.#editor;
    if (pressed === 'escape') this.#beforeEscape = editor;
    const isEmpty = editor.text === '' && editor.mode === undefined;
    const isEnd = key === 'ctrl-d' && isEmpty;
    const edited = isEnd ? undefined : this.#apply(key);
    this.#altUntilMs = key === 'escape' && !edited ? performance.now() + limits.altMs : 0;
    if (edited !== undefined) this.#edit(edited);
    else if (isEnd) this.#submit(undefined);
    else if (key === 'enter') void this.#holdKeysDuring(this.#enter());
    else if (key === 'ctrl-l') this.clearScreen();
    else if (key === 'tab' && !this.#reading?.isQuestion)
      void this.#holdKeysDuring(within(limits.completionMs, this.#complete()));
  }

  #undoEscape(): void {
    this.#altUntilMs = 0;
    this.#edit(this.#beforeEscape ?? this.#editor);
  }

  #suggestion(): string {
    const { text, cursor, mode } = this.#editor;
    const isAtEnd = cursor === text.length && mode === undefined;
    return isAtEnd && !this.#reading?.isQuestion ? this.#options.suggest(text) : '';
  }

  #apply(key: KeyPress): Editor | undefined {
    const edited =
      acceptSuggestion(this.#editor, key, this.#suggestion()) ?? applyKey(this.#editor, key);
    if (edited !== undefined || this.#reading?.isQuestion) return edited;
    if (startsRecall(key)) return startRecall(this.#editor, key, this.#options.history.entries);
    return continueCommand(this.#editor, key);
  }

  #edit(editor: Editor): void {
    if (editor.text !== this.#editor.text) this.#advice = { ...this.#advice, hint: '' };
    this.#editor = editor;
    // Draw once for all keys that arrive together.
    this.#drawing ??= setImmediate(async () => {
      this.#drawing = undefined;
      await this.#advise();
      this.#draw();
    });
  }

  async #advise(): Promise<void> {
    const { text } = this.#editor;
    const advice =
      this.#reading?.isQuestion === false ? await this.#options.advise(text) : noAdvice;
    if (text === this.#editor.text) this.#advice = advice;
  }

  async #complete(): Promise<void> {
    const editor = this.#editor;
    const found = await this.#options.complete(textToComplete(editor));
    if (this.#editor === editor) this.#edit(withCompletion(editor, found));
  }

  /** Highlights the line before submitting it, since Enter may have arrived together with the text. */
  async #enter(): Promise<void> {
    const editor = this.#editor;
    await this.#advise();
    if (this.#editor === editor) this.#submit(editor.text);
  }

  #submit(text: string | undefined): void {
    this.#finish('');
    this.#options.onLine(text);
  }

  #interrupt(): void {
    const wasReading = this.#reading !== undefined;
    this.#typedAhead = [];
    this.#finish('^C');
    this.#options.onInterrupt(wasReading);
  }

  #finish(suffix: string): void {
    this.endLine(suffix);
    this.#reading = undefined;
    this.#advice = noAdvice;
    this.#beforeEscape = undefined;
    this.#editor = { ...newEditor(), kills: this.#editor.kills };
  }

  async #suspend(): Promise<void> {
    this.endLine();
    this.#keyboard.stop();
    await stopProcess();
    // The window may have been resized meanwhile, which a stopped process is not told.
    process.kill(process.pid, 'SIGWINCH');
    if (this.#isOn) this.#keyboard.start();
    this.#draw();
  }

  readonly #onResize = (): void => {
    if (this.#reading === undefined) return;
    this.#options.screen.eraseResized();
    this.#draw();
  };

  #draw(): void {
    if (this.#reading === undefined || !this.#isOn) return;
    const hint = this.#suggestion() || this.#advice.hint;
    this.#options.screen.draw(this.#layout(this.#editor, { ...this.#advice, hint }));
  }

  #layout(editor: Editor, advice: LineAdvice): readonly Row[] {
    const { screen, stdout } = this.#options;
    const view = { ...advice, editor, prompt: this.#reading?.prompt ?? [] };
    const rows = Math.max((stdout.rows || 24) - 1, 1);
    return layoutEditor(view, { columns: screen.columns, rows, charset: 'unicode' });
  }
}
