import { noticed } from '../state/actions.ts';
import type { KeyAction } from './key-action.ts';
import type { KeyPress } from './key-press.ts';

const limits = {
  /** A letter that follows `K` within this time makes it the start of a word. */
  holdMs: 400,
} as const;

const ignored = noticed('warning', 'K ignored: it was part of typed text');

/** `K` kills a node without confirmation, so it counts only when it is not part of a word. */
export class KillGuard {
  readonly #carryOut: (actions: readonly KeyAction[]) => void;
  #pending: NodeJS.Timeout | undefined;

  constructor(carryOut: (actions: readonly KeyAction[]) => void) {
    this.#carryOut = carryOut;
  }

  /** Runs the actions of a key, and delays or drops a kill. */
  run(key: KeyPress, actions: readonly KeyAction[], continuesWord: boolean): void {
    if (this.#pending !== undefined && /^\p{L}$/u.test(key)) {
      clearTimeout(this.#pending);
      this.#pending = undefined;
      this.#carryOut([ignored]);
    }
    if (!actions.some(isKill)) this.#carryOut(actions);
    else if (continuesWord) this.#carryOut([ignored]);
    else
      this.#pending = setTimeout(() => {
        this.#pending = undefined;
        this.#carryOut(actions);
      }, limits.holdMs).unref();
  }
}

function isKill(action: KeyAction): boolean {
  return (
    action.type === 'effect' &&
    action.effect.type === 'controlNode' &&
    action.effect.verb === 'kill'
  );
}
