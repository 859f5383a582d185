import type { KeyPress } from '../../terminal/input/key-press.ts';
import { showNotice } from '../state/actions.ts';
import type { KeyAction } from './key-action.ts';

const limits = {
  /** How long to delay a risky shortcut. If a letter follows within this time, the shortcut is the start of a word. */
  holdMs: 400,
} as const;

/** Ignores `K` and `v` when they are typed as part of a word, because they kill a node or reveal secrets unconfirmed. */
export class RiskyKeys {
  readonly #dispatchAll: (actions: readonly KeyAction[]) => void;
  #pending: { readonly timer: NodeJS.Timeout; readonly name: string } | undefined;

  constructor(dispatchAll: (actions: readonly KeyAction[]) => void) {
    this.#dispatchAll = dispatchAll;
  }

  /** Runs a key press's actions. Risky ones are delayed briefly, and dropped if the key turns out to be part of a word. */
  run(key: KeyPress, actions: readonly KeyAction[], continuesWord: boolean): void {
    if (this.#pending !== undefined && /^\p{L}$/u.test(key)) {
      clearTimeout(this.#pending.timer);
      this.#ignore(this.#pending.name);
      this.#pending = undefined;
    }
    const name = actions.map(riskOf).find(Boolean);
    if (name === undefined) this.#dispatchAll(actions);
    else if (continuesWord) this.#ignore(name);
    else {
      const timer = setTimeout(() => {
        this.#pending = undefined;
        this.#dispatchAll(actions);
      }, limits.holdMs).unref();
      this.#pending = { timer, name };
    }
  }

  #ignore(name: string): void {
    const text = `ignored the ${name} shortcut because it was typed as part of a word`;
    this.#dispatchAll([showNotice('warning', text)]);
  }
}

function riskOf(action: KeyAction): string | undefined {
  if (action.type === 'secretsRevealed' && action.isRevealed) return 'v (reveal)';
  const isControl = action.type === 'effect' && action.effect.type === 'controlNode';
  return isControl && action.effect.verb === 'kill' ? 'K (kill)' : undefined;
}
