import type { KeyPress } from '../../terminal/input/key-press.ts';
import type { Movement } from '../state/actions.ts';

/** Maps a navigation key to its movement. Returns undefined for other keys. */
export function movementOf(key: KeyPress): Movement | undefined {
  return movementKeys.get(key);
}

const movementKeys: ReadonlyMap<string, Movement> = new Map([
  ['up', 'up'],
  ['k', 'up'],
  ['down', 'down'],
  ['j', 'down'],
  ['pageUp', 'pageUp'],
  ['pageDown', 'pageDown'],
  [' ', 'pageDown'],
  ['home', 'first'],
  ['g', 'first'],
  ['end', 'last'],
  ['G', 'last'],
]);
