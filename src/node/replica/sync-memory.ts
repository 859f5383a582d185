import type { Store } from '../kv/store.ts';
import type { Raft } from '../raft/raft.ts';
import type { MemoryPool } from '../runtime/memory/pool.ts';

/**
 * Reports the store's and the Raft core's usage to the memory pool, which they cannot access directly. Also updates the
 * Raft log's memory limit.
 */
export function syncMemory(pool: MemoryPool, store: Store | undefined, raft: Raft): void {
  const { used } = pool;
  reportStore(pool, store);
  used.history = store?.historyMemoryBytes ?? 0;
  used.sessions = store?.sessionsBytes ?? 0;
  used.log = raft.logMemoryBytes;
  raft.limitLog(pool.limitOf('log'));
}

/**
 * Reports the store's memory usage to the pool. Called right after applying entries instead of on the next tick,
 * because a single delete can empty the store while readers still keep all of its old data in memory.
 */
export function reportStore(pool: MemoryPool, store: Store | undefined): void {
  pool.used.store = store ? store.footprint.bytes + store.stagedFootprint.bytes : 0;
}
