/**
 * Tells whether an operation is complete. The promise is only created when somebody waits for it, because most of the
 * time nobody does.
 */
export class Completion {
  #isComplete = false;
  #waited: PromiseWithResolvers<void> | undefined;

  /** Completes when the promise resolves. */
  static of(promise: Promise<unknown>): Completion {
    const completion = new Completion();
    void promise.then(() => completion.complete());
    return completion;
  }

  complete(): void {
    this.#isComplete = true;
    this.#waited?.resolve();
  }

  get whenComplete(): Promise<void> {
    if (this.#waited === undefined) {
      this.#waited = Promise.withResolvers<void>();
      if (this.#isComplete) this.#waited.resolve();
    }
    return this.#waited.promise;
  }
}
