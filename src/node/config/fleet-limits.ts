import { clientCosts, type MemoryBudget } from '../memory/budget.ts';

const costs = {
  /** A connection, and room for a few lasting calls. */
  clientBytes: 1.5 * clientCosts.connectionBytes,
  /** A watch with a stream of its own. */
  watchBytes: clientCosts.watchBytes + clientCosts.streamBytes,
  /** What a list may pin of the store, about. */
  listBytes: 4 * 1024 * 1024,
} as const;

/** What 0.2.0 allows on any node. */
const least = { connections: 2048, watches: 20_000 } as const;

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
  const fitting = Math.min(memory.clientBytes / costs.clientBytes, connectionFiles);
  // With too few files for the least, the listener warns and lowers the limit itself.
  const connections = connectionsSet ?? Math.floor(Math.max(fitting, least.connections));
  const watches = between(least.watches, memory.clientBytes / costs.watchBytes, 100_000);
  return {
    connections,
    // Programs for etcd open many: `etcdctl check perf` up to 1,000.
    connectionsPerAddress: between(1024, addressShare * connections, connections),
    watches,
    watchesPerUser: Math.floor(watches / 2),
    // Each list has a slice in every turn of the event loop, so more would only slow other calls down.
    listsPerUser: between(4, memory.floors.pinned / costs.listBytes, 32),
    // Each client may renew a lease beside a write.
    writesPerUser: between(4096, 2 * connections, 32_768),
  };
}

/** What clients can always have, and what it takes to honor limits that are set above their defaults. */
export function clientBytesOf(
  memory: MemoryBudget,
  limits: { readonly connectionsMax: number; readonly watchesMax: number },
): number {
  const { connections, watches } = fleetLimitsOf(memory, Number.POSITIVE_INFINITY, undefined);
  return (
    memory.clientBytes +
    Math.max(limits.connectionsMax - connections, 0) * costs.clientBytes +
    Math.max(limits.watchesMax - watches, 0) * costs.watchBytes
  );
}

/** `max` wins over `min`. */
function between(min: number, wanted: number, max: number): number {
  return Math.floor(Math.min(Math.max(wanted, min), max));
}
