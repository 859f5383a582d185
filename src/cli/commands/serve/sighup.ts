/**
 * Reloads on SIGHUP, one reload at a time. Signals that arrive during a reload, or before the reload callback is
 * registered, are coalesced into a single pending reload.
 */
export class SighupHandler {
  #isDue = false;
  #isBusy = false;
  #reload: (() => Promise<void>) | undefined;

  constructor() {
    process.on('SIGHUP', this.#onSignal);
  }

  follow(reload: () => Promise<void>): void {
    this.#reload = reload;
    void this.#run();
  }

  close(): void {
    process.off('SIGHUP', this.#onSignal);
  }

  readonly #onSignal = (): void => {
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
