import { formatHostPort, isLoopback } from '../../shared/net/host-port.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import { stateBytesMin } from '../kv/state-limits.ts';
import { computeStoreBudget, longLivedBytesOf, storeBytesMin } from '../runtime/memory/budget.ts';
import { moreMemoryHint } from '../runtime/memory/check-fit.ts';
import { largerHeapHint } from '../runtime/runtime-flags.ts';
import type { ConfigKey } from './config-key.ts';
import { configKeyNames, configKeys, environmentNameOf, flagNameOf } from './config-keys.ts';
import type { LoadedConfig } from './load-config.ts';
import { managedFileIn } from './managed-file.ts';
import type { NodeConfig } from './node-config.ts';

/** One-line startup warnings for a node without TLS. */
export function plainTextWarnings({ bindAddress, rpcAddress }: NodeConfig): readonly string[] {
  const warning =
    'insecure: TLS and access control are disabled; anyone who can reach the port can read and modify all data';
  if (isLoopback(bindAddress.host)) return [warning];
  const [rpc, gossip] = [formatHostPort(rpcAddress), formatHostPort(bindAddress)];
  return [warning, `insecure: ${rpc} (and gossip on ${gossip}) is exposed to other machines`];
}

/** One-line warnings for new settings that would block a rollback under hold-version, or are not remembered. */
export function holdWarnings({ config, sources }: LoadedConfig): readonly string[] {
  const { holdsVersion, managed } = config;
  return configKeyNames.flatMap((key) => {
    const { since }: ConfigKey = configKeys[key];
    if (!holdsVersion || since === undefined) return [];
    const source = sources[key];
    const fix = `set ${environmentNameOf(key)} in the node's environment instead`;
    const remembering =
      managed && key in managed.storedSettings && managedFileIn(managed.directory);
    const file = source.type === 'file' ? source.path : remembering;
    if (file)
      return `${file} has ${key}, which releases before ${since} reject: to be able to roll back, ${fix}`;
    return source.type === 'flag' && managed
      ? `${flagNameOf(key)} is not remembered, because releases before ${since} would reject it: ${fix}`
      : [];
  });
}

/** One-line warnings for limits that don't fit in the available memory. */
export function memoryWarnings({
  memory,
  stateLimits,
  storeBytesMax = 0,
}: NodeConfig): readonly string[] {
  const available = `${formatBytes(memory.bytes)} of memory`;
  const keptBytes = stateLimits.historyBytes + stateLimits.sessionsBytes;
  const budget = computeStoreBudget(memory, stateLimits);
  const warnings: string[] = [];
  const neededBytes = memory.clientBytes + storeBytesMin;
  if (longLivedBytesOf(memory, stateLimits) < neededBytes) {
    const minimums = { historyBytes: stateBytesMin, sessionsBytes: stateBytesMin };
    warnings.push(
      longLivedBytesOf(memory, minimums) < neededBytes
        ? `${available} is not enough for a node under full load: ${moreMemoryHint(memory)}`
        : `history and sessions may use ${formatBytes(keptBytes)}, too much for ${available}: lower history-bytes-max and sessions-bytes-max`,
    );
  }
  if (storeBytesMax > budget.bytes) {
    warnings.push(
      `store-bytes-max is ${formatBytes(storeBytesMax)}, but ${available} only supports ${formatBytes(budget.bytes)}: unset it, or ${moreMemoryHint(memory)}`,
    );
  }
  if (memory.suitableHeapBytes !== undefined) {
    const mebibytes = Math.floor(memory.suitableHeapBytes / 2 ** 20);
    warnings.push(
      `Node.js sized its heap (${formatBytes(memory.heapBytes)}) for the cgroup's soft limit, which reduces the store's capacity: ${largerHeapHint(mebibytes)}`,
    );
  }
  return warnings;
}
