import type { Operation } from '../history.ts';
import { linearizability } from './linearizable.ts';
import { Violation } from './violation.ts';
import { zoneProblem } from './zones.ts';

const limits = {
  /** Keys with more operations than this skip the search and are checked only by log replay. */
  searchedMax: 1500,
} as const;

/**
 * I14 from the clients' perspective: each key's operations are linearizable, regardless of what the log contains.
 * Returns the number of keys for which the check was inconclusive.
 */
export function checkKeys(operations: readonly Operation[]): number {
  const keys = Map.groupBy(operations, ({ call }) => call.key);
  let undecided = 0;
  for (const [key, history] of keys) {
    if (!isDecided(key, history)) undecided += 1;
  }
  return undecided;
}

function isDecided(key: string, history: readonly Operation[]): boolean {
  // Skip keys that expire: no client deletes them, so only the log shows when they disappeared.
  if (history.some(({ call }) => call.type === 'set' && call.ends === true)) return true;
  if (history.every(({ call }) => call.type === 'set' || call.type === 'get')) {
    const problem = zoneProblem(history);
    if (problem !== undefined) throw new Violation('I14', `key ${key}: ${problem}`);
    return true;
  }
  if (history.length > limits.searchedMax) return false;
  const verdict = linearizability(history);
  if (verdict === 'not linearizable') {
    throw new Violation('I14', `key ${key}: history is not linearizable`);
  }
  return verdict === 'linearizable';
}
