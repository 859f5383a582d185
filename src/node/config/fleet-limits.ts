import type { MemoryBudget } from '../memory/budget.ts';

const costs = {
  /** A connection with TLS and its first streams, without garbage. */
  connectionBytes: 64 * 1024,
  /** Half of a watch with a stream of its own: most share one, or have one of those first streams. */
  watchBytes: 6 * 1024,
  /** What a list may hold unread with values of the largest size, and a copy of that. */
  listBytes: 4 * 1024 * 1024,
} as const;

/** One address leaves some connections to the others, such as that of an operator. */
const addressShare = 15 / 16;

export type FleetLimits = ReturnType<typeof fleetLimitsOf>;

/**
 * The defaults of the limits that grow with the number of clients. All of those may be one user at one address.
 * @param connectionsSet connections-max, if it is set
 */
export function fleetLimitsOf(
  memory: MemoryBudget,
  connectionFiles: number,
  connectionsSet: number | undefined,
) {
  // With fewer files than these the listener warns, and lowers the limit itself.
  const byFiles = Math.max(connectionFiles, 2048);
  const connections =
    connectionsSet ?? between(64, memory.connectionBytes / costs.connectionBytes, byFiles);
  const watches = between(1, memory.connectionBytes / costs.watchBytes, 100_000);
  return {
    connections,
    // Programs for etcd open many: `etcdctl check perf` up to 1,000.
    connectionsPerAddress: between(1024, addressShare * connections, connections),
    watches,
    watchesPerUser: between(10_000, watches / 2, watches),
    // Each list has a slice in every turn of the event loop, so more would only slow other calls down.
    listsPerUser: between(4, memory.responseBytes / costs.listBytes, 32),
    // Each client may renew a lease beside a write.
    writesPerUser: between(4096, 2 * connections, 32_768),
  };
}

/** `max` wins over `min`. */
function between(min: number, wanted: number, max: number): number {
  return Math.floor(Math.min(Math.max(wanted, min), max));
}
