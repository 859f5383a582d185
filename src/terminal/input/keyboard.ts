import { type Burst, detectBursts } from './key-bursts.ts';
import { isMouseReport, type KeyPress, type MouseEvent, parseKeys } from './key-press.ts';
import { bracketedPaste, PasteFilter } from './paste.ts';

const limits = {
  /** Esc also starts escape sequences, so it counts as a key press only if nothing follows within this time. */
  escapeMs: 50,
  /** How long to wait for the rest of an escape sequence on a slow connection. */
  sequenceMs: 500,
} as const;

/** Toggles button and wheel reporting (DEC mode 1000) in SGR format (1006). */
const mouseReports = { on: '\x1b[?1000h\x1b[?1006h', off: '\x1b[?1000l\x1b[?1006l' } as const;

interface KeyboardEvents {
  mouse?(event: MouseEvent): void;
  press(press: KeyPress, burst?: Burst): void;
  paste(text: string): void;
}

/**
 * Reads terminal input between `start` and `stop`. Stopping restores the terminal's input modes. Ink's `useInput` is
 * not used because it discards mouse reports.
 */
export class Keyboard {
  readonly #stdin: NodeJS.ReadStream;
  readonly #stdout: NodeJS.WriteStream;
  readonly #events: KeyboardEvents;
  #pastes = new PasteFilter();
  #rest = '';
  #waiting: NodeJS.Timeout | undefined;
  /**
   * An incomplete escape sequence that timed out. Kept in case it starts a mouse report whose remainder arrives late.
   */
  #expired = '';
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
    this.#rest = '';
    this.#expired = '';
    this.#pastes = new PasteFilter();
    this.#stdin.off('data', this.#onData).pause();
    // Ignore the error event that setRawMode emits if the terminal has hung up.
    const ignore = (): void => undefined;
    this.#stdin.on('error', ignore).setRawMode(false).off('error', ignore);
  }

  readonly #suspend = (): void => this.#events.press('ctrl-z');

  readonly #onData = (chunk: string): void => {
    this.#stopWaiting();
    for (const { type, text } of this.#pastes.push(chunk)) {
      if (type === 'paste') this.#events.paste(text);
      else this.#onKeys(text);
    }
    // An incomplete mouse report cannot be mistaken for a key press, so wait for its remaining bytes without a timeout.
    if (this.#rest === '' || isMouseReport(this.#rest)) return;
    const waiting = setTimeout(
      // Defer the timeout with setImmediate so that pending input is read first. After a slow render, this timer can
      // fire while the rest of the escape sequence is already waiting on stdin.
      () => setImmediate(() => this.#waiting === waiting && this.#expire()),
      this.#rest === '\x1b' ? limits.escapeMs : limits.sequenceMs,
    );
    this.#waiting = waiting;
  };

  #stopWaiting(): void {
    clearTimeout(this.#waiting);
    this.#waiting = undefined;
  }

  #expire(): void {
    const rest = this.#rest;
    this.#rest = '';
    this.#expired += rest;
    if (rest === '\x1b') this.#events.press('escape');
    if (rest === '[') this.#events.press('[');
  }

  #onKeys(text: string): void {
    const input = this.#rest + text;
    // After Esc, `[` is either a key press or the second byte of a mouse report. Wait for the next byte.
    if (this.#expired === '\x1b' && input === '[') {
      this.#rest = input;
      return;
    }
    const resumed = this.#expired + input;
    const { presses, rest } = parseKeys(isMouseReport(resumed) ? resumed : input);
    this.#expired = '';
    this.#rest = rest;
    const burstAt = detectBursts(presses);
    for (const [index, press] of presses.entries()) {
      if (!this.#isOn) return;
      if (typeof press === 'string') this.#events.press(press, burstAt(index));
      else if (this.#mouse === 'on') this.#events.mouse?.(press);
    }
  }
}
