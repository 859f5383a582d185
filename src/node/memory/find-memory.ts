import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import type { Memory } from './budget.ts';

/** Most of what a node holds lies outside of the heap, but all of it has objects there. */
const bytesPerHeapByte = 8;

export interface FoundMemory extends Memory {
  /** The limit that is the lowest. */
  readonly source: 'memory-max' | 'container' | 'machine' | 'heap';
}

/** The memory of this process. A limit of systemd counts as that of a container. */
export function findMemory(settingBytes = Number.POSITIVE_INFINITY): FoundMemory {
  const heapBytes = heapBytesMax();
  const limits: readonly Omit<FoundMemory, 'heapBytes'>[] = [
    { source: 'memory-max', bytes: settingBytes },
    { source: 'container', bytes: process.constrainedMemory() || Number.POSITIVE_INFINITY },
    { source: 'machine', bytes: totalmem() },
    { source: 'heap', bytes: bytesPerHeapByte * heapBytes },
  ];
  return { ...limits.reduce((a, b) => (b.bytes < a.bytes ? b : a)), heapBytes };
}

/**
 * V8's own figure includes room for new objects, which a store cannot use. That is a twentieth of a heap that V8 has
 * sized, but up to 192 MiB beside one that an option of Node has sized.
 */
function heapBytesMax(): number {
  // biome-ignore lint/style/noProcessEnv: this is how the process was started, and no setting of mokv.
  const options = [process.env.NODE_OPTIONS, ...process.execArgv].join(' ');
  const [, mebibytes] = /.*--max[-_]old[-_]space[-_]size[= ]([1-9]\d*)/.exec(options) ?? [];
  return mebibytes ? Number(mebibytes) * 1024 * 1024 : getHeapStatistics().heap_size_limit;
}
