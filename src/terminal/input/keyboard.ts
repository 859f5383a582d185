import { type Input, InputDecoder } from './input-decoder.ts';
import { type Burst, detectBursts } from './key-bursts.ts';
import type { KeyPress, MouseEvent } from './key-press.ts';

const bracketedPaste = { on: '\x1b[?2004h', off: '\x1b[?2004l' } as const;

/** Toggles button and wheel reporting (DEC mode 1000) in SGR format (1006). */
const mouseReports = { on: '\x1b[?1000h\x1b[?1006h', off: '\x1b[?1000l\x1b[?1006l' } as const;

interface KeyboardEvents {
  mouse?(event: MouseEvent): void;
  press(press: KeyPress, burst?: Burst): void;
  paste(text: string): void;
  /** Undoes the last Esc, which was the first byte of a delayed escape sequence. */
  undoEscape(): void;
}

/**
 * Reads terminal input between `start` and `stop`. Stopping restores the terminal's input modes. Ink's `useInput` is
 * not used because it discards mouse reports.
 */
export class Keyboard {
  readonly #stdin: NodeJS.ReadStream;
  readonly #stdout: NodeJS.WriteStream;
  readonly #events: KeyboardEvents;
  #decoder = new InputDecoder();
  #waiting: NodeJS.Timeout | undefined;
  #isOn = false;
  #mouse: 'on' | 'off' = 'off';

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
    this.#stdin.setEncoding('utf8').setRawMode(true).on('data', this.#onData).resume();
    this.#stdout.write(bracketedPaste.on + (this.#mouse === 'on' ? mouseReports.on : ''));
    process.on('SIGTSTP', this.#suspend);
  }

  setMouse(mouse: 'on' | 'off'): void {
    if (this.#isOn && mouse !== this.#mouse) this.#stdout.write(mouseReports[mouse]);
    this.#mouse = mouse;
  }

  /** Releases the terminal, so that an editor can receive keystrokes and replies to its terminal queries. */
  stop(): void {
    if (!this.#isOn) return;
    this.#isOn = false;
    process.off('SIGTSTP', this.#suspend);
    // Disable reporting before leaving raw mode, or the terminal could echo a mouse report.
    this.#stdout.write(bracketedPaste.off + (this.#mouse === 'on' ? mouseReports.off : ''));
    this.#stopWaiting();
    this.#decoder = new InputDecoder();
    this.#stdin.off('data', this.#onData).pause();
    // Ignore the error event that setRawMode emits if the terminal has hung up.
    const ignore = (): void => undefined;
    this.#stdin.on('error', ignore).setRawMode(false).off('error', ignore);
  }

  readonly #suspend = (): void => this.#events.press('ctrl-z');

  readonly #onData = (chunk: string): void => this.#deliver(this.#decoder.push(chunk));

  #deliver(inputs: readonly Input[]): void {
    this.#restartWaiting();
    const burstAt = detectBursts(inputs);
    for (const [index, input] of inputs.entries()) {
      if (!this.#isOn) return;
      if (typeof input === 'string') this.#events.press(input, burstAt(index));
      else if (input.type === 'paste') this.#events.paste(input.text);
      else if (input.type === 'falseEscape') this.#events.undoEscape();
      else if (this.#mouse === 'on') this.#events.mouse?.(input);
    }
  }

  #restartWaiting(): void {
    this.#stopWaiting();
    const { waitMs } = this.#decoder;
    if (waitMs === undefined) return;
    const waiting = setTimeout(
      // Defer the timeout with setImmediate so that pending input is read first. After a slow render, this timer can
      // fire while the rest of the escape sequence is already waiting on stdin.
      () => setImmediate(() => this.#waiting === waiting && this.#deliver(this.#decoder.expire())),
      waitMs,
    );
    this.#waiting = waiting;
  }

  #stopWaiting(): void {
    clearTimeout(this.#waiting);
    this.#waiting = undefined;
  }
}
