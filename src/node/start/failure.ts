import { messageOf } from '../../shared/errors.ts';

/** The first failure of a node, which is final. */
export class NodeFailure {
  readonly #onFailure: (error: unknown) => void;
  #reason: string | undefined;
  #halt: (() => void) | undefined;

  constructor(onFailure: (error: unknown) => void) {
    this.#onFailure = onFailure;
  }

  /** One line; undefined while the node works. */
  readonly reason = (): string | undefined => this.#reason;

  readonly raise = (error: unknown): void => {
    if (this.#reason !== undefined) return;
    this.#reason = messageOf(error);
    this.#halt?.();
    this.#onFailure(error);
  };

  /** Names what keeps a failed node from acknowledging anything, because its process may live on for a while. */
  haltWith(halt: () => void): void {
    this.#halt = halt;
    if (this.#reason !== undefined) halt();
  }
}
