import type { Store } from '../kv/store.ts';
import type { MemoryPool } from '../memory/pool.ts';
import type { Raft } from '../raft/raft.ts';

/** The pure cores don't know the pool. This reports what they use, and gives the log its present limit. */
export function syncMemory(pool: MemoryPool, store: Store, raft: Raft): void {
  const { used } = pool;
  used.store = store.footprint.bytes + store.stagedFootprint.bytes;
  used.history = store.historyMemoryBytes;
  used.sessions = store.sessionsBytes;
  used.log = raft.logMemoryBytes;
  raft.limitLog(pool.limitOf('log'));
}
