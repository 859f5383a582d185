import { MokvError } from '../../../shared/errors.ts';
import { reworded } from '../../errors.ts';

/**
 * The --idle of a watch. Silence alone proves nothing, because the node may be cut off or frozen. So when the time is
 * over, it asks the cluster for its revision, and waits until the watch has come that far without a change.
 */
export class IdleLimit {
  readonly #controller = new AbortController();
  readonly #idleMs: number | undefined;
  readonly #readRevision: (signal: AbortSignal) => Promise<number>;
  /** Ends the read of the revision. */
  #reading: AbortController | undefined;
  #timer: NodeJS.Timeout | undefined;
  #reached = -1;
  #needed = Number.POSITIVE_INFINITY;
  /** Why the cluster did not give its revision. */
  failure: unknown;

  /** `readRevision` must be linearizable. */
  constructor(idleMs: number | undefined, readRevision: (signal: AbortSignal) => Promise<number>) {
    this.#idleMs = idleMs;
    this.#readRevision = readRevision;
  }

  /** Is aborted when nothing has changed for that time, or with `failure`. */
  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  /** Notes that the watch has handled all changes up to this revision. */
  reached(revision: number): void {
    this.#reached = revision;
    if (revision >= this.#needed) this.#controller.abort();
  }

  restart(): void {
    this.stop();
    if (this.#idleMs === undefined) return;
    this.#timer = setTimeout(() => void this.#confirm(), this.#idleMs);
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#reading?.abort();
    this.#needed = Number.POSITIVE_INFINITY;
  }

  async #confirm(): Promise<void> {
    this.#reading = new AbortController();
    const { signal } = this.#reading;
    try {
      const revision = await this.#readRevision(signal);
      if (signal.aborted) return;
      this.#needed = revision;
      this.reached(this.#reached);
    } catch (error) {
      if (signal.aborted) return;
      this.failure = error instanceof MokvError ? cannotTell(error) : error;
      this.#controller.abort();
    }
  }
}

function cannotTell(cause: MokvError): MokvError {
  const message = `cannot tell whether something has changed: ${cause.message}`;
  return reworded(cause, { message });
}
