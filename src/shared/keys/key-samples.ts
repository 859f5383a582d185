import { count } from '../text/quantity.ts';
import { quoted } from '../text/quoted.ts';

/** Maximum number of keys listed in a message. */
export const samplesMax = 3;

/** Formats the first few of `total` keys for a message. */
export function formatKeySamples(keys: readonly string[], total: number = keys.length): string {
  const shown = keys.slice(0, samplesMax).map(quoted);
  return (total > shown.length ? [...shown, '…'] : shown).join(', ');
}

/** Counts keys and keeps the first few as examples for a message. */
export class KeyTally {
  count = 0;
  readonly #samples: string[] = [];

  add(key: string): void {
    this.count += 1;
    if (this.#samples.length < samplesMax) this.#samples.push(key);
  }

  /** Returns a note such as `2 keys ("a", "b") skipped`, or undefined if no keys were added. */
  note(what: string): string | undefined {
    if (this.count === 0) return undefined;
    return `${formatKeyCount(this.#samples, this.count)} ${what}`;
  }
}

/** Formats a count with examples, e.g. `5 keys ("a", "b", "c", …)`. */
export function formatKeyCount(keys: readonly string[], total: number = keys.length): string {
  return `${count(total, 'key')} (${formatKeySamples(keys, total)})`;
}
