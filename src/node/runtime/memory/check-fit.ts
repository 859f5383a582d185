import { MokvError } from '../../../shared/errors.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import type { Footprint } from '../../kv/footprint.ts';
import { largerHeapHint } from '../runtime-flags.ts';
import type { DetectedMemory } from './detect-memory.ts';

/**
 * Lower bounds on memory usage. They are deliberately low, so that a store that exceeds its budget but fits in memory
 * can still be opened.
 */
const costs = {
  idleBytes: 64 * 1024 * 1024,
  perStoredByte: 1.1,
  /** What a node with the smallest store budget needs under load. */
  busyBytes: 176 * 1024 * 1024,
} as const;

const fixes: Readonly<Record<DetectedMemory['source'], string>> = {
  'memory-max': 'raise memory-max',
  container: 'raise the memory limit of the container or service',
  'parent-cgroup': 'raise the memory limit of the parent cgroup (systemd slice, pod or ECS task)',
  ulimit: 'raise ulimit -d and ulimit -v (LimitDATA and LimitAS in systemd)',
  machine: 'run the node on a machine with more memory',
  heap: largerHeapHint('MEBIBYTES'),
};

/** Returns a hint for giving this node more memory. */
export function moreMemoryHint({ source }: Pick<DetectedMemory, 'source'>): string {
  return fixes[source];
}

/** @throws CONFIG if a ulimit is so low that Node.js would abort before the store is full */
export function checkUlimit({ source, bytes }: DetectedMemory): void {
  if (source !== 'ulimit' || bytes >= costs.busyBytes) return;
  const message = `ulimit -d or -v is ${formatBytes(costs.busyBytes - bytes)} too low for a node, because it also counts memory that Node.js only reserves`;
  throw new MokvError('CONFIG', message, { hint: `${fixes.ulimit}, or use memory-max instead` });
}

/**
 * @throws CONFIG if the stored data cannot fit in memory. Otherwise the node would be OOM-killed with no explanation.
 */
export function checkStoreFits(memory: DetectedMemory, stored: Footprint): void {
  const bytes = costs.idleBytes + costs.perStoredByte * stored.bytes;
  if (bytes > memory.bytes) {
    throw insufficientMemoryError(`${formatBytes(bytes)} of memory`, memory.bytes, memory.source);
  }
  if (stored.heapBytes > memory.heapBytes) {
    throw insufficientMemoryError(
      `${formatBytes(stored.heapBytes)} of heap`,
      memory.heapBytes,
      'heap',
    );
  }
}

/** @throws CONFIG if `capacityBytes` is defined. Both sizes count keys and values, like the store's limit. */
export function checkCapacity(
  memory: DetectedMemory,
  storeBytes: number,
  capacityBytes: number | undefined,
): void {
  if (capacityBytes === undefined) return;
  const message = `the store holds ${formatBytes(storeBytes)}, but this node's ${formatBytes(memory.bytes)} of memory supports only ${formatBytes(capacityBytes)}`;
  throw new MokvError('CONFIG', message, { hint: `no data was lost; ${fixes[memory.source]}` });
}

function insufficientMemoryError(
  needed: string,
  bytes: number,
  source: DetectedMemory['source'],
): MokvError {
  const message = `the data needs more than ${needed}, but this node has only ${formatBytes(bytes)}`;
  return new MokvError('CONFIG', message, { hint: `no data was lost; ${fixes[source]}` });
}
