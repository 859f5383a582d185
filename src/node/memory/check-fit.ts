import { MokvError } from '../../shared/errors.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import type { Footprint } from '../kv/footprint.ts';
import type { FoundMemory } from './find-memory.ts';

/** What no node can do without. A store that merely exceeds its budget must open. */
const costs = {
  idleBytes: 64 * 1024 * 1024,
  perStoredByte: 1.1,
} as const;

const remedies: Readonly<Record<FoundMemory['source'], string>> = {
  'memory-max': 'raise memory-max',
  container: 'raise the memory limit of its container or service',
  'parent-cgroup': 'raise the memory limit of its parent cgroup (systemd slice, pod or ECS task)',
  ulimit: 'raise its ulimit -d and ulimit -v (LimitDATA and LimitAS in systemd)',
  machine: 'start it on a machine with more memory',
  heap: 'give it a larger heap with NODE_OPTIONS=--max-old-space-size=MEBIBYTES',
};

/** How this node gets more memory. */
export function wayToMoreMemory({ source }: Pick<FoundMemory, 'source'>): string {
  return remedies[source];
}

/** @throws CONFIG if files of so many bytes cannot be loaded. The kernel would end the node without a word. */
export function checkFit(memory: FoundMemory, stored: Footprint): void {
  const bytes = costs.idleBytes + costs.perStoredByte * stored.bytes;
  if (bytes > memory.bytes) {
    throw unfit(`${formatBytes(bytes)} of memory`, memory.bytes, memory.source);
  }
  if (stored.heapBytes > memory.heapBytes) {
    throw unfit(`${formatBytes(stored.heapBytes)} of heap`, memory.heapBytes, 'heap');
  }
}

function unfit(needed: string, bytes: number, source: FoundMemory['source']): MokvError {
  const message = `the data needs more than ${needed}, and this node has ${formatBytes(bytes)}`;
  return new MokvError('CONFIG', message, { hint: `nothing is lost; ${remedies[source]}` });
}
