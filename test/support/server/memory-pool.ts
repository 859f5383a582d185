import { defaultStateLimits } from '../../../src/node/kv/state-limits.ts';
import { budgetOf, type MemoryBudget } from '../../../src/node/memory/budget.ts';
import { MemoryPool } from '../../../src/node/memory/pool.ts';

/** The pool of a node with plenty of memory, except for the given sizes. */
export function memoryPool(sizes: Partial<MemoryBudget> = {}): MemoryPool {
  const budget = budgetOf({ bytes: 2 ** 35, heapBytes: 2 ** 35 });
  return new MemoryPool({ ...budget, ...sizes }, defaultStateLimits);
}
