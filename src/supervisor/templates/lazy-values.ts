import { isUtf8 } from 'node:buffer';
import { type Entry, invalidKeyError } from '../keys/key-entries.ts';
import type { Budget } from './step-budget.ts';

/**
 * Creates a map with `size` undefined. Otherwise Liquid would return the entry count for a missing key named "size".
 */
export function createMap(): object {
  return Object.defineProperty({}, 'size', { configurable: true });
}

/**
 * Creates a lazily computed property. Each read counts toward the render's step limit, because Liquid reads all of a
 * map's values before looping over it.
 */
export function lazyProperty(budget: Budget, compute: () => unknown): PropertyDescriptor {
  const read = memoize(compute);
  const get = (): unknown => {
    budget.spend(1);
    return read();
  };
  return { enumerable: true, get };
}

export function memoize<Result>(compute: () => Result): () => Result {
  let result: Result | undefined;
  return () => {
    result ??= compute();
    return result;
  };
}

export function decodeValue({ key, value }: Entry): string {
  if (isUtf8(value)) return value.toString();
  throw invalidKeyError(key, 'has a value that is not UTF-8');
}
