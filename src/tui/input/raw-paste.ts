import type { DashboardState } from '../state/state.ts';
import { isCharacter, type KeyPress, type MouseEvent } from './key-press.ts';

/** Where a key stands among those that one read of the terminal has returned. */
export interface Burst {
  /** The same for all keys of the read. */
  readonly id: object;
  /** Whether characters follow the key, and no arrow or other special key does. */
  readonly isBeforeText: boolean;
}

const whitespace: ReadonlyMap<KeyPress, string> = new Map([
  ['enter', '\n'],
  ['tab', '\t'],
]);

/** Returns the `Burst` for each index of `presses`. */
export function burstsOf(presses: readonly (KeyPress | MouseEvent)[]): (index: number) => Burst {
  const lastCharacter = presses.findLastIndex((one) => typeof one === 'string' && isCharacter(one));
  const lastSpecial = presses.findLastIndex(
    (one) => typeof one !== 'string' || !(isCharacter(one) || whitespace.has(one)),
  );
  return (index) => ({ id: presses, isBeforeText: index > lastSpecial && index < lastCharacter });
}

/** Recognizes a paste into a value from a terminal that does not bracket it. */
export class RawPaste {
  #pasting: Burst['id'] | undefined;

  /** The text that Enter or Tab stands for within a paste; undefined if it is a key. */
  textOf({ ui }: DashboardState, key: KeyPress, burst: Burst | undefined): string | undefined {
    const text = whitespace.get(key);
    if (text === undefined || burst === undefined) return undefined;
    if (ui.dialog !== undefined || ui.prompt?.purpose.type !== 'value') return undefined;
    if (burst.isBeforeText) this.#pasting = burst.id;
    return this.#pasting === burst.id ? text : undefined;
  }
}
