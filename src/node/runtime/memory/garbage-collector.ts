import { constants, PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * Size cap for V8's new space (young generation). On a large machine, V8 would grow it to as much as eight times this
 * size with no speedup.
 */
export const newSpaceBytesMax = 16 * 1024 * 1024;

/** Memory held by the process, including garbage. */
export interface UsedBytes {
  /**
   * Heap bytes in use, excluding V8's new space (up to `newSpaceBytesMax`), which stays allocated however full it is.
   */
  readonly heap: number;
  readonly buffers: number;
  /** The sum of `heap` and `buffers`. */
  readonly all: number;
  /** Size of V8's new space. */
  readonly newSpace: number;
}

type Collection = 'young' | 'full';

/** Tracks memory growth since the last garbage collection, and triggers collections on demand. */
export class GarbageCollector {
  readonly #gc: (options: { type: 'minor' }) => void;
  /**
   * The lowest usage seen since the last collection, used as the baseline for growth. Usage can keep falling after a
   * collection, because a background thread frees dead buffers.
   */
  #leastBytes = 0;
  #leastBufferBytes = 0;
  /**
   * Time of the last full collection. Used to ignore the delayed GC events for collections that `collect` has already
   * recorded.
   */
  #fullAtMs = 0;

  constructor() {
    setFlagsFromString('--expose-gc');
    this.#gc = runInNewContext('gc');
    this.#recordUsage('full');
    new PerformanceObserver((list) => {
      const kinds = list
        .getEntries()
        .filter(({ startTime }) => startTime > this.#fullAtMs)
        .map((entry) => 'detail' in entry && (entry.detail as { kind: number }).kind);
      if (kinds.includes(constants.NODE_PERFORMANCE_GC_MAJOR)) this.#recordUsage('full');
      else if (kinds.includes(constants.NODE_PERFORMANCE_GC_MINOR)) this.#recordUsage('young');
    }).observe({ type: 'gc' });
  }

  /** Returns total growth since the last full collection, and buffer growth since the last collection of any kind. */
  growthTo({ all, buffers }: UsedBytes): Pick<UsedBytes, 'all' | 'buffers'> {
    this.#leastBytes = Math.min(this.#leastBytes, all);
    this.#leastBufferBytes = Math.min(this.#leastBufferBytes, buffers);
    return { all: all - this.#leastBytes, buffers: buffers - this.#leastBufferBytes };
  }

  /** Runs a collection and frees dead buffers synchronously. */
  collect(kind: Collection): void {
    // --gc-global turns the minor GC below into a full one, which finishes any full collection in progress. A plain
    // `gc()` would finish that collection and then run a second one in the same pause.
    if (kind === 'full') setFlagsFromString('--gc-global');
    setFlagsFromString('--no-concurrent-array-buffer-sweeping');
    this.#gc({ type: 'minor' });
    setFlagsFromString('--no-gc-global --concurrent-array-buffer-sweeping');
    this.#recordUsage(kind);
  }

  #recordUsage(kind: Collection): void {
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
