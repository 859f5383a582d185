import type { DashboardState } from '../state/state.ts';
import { isCharacter, type KeyPress, type MouseEvent } from './key-press.ts';

/** A key's position within a batch of keys returned by a single terminal read. */
export interface Burst {
  /** Identifies the batch of key presses from one terminal read. */
  readonly id: object;
  /**
   * Whether more text follows this key in the same read, with no arrows or other special keys after it. An Enter or Tab
   * in that position is treated as pasted rather than typed.
   */
  readonly isBeforeText: boolean;
}

const whitespace: ReadonlyMap<KeyPress, string> = new Map([
  ['enter', '\n'],
  ['tab', '\t'],
]);

/** Returns a function that describes a key press's position in `presses`, a batch from one terminal read. */
export function detectBursts(
  presses: readonly (KeyPress | MouseEvent)[],
): (index: number) => Burst {
  const lastCharacter = presses.findLastIndex((one) => typeof one === 'string' && isCharacter(one));
  const lastSpecial = presses.findLastIndex(
    (one) => typeof one !== 'string' || !(isCharacter(one) || whitespace.has(one)),
  );
  return (index) => ({ id: presses, isBeforeText: index > lastSpecial && index < lastCharacter });
}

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
