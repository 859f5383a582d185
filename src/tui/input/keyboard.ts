import { bracketedPaste, PasteFilter } from '../../terminal/paste.ts';
import { isMouseReport, type KeyPress, type MouseEvent, parseKeys } from './key-press.ts';
import { type Burst, burstsOf } from './raw-paste.ts';

const limits = {
  /** Esc is also how a sequence begins, so it is a key only when nothing follows in this time. */
  escapeMs: 50,
  /** A sequence that has begun may take this long on a slow line. */
  sequenceMs: 500,
} as const;

/** Reports of buttons and the wheel (DEC mode 1000), in the SGR format (1006). */
const mouseReports = { on: '\x1b[?1000h\x1b[?1006h', off: '\x1b[?1000l\x1b[?1006l' } as const;

interface KeyboardEvents {
  mouse(event: MouseEvent): void;
  press(press: KeyPress, burst?: Burst): void;
  paste(text: string): void;
}

/** Reads the terminal between `start` and `stop`, and leaves its input modes as they were at any other time. */
export class Keyboard {
  readonly #stdin: NodeJS.ReadStream;
  readonly #stdout: NodeJS.WriteStream;
  readonly #events: KeyboardEvents;
  #pastes = new PasteFilter();
  #rest = '';
  #waiting: NodeJS.Timeout | undefined;
  /** The start of a sequence that has timed out. The rest of a mouse report may still follow. */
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
    this.#stdin.setEncoding('utf8').setRawMode(true).on('data', this.#take).resume();
    this.#stdout.write(bracketedPaste.on + (this.#mouse === 'on' ? mouseReports.on : ''));
    process.on('SIGTSTP', this.#suspend);
  }

  setMouse(mouse: 'on' | 'off'): void {
    if (this.#isOn && mouse !== this.#mouse) this.#stdout.write(mouseReports[mouse]);
    this.#mouse = mouse;
  }

  /** Leaves the terminal to others: to an editor, the keys and the answers to its questions. */
  stop(): void {
    if (!this.#isOn) return;
    this.#isOn = false;
    process.off('SIGTSTP', this.#suspend);
    // While the terminal is still raw, because it would echo a report.
    this.#stdout.write(bracketedPaste.off + (this.#mouse === 'on' ? mouseReports.off : ''));
    this.#stopWaiting();
    this.#rest = '';
    this.#expired = '';
    this.#pastes = new PasteFilter();
    this.#stdin.off('data', this.#take).pause();
    // After a hangup the mode cannot be set, and Node reports that as an event.
    const ignore = (): void => undefined;
    this.#stdin.on('error', ignore).setRawMode(false).off('error', ignore);
  }

  readonly #suspend = (): void => this.#events.press('ctrl-z');

  readonly #take = (chunk: string): void => {
    this.#stopWaiting();
    for (const { type, text } of this.#pastes.push(chunk)) {
      if (type === 'paste') this.#events.paste(text);
      else this.#takeKeys(text);
    }
    // Nobody types the start of a mouse report, so its rest may take any time.
    if (this.#rest === '' || isMouseReport(this.#rest)) return;
    const waiting = setTimeout(
      // After a slow frame, timers run before input that has long arrived is read.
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

  #takeKeys(text: string): void {
    const input = this.#rest + text;
    // After Esc this is a key or the second byte of a report, which only the next one decides.
    if (this.#expired === '\x1b' && input === '[') {
      this.#rest = input;
      return;
    }
    const resumed = this.#expired + input;
    const { presses, rest } = parseKeys(isMouseReport(resumed) ? resumed : input);
    this.#expired = '';
    this.#rest = rest;
    const burstAt = burstsOf(presses);
    for (const [index, press] of presses.entries()) {
      if (!this.#isOn) return;
      if (typeof press === 'string') this.#events.press(press, burstAt(index));
      else if (this.#mouse === 'on') this.#events.mouse(press);
    }
  }
}
