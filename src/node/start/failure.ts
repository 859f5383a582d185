import { messageOf } from '../../shared/errors.ts';

/** Records a node's first fatal error and ignores later ones. */
export class NodeFailure {
  readonly #onFailure: (error: unknown) => void;
  #reason: string | undefined;
  #halt: (() => void) | undefined;

  constructor(onFailure: (error: unknown) => void) {
    this.#onFailure = onFailure;
  }

  /** One-line failure reason, or undefined if the node has not failed. */
  readonly reason = (): string | undefined => this.#reason;

  readonly raise = (error: unknown): void => {
    if (this.#reason !== undefined) return;
    this.#reason = messageOf(error);
    this.#halt?.();
    this.#onFailure(error);
  };

  /** Registers the callback that stops a failed node from acknowledging requests before the process exits. */
  haltWith(halt: () => void): void {
    this.#halt = halt;
    if (this.#reason !== undefined) halt();
  }
}
