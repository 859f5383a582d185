import { defaultStateLimits } from '../../../src/node/kv/state-limits.ts';
import {
  computeBudget,
  type Floors,
  type MemoryBudget,
} from '../../../src/node/runtime/memory/budget.ts';
import { type Consumer, MemoryPool } from '../../../src/node/runtime/memory/pool.ts';

/** Creates a large memory pool. `sizes` overrides parts of its budget. */
export function memoryPool(sizes: Partial<MemoryBudget> = {}): MemoryPool {
  const budget = computeBudget({ bytes: 2 ** 35, heapBytes: 2 ** 35 });
  return new MemoryPool({ ...budget, ...sizes }, defaultStateLimits);
}

/** A pool in which the given consumers have fixed limits, whatever the others use. */
export function poolWithLimits(
  limits: Partial<Record<Consumer, number>>,
  floors: Partial<Floors> = {},
): MemoryPool {
  const pool = memoryPool({ floors: { ...memoryPool().floors, ...floors } });
  const limitOf = pool.limitOf.bind(pool);
  pool.limitOf = (consumer) => limits[consumer] ?? limitOf(consumer);
  return pool;
}

/** Creates a pool that limits pinned views to `bytes`, as if the store were full. */
export function poolWithPinnedLimit(bytes: number): MemoryPool {
  const pool = poolWithLimits({ pinned: bytes }, { pinned: bytes / 2 });
  return Object.assign(pool, { storeMax: { ...pool.storeMax, bytes: 0 } });
}
