import { splitCommandLine } from '../arguments/argv.ts';

/**
 * SIGHUP makes a node without a terminal read its files again, as it does for other daemons. For
 * every other command, and for a node with the REPL or the dashboard, the signal means that the terminal is gone, and
 * ends the program.
 */
export function reloadsOnSighup(argv: readonly string[]): boolean {
  return (
    splitCommandLine(argv).name === 'serve' && !argv.includes('--repl') && !argv.includes('--top')
  );
}

/**
 * Calls back after SIGHUP, once at a time. Signals that arrive before `follow`, or during a
 * callback, cause one more call.
 */
export class SighupHandler {
  #isDue = false;
  #isBusy = false;
  #reload: (() => Promise<void>) | undefined;

  constructor() {
    process.on('SIGHUP', this.#note);
  }

  follow(reload: () => Promise<void>): void {
    this.#reload = reload;
    void this.#run();
  }

  close(): void {
    process.off('SIGHUP', this.#note);
  }

  readonly #note = (): void => {
    this.#isDue = true;
    void this.#run();
  };

  async #run(): Promise<void> {
    if (this.#isBusy || this.#reload === undefined) return;
    this.#isBusy = true;
    while (this.#isDue) {
      this.#isDue = false;
      await this.#reload();
    }
    this.#isBusy = false;
  }
}
