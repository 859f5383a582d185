import { formatHostPort, isLoopback } from '../../shared/net/host-port.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import { stateBytesMin } from '../kv/state-limits.ts';
import { longLivedBytesOf, storeBudgetOf, storeBytesMin } from '../memory/budget.ts';
import { wayToMoreMemory } from '../memory/check-fit.ts';
import type { NodeConfig } from './node-config.ts';

/** The warnings of a node without TLS at its start, one line each. */
export function plainTextWarnings({ bindAddress, rpcAddress }: NodeConfig): readonly string[] {
  const meaning =
    'insecure: no TLS, no certificates, no access control; whoever reaches the port reads and changes everything';
  if (isLoopback(bindAddress.host)) return [meaning];
  const [rpc, gossip] = [formatHostPort(rpcAddress), formatHostPort(bindAddress)];
  return [meaning, `insecure: ${rpc} (and gossip on ${gossip}) is open to other machines`];
}

/** The settings that allow more than the memory holds, one line each. */
export function memoryWarnings({
  memory,
  stateLimits,
  storeBytesMax = 0,
}: NodeConfig): readonly string[] {
  const has = `${formatBytes(memory.bytes)} of memory`;
  const keptBytes = stateLimits.historyBytes + stateLimits.sessionsBytes;
  const budget = storeBudgetOf(memory, stateLimits);
  const warnings: string[] = [];
  const neededBytes = memory.clientBytes + storeBytesMin;
  if (longLivedBytesOf(memory, stateLimits) < neededBytes) {
    const least = { historyBytes: stateBytesMin, sessionsBytes: stateBytesMin };
    warnings.push(
      longLivedBytesOf(memory, least) < neededBytes
        ? `${has} are too little for a node under full load: ${wayToMoreMemory(memory)}`
        : `history and sessions may take ${formatBytes(keptBytes)}, too much for ${has}: lower history-bytes-max and sessions-bytes-max`,
    );
  }
  if (storeBytesMax > budget.bytes) {
    warnings.push(
      `store-bytes-max is ${formatBytes(storeBytesMax)}, and ${has} are enough for ${formatBytes(budget.bytes)}: leave it out, or ${wayToMoreMemory(memory)}`,
    );
  }
  if (memory.suitableHeapBytes !== undefined) {
    const mebibytes = Math.floor(memory.suitableHeapBytes / 2 ** 20);
    warnings.push(
      `Node.js sized its heap (${formatBytes(memory.heapBytes)}) for the cgroup's soft limit, so fewer keys fit: set NODE_OPTIONS=--max-old-space-size=${mebibytes}`,
    );
  }
  return warnings;
}
