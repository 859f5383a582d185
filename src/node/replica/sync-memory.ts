import type { Store } from '../kv/store.ts';
import type { MemoryPool } from '../memory/pool.ts';
import type { Raft } from '../raft/raft.ts';

/** The pure cores don't know the pool. This reports what they use, and gives the log its present limit. */
export function syncMemory(pool: MemoryPool, store: Store | undefined, raft: Raft): void {
  const { used } = pool;
  reportStore(pool, store);
  used.history = store?.historyMemoryBytes ?? 0;
  used.sessions = store?.sessionsBytes ?? 0;
  used.log = raft.logMemoryBytes;
  raft.limitLog(pool.limitOf('log'));
}

/** One delete can turn the whole store into pinned memory, so this cannot wait for the next tick. */
export function reportStore(pool: MemoryPool, store: Store | undefined): void {
  pool.used.store = store ? store.footprint.bytes + store.stagedFootprint.bytes : 0;
}
