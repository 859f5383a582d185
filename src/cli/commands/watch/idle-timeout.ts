import { MokvError } from '../../../shared/errors.ts';
import { wrapError } from '../../../shared/failures.ts';

/**
 * Implements `watch --idle`. A quiet stream doesn't prove that nothing changed, because the node may be partitioned or
 * stalled. The timeout is therefore confirmed by reading the cluster's current revision and waiting for the watch to
 * reach that revision without a change.
 */
export class IdleTimeout {
  readonly #controller = new AbortController();
  readonly #idleMs: number | undefined;
  readonly #readRevision: (signal: AbortSignal) => Promise<number>;
  /** Cancels the in-flight revision read. */
  #reading: AbortController | undefined;
  #timer: NodeJS.Timeout | undefined;
  #seenRevision = -1;
  #targetRevision = Number.POSITIVE_INFINITY;
  /** Set if reading the cluster's revision failed. */
  failure: unknown;

  /** @param readRevision returns the cluster's current revision, using a linearizable read */
  constructor(idleMs: number | undefined, readRevision: (signal: AbortSignal) => Promise<number>) {
    this.#idleMs = idleMs;
    this.#readRevision = readRevision;
  }

  /** Aborts when the idle timeout is confirmed, or when `failure` is set. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Records that the watch has handled all changes up to this revision. */
  reached(revision: number): void {
    this.#seenRevision = revision;
    if (revision >= this.#targetRevision) this.#controller.abort();
  }

  restart(): void {
    this.stop();
    if (this.#idleMs === undefined) return;
    this.#timer = setTimeout(() => void this.#confirm(), this.#idleMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#reading?.abort();
    this.#targetRevision = Number.POSITIVE_INFINITY;
  }

  async #confirm(): Promise<void> {
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    try {
      const revision = await this.#readRevision(signal);
      if (signal.aborted) return;
      this.#targetRevision = revision;
      this.reached(this.#seenRevision);
    } catch (error) {
      if (signal.aborted) return;
      this.failure = error instanceof MokvError ? idleCheckError(error) : error;
      this.#controller.abort();
    }
  }
}

function idleCheckError(cause: MokvError): MokvError {
  const message = `cannot check for changes: ${cause.message}`;
  return wrapError(cause, { message });
}
