import type { Input } from './input-decoder.ts';
import { isCharacter, type KeyPress } from './key-press.ts';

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

/** The text of the keys that can also be part of a paste. */
export const whitespace: ReadonlyMap<KeyPress, string> = new Map([
  ['enter', '\n'],
  ['tab', '\t'],
]);

/** Returns a function that describes a key press's position in `presses`, a batch from one terminal read. */
export function detectBursts(presses: readonly Input[]): (index: number) => Burst {
  const lastCharacter = presses.findLastIndex((one) => typeof one === 'string' && isCharacter(one));
  const lastSpecial = presses.findLastIndex(
    (one) => typeof one !== 'string' || !(isCharacter(one) || whitespace.has(one)),
  );
  return (index) => ({ id: presses, isBeforeText: index > lastSpecial && index < lastCharacter });
}
