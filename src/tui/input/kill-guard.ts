import type { KeyPress } from '../../terminal/input/key-press.ts';
import { showNotice } from '../state/actions.ts';
import type { KeyAction } from './key-action.ts';

const limits = {
  /**
   * How long to delay the `K` (kill node) shortcut. If a letter follows within this time, the `K` is treated as the
   * start of a word and ignored.
   */
  holdMs: 400,
} as const;

const ignored = showNotice(
  'warning',
  'ignored the K (kill) shortcut because it was typed as part of a word',
);

/** Ignores `K` when it is typed as part of a word, because it kills a node without confirmation. */
export class KillGuard {
  readonly #dispatchAll: (actions: readonly KeyAction[]) => void;
  #pending: NodeJS.Timeout | undefined;

  constructor(dispatchAll: (actions: readonly KeyAction[]) => void) {
    this.#dispatchAll = dispatchAll;
  }

  /**
   * Runs a key press's actions. The kill-node action is delayed briefly, and dropped if the `K` turns out to be part of
   * a word.
   */
  run(key: KeyPress, actions: readonly KeyAction[], continuesWord: boolean): void {
    if (this.#pending !== undefined && /^\p{L}$/u.test(key)) {
      clearTimeout(this.#pending);
      this.#pending = undefined;
      this.#dispatchAll([ignored]);
    }
    if (!actions.some(isKill)) this.#dispatchAll(actions);
    else if (continuesWord) this.#dispatchAll([ignored]);
    else
      this.#pending = setTimeout(() => {
        this.#pending = undefined;
        this.#dispatchAll(actions);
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
