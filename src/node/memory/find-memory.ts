import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Memory } from './budget.ts';
import { type LinuxLimit, readLinuxLimits } from './linux-limits.ts';

const mebibyte = 1024 * 1024;

/** Most of what a node holds lies outside of the heap, but all of it has objects there. */
const bytesPerHeapByte = 8;

/** V8 gives its heap half of the memory, up to this size. */
const defaultHeapBytesMax = 4096 * mebibyte;

interface Limit {
  readonly source: 'memory-max' | LinuxLimit['source'] | 'machine' | 'heap';
  readonly bytes: number;
}

/** `source` names the lowest limit. */
export interface FoundMemory extends Memory, Limit {
  /** Set if V8 has sized its heap for a cgroup v1 soft limit: the size that suits the real limit. */
  readonly suitableHeapBytes?: number;
}

/** What the operating system and V8 report. */
export interface MemoryFacts {
  readonly limits: readonly Limit[];
  readonly heapBytes: number;
  /** The limit from which V8 has derived `heapBytes`. Infinity if there is none, or an option sets the size. */
  readonly heapBasisBytes: number;
}

/** The memory of this process. */
export function findMemory(
  settingBytes = Number.POSITIVE_INFINITY,
  { limits, heapBytes, heapBasisBytes }: MemoryFacts = readFacts(),
): FoundMemory {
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
  // biome-ignore lint/style/noProcessEnv: this is how the process was started, and no setting of mokv.
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const [, mebibytes] = /.*--max[-_]old[-_]space[-_]size[= ]([1-9]\d*)/.exec(options) ?? [];
  // V8's own figure includes room for new objects, which a store cannot use. That is a twentieth of a heap that V8 has
  // sized, but up to 192 MiB next to one that an option has sized.
  const heapBytes = mebibytes ? Number(mebibytes) * mebibyte : getHeapStatistics().heap_size_limit;
  const heapBasisBytes = (!mebibytes && process.constrainedMemory()) || Number.POSITIVE_INFINITY;
  return { limits, heapBytes, heapBasisBytes };
}
