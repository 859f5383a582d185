import { Readable } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { type TypedInput as Input, PasteFilter } from '../../terminal/paste.ts';

const interrupt = '\x03';

/** A TTY input stream. */
export type Keyboard = Readable & { setRawMode(isRaw: boolean): unknown };

interface TerminalInputEvents {
  /** Called once with the complete pasted text. */
  paste(text: string): void;
  /** Called for Ctrl-C while input is being buffered. */
  interrupt(): void;
}

/**
 * Keyboard input for the line editor. While a command runs, keystrokes are buffered, and Ctrl-C discards the buffer.
 * Pasted text is delivered as an event instead of as keystrokes.
 */
export class TerminalInput extends Readable {
  readonly isTTY = true;
  readonly #source: Keyboard;
  readonly #events: TerminalInputEvents;
  readonly #filter = new PasteFilter();
  readonly #decoder = new StringDecoder('utf8');
  #waiting: Input[] = [];
  #isHeld = false;

  constructor(source: Keyboard, events: TerminalInputEvents) {
    super({ encoding: 'utf8' });
    this.#source = source;
    this.#events = events;
    source.on('data', this.#onData);
    source.on('end', () => this.push(null));
    // Treat a disconnected terminal as end of input.
    source.on('error', () => this.push(null));
  }

  /** Called by the line editor. */
  setRawMode(isRaw: boolean): this {
    try {
      this.#source.setRawMode(isRaw);
    } catch {
      // The terminal has disconnected. Ignore the error so that running commands can still shut down cleanly.
    }
    return this;
  }

  hold(): void {
    this.#isHeld = true;
  }

  /** Stops buffering and replays the buffered keystrokes. Replay pauses if `hold` is called again. */
  release(): void {
    this.#isHeld = false;
    const waiting = this.#waiting.splice(0);
    for (const input of waiting) this.#forward(input);
  }

  /** Stops reading from the terminal and restores its mode, until `resumeReading`. */
  stopReading(): void {
    this.#source.off('data', this.#onData).pause();
    this.setRawMode(false);
  }

  resumeReading(): void {
    this.setRawMode(true);
    this.#source.on('data', this.#onData).resume();
  }

  override _read(): void {}

  readonly #onData = (chunk: Buffer | string): void => {
    for (const input of this.#filter.push(this.#decoder.write(chunk))) this.#forward(input);
  };

  #forward(input: Input): void {
    if (this.#isHeld) this.#buffer(input);
    else if (input.type === 'paste') this.#events.paste(input.text);
    else this.#forwardKeys(input.text);
  }

  #buffer(input: Input): void {
    const at = input.type === 'keys' ? input.text.lastIndexOf(interrupt) : -1;
    if (at < 0) {
      this.#waiting.push(input);
      return;
    }
    this.#waiting = [];
    const rest = input.text.slice(at + 1);
    if (rest !== '') this.#waiting.push({ type: 'keys', text: rest });
    this.#events.interrupt();
  }

  /**
   * Forwards one line at a time, because later lines may have to wait for this line's command. Tab is sent separately,
   * because Node treats it as pasted text when it arrives with other keys.
   */
  #forwardKeys(text: string): void {
    const piece = /^(?:\t|[^\t\r\n]*[\r\n]|[^\t\r\n]+)/.exec(text)?.[0] ?? text;
    this.push(piece);
    const rest = text.slice(piece.length);
    if (rest !== '') this.#forward({ type: 'keys', text: rest });
  }
}
