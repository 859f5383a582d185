import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** V8 would give new objects up to eight times as much on a large machine, without being faster. */
export const newSpaceBytesMax = 16 * 1024 * 1024;

/** What the process holds, dead or alive. */
export interface UsedBytes {
  /** Without the new objects that fit into their space, which is there anyway. */
  readonly heap: number;
  readonly buffers: number;
  /** Heap and buffers. */
  readonly all: number;
  /** The size of the space for new objects. */
  readonly newSpace: number;
}

type Collection = 'young' | 'full';

/** V8's garbage collector: how much has been added since it last ran, and a way to run it now. */
export class Collector {
  readonly #gc: (options: { type: 'minor' }) => void;
  /** The least since the last collection, because another thread may free dead buffers a little after it. */
  #leastBytes = 0;
  #leastBufferBytes = 0;
  /** The report of a collection comes late, and that of `collect` must not count again. */
  #fullAtMs = 0;

  constructor() {
    setFlagsFromString('--expose-gc');
    this.#gc = runInNewContext('gc');
    this.#note('full');
    new PerformanceObserver((list) => {
      const kinds = list
        .getEntries()
        .filter(({ startTime }) => startTime > this.#fullAtMs)
        .map((entry) => 'detail' in entry && (entry.detail as NodeGCPerformanceDetail).kind);
      if (kinds.includes(constants.NODE_PERFORMANCE_GC_MAJOR)) this.#note('full');
      else if (kinds.includes(constants.NODE_PERFORMANCE_GC_MINOR)) this.#note('young');
    }).observe({ type: 'gc' });
  }

  /** The growth of all since the last full collection, and that of the buffers since any. */
  growthTo({ all, buffers }: UsedBytes): Pick<UsedBytes, 'all' | 'buffers'> {
    this.#leastBytes = Math.min(this.#leastBytes, all);
    this.#leastBufferBytes = Math.min(this.#leastBufferBytes, buffers);
    return { all: all - this.#leastBytes, buffers: buffers - this.#leastBufferBytes };
  }

  /** Returns when the dead buffers are freed. */
  collect(kind: Collection): void {
    // This ends a full collection that is under way. A plain `gc()` would add another in the same pause.
    if (kind === 'full') setFlagsFromString('--gc-global');
    setFlagsFromString('--no-concurrent-array-buffer-sweeping');
    this.#gc({ type: 'minor' });
    setFlagsFromString('--no-gc-global --concurrent-array-buffer-sweeping');
    this.#note(kind);
  }

  #note(kind: Collection): void {
    const { all, buffers } = usedBytes();
    this.#leastBufferBytes = buffers;
    if (kind === 'young') return;
    this.#leastBytes = all;
    this.#fullAtMs = performance.now();
  }
}

export function usedBytes(): UsedBytes {
  const { used_heap_size: used, external_memory: buffers } = getHeapStatistics();
  const space = getHeapSpaceStatistics().find(({ space_name: name }) => name === 'new_space');
  const heap = used - Math.min(space?.space_used_size ?? 0, newSpaceBytesMax);
  return { heap, buffers, all: heap + buffers, newSpace: space?.space_size ?? 0 };
}
