import { clientCosts, type MemoryBudget } from '../runtime/memory/budget.ts';

const costs = {
  /** Estimated memory per client: one connection plus a few long-lived streams. */
  clientBytes: 1.5 * clientCosts.connectionBytes,
  /** Estimated memory per watch, assuming that it has its own stream. */
  watchBytes: clientCosts.watchBytes + clientCosts.streamBytes,
  /** Estimated bytes of store data that one list call can keep in memory. */
  listBytes: 4 * 1024 * 1024,
} as const;

/** Lower bounds for the default limits. */
const minimums = { connections: 2048, watches: 20_000 } as const;

/** Share of all connections that one address may use. The rest is left for other clients, such as an operator. */
const addressShare = 15 / 16;

export type FleetLimits = ReturnType<typeof computeFleetLimits>;

/**
 * Computes defaults for the limits that scale with the number of clients. The per-user and per-address limits are
 * generous, because all clients may share one user and one IP address.
 * @param connectionsSet the configured connections-max, if any
 */
export function computeFleetLimits(
  memory: MemoryBudget,
  connectionFiles: number,
  connectionsSet: number | undefined,
) {
  const fitting = Math.min(memory.clientBytes / costs.clientBytes, connectionFiles);
  // The default connection limit is at least `minimums.connections`. If the open file limit cannot support that many,
  // the listener logs a warning and lowers the connection limit.
  const connections = connectionsSet ?? Math.floor(Math.max(fitting, minimums.connections));
  const watches = clamp(minimums.watches, memory.clientBytes / costs.watchBytes, 100_000);
  return {
    connections,
    // Allow at least 1,024 connections per address, because `etcdctl check perf` opens up to 1,000.
    connectionsPerAddress: clamp(1024, addressShare * connections, connections),
    watches,
    watchesPerUser: Math.floor(watches / 2),
    // Cap concurrent list calls: each one uses CPU time on every event loop tick, so allowing more would slow down
    // other calls.
    listsPerUser: clamp(4, memory.floors.pinned / costs.listBytes, 32),
    // Allow two writes per connection, since each client may have a lease renewal and a write in flight at the same
    // time.
    writesPerUser: clamp(4096, 2 * connections, 32_768),
  };
}

/** Memory reserved for clients: the baseline, plus extra for limits configured above their defaults. */
export function clientBytesOf(
  memory: MemoryBudget,
  limits: { readonly connectionsMax: number; readonly watchesMax: number },
): number {
  const { connections, watches } = computeFleetLimits(memory, Number.POSITIVE_INFINITY, undefined);
  return (
    memory.clientBytes +
    Math.max(limits.connectionsMax - connections, 0) * costs.clientBytes +
    Math.max(limits.watchesMax - watches, 0) * costs.watchBytes
  );
}

/** Clamps and rounds down. If the bounds conflict, `max` wins. */
function clamp(min: number, wanted: number, max: number): number {
  return Math.floor(Math.min(Math.max(wanted, min), max));
}
