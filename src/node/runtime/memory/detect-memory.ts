import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { runtimeFlags } from '../runtime-flags.ts';
import type { Memory } from './budget.ts';
import { type LinuxLimit, readLinuxLimits } from './linux-limits.ts';

const mebibyte = 1024 * 1024;

/**
 * Caps usable memory at this multiple of the heap limit. Most data is off-heap, but all of it needs some heap objects.
 */
const bytesPerHeapByte = 8;

/** By default, V8 limits the heap to half of the memory, up to this size. */
const defaultHeapBytesMax = 4096 * mebibyte;

interface Limit {
  readonly source: 'memory-max' | LinuxLimit['source'] | 'machine' | 'heap';
  readonly bytes: number;
}

/** The memory available to the process. `source` identifies the limit that determines it. */
export interface DetectedMemory extends Memory, Limit {
  /**
   * The recommended V8 heap limit. Set only if V8 chose too small a heap because it used a cgroup v1 soft limit instead
   * of the enforced memory limit.
   */
  readonly suitableHeapBytes?: number;
}

/** Limits reported by the operating system and V8. */
export interface MemoryFacts {
  readonly limits: readonly Limit[];
  readonly heapBytes: number;
  /**
   * The memory limit from which V8 derived `heapBytes`. Infinity if there is no limit or the heap size was set
   * explicitly.
   */
  readonly heapBasisBytes: number;
}

/** Determines how much memory this process may use. */
export function detectMemory(
  settingBytes = Number.POSITIVE_INFINITY,
  { limits, heapBytes, heapBasisBytes }: MemoryFacts = readFacts(),
): DetectedMemory {
  const real = limits.reduce(lower, { source: 'memory-max', bytes: settingBytes });
  const found = lower(real, { source: 'heap', bytes: bytesPerHeapByte * heapBytes });
  const suitableHeapBytes = Math.min(real.bytes / 2, defaultHeapBytesMax);
  const isHeapShrunk = heapBasisBytes < real.bytes && heapBytes < suitableHeapBytes / 2;
  return { ...found, heapBytes, ...(isHeapShrunk && { suitableHeapBytes }) };
}

function lower(first: Limit, second: Limit): Limit {
  return second.bytes < first.bytes ? second : first;
}

function readFacts(): MemoryFacts {
  const limits: Limit[] = [...readLinuxLimits(), { source: 'machine', bytes: totalmem() }];
  const [, mebibytes] = /.*--max[-_]old[-_]space[-_]size[= ]([1-9]\d*)/.exec(runtimeFlags()) ?? [];
  // Prefer --max-old-space-size if set, because V8's heap_size_limit includes the new space, which the store cannot
  // use. The new space is 5% of a default-sized heap, but adds up to 192 MiB to an explicitly sized one.
  const heapBytes = mebibytes ? Number(mebibytes) * mebibyte : getHeapStatistics().heap_size_limit;
  const heapBasisBytes = (!mebibytes && process.constrainedMemory()) || Number.POSITIVE_INFINITY;
  return { limits, heapBytes, heapBasisBytes };
}
