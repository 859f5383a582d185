import { type Burst, whitespace } from '../../terminal/input/key-bursts.ts';
import type { KeyPress } from '../../terminal/input/key-press.ts';
import type { DashboardState } from '../state/state.ts';

/** Detects a paste into a value prompt on terminals without bracketed paste. */
export class RawPaste {
  #pasting: Burst['id'] | undefined;

  /** Returns the literal text for an Enter or Tab inside a paste, or undefined for a real key press. */
  textOf({ ui }: DashboardState, key: KeyPress, burst: Burst | undefined): string | undefined {
    const text = whitespace.get(key);
    if (text === undefined || burst === undefined) return undefined;
    if (ui.dialog !== undefined || ui.prompt?.purpose.type !== 'value') return undefined;
    if (burst.isBeforeText) this.#pasting = burst.id;
    return this.#pasting === burst.id ? text : undefined;
  }
}
