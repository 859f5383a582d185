import { bracketedPaste, PasteFilter } from '../../terminal/paste.ts';
import { type KeyPress, parseKeys } from './key-press.ts';

const limits = {
  /** Esc is also how a sequence begins, so it is a key only when nothing follows in this time. */
  escapeMs: 25,
  /** A sequence that has begun may take this long on a slow line. */
  sequenceMs: 500,
} as const;

interface KeyboardEvents {
  press(press: KeyPress): void;
  paste(text: string): void;
}

/** Reads the terminal between `start` and `stop`, and never else. */
export class Keyboard {
  readonly #stdin: NodeJS.ReadStream;
  readonly #stdout: NodeJS.WriteStream;
  readonly #events: KeyboardEvents;
  #pastes = new PasteFilter();
  #rest = '';
  #waiting: NodeJS.Timeout | undefined;
  #isOn = false;

  constructor(
    { stdin, stdout }: { readonly stdin: NodeJS.ReadStream; readonly stdout: NodeJS.WriteStream },
    events: KeyboardEvents,
  ) {
    this.#stdin = stdin;
    this.#stdout = stdout;
    this.#events = events;
  }

  start(): void {
    if (this.#isOn) return;
    this.#isOn = true;
    this.#stdin.setEncoding('utf8').setRawMode(true).on('data', this.#take).resume();
    this.#stdout.write(bracketedPaste.on);
  }

  /** Leaves the terminal to others: to an editor, the keys and the answers to its questions. */
  stop(): void {
    if (!this.#isOn) return;
    this.#isOn = false;
    clearTimeout(this.#waiting);
    this.#rest = '';
    this.#pastes = new PasteFilter();
    this.#stdin.off('data', this.#take).pause();
    // After a hangup the mode cannot be set, and Node reports that as an event.
    const ignore = (): void => undefined;
    this.#stdin.on('error', ignore).setRawMode(false).off('error', ignore);
    this.#stdout.write(bracketedPaste.off);
  }

  readonly #take = (chunk: string): void => {
    clearTimeout(this.#waiting);
    for (const { type, text } of this.#pastes.push(chunk)) {
      if (type === 'paste') this.#events.paste(text);
      else this.#takeKeys(text);
    }
    if (this.#rest === '') return;
    const isEscape = this.#rest === '\x1b';
    this.#waiting = setTimeout(
      () => {
        this.#rest = '';
        if (isEscape) this.#events.press('escape');
      },
      isEscape ? limits.escapeMs : limits.sequenceMs,
    );
  };

  #takeKeys(text: string): void {
    const { presses, rest } = parseKeys(this.#rest + text);
    this.#rest = rest;
    for (const press of presses) if (this.#isOn) this.#events.press(press);
  }
}
