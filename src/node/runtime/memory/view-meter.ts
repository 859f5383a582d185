import type { MokvError } from '../../../shared/errors.ts';
import { sum } from '../../../shared/sum.ts';
import type { HistoryState } from '../../kv/history/history.ts';
import type { Store } from '../../kv/store.ts';
import { estimateUnsharedBytes, type Tree } from '../../kv/tree/unshared-bytes.ts';

const limits = {
  /** Maximum number of samples used to estimate the memory that one store view pins. */
  samplesMax: 256,
  /**
   * The memory that a store view pins is estimated by sampling its B-trees. Samples are at least `floorBytes /
   * floorSteps` bytes apart, so that small trees need fewer samples. `floorBytes` is the memory guaranteed to store
   * views.
   */
  floorSteps: 64,
  /**
   * Measurement granularity, as a fraction of the memory guaranteed to store views. Two views are treated as similar if
   * so little was written between their creation that their pinned memory must differ by less than this amount.
   */
  stepShare: 1 / 8,
  /**
   * Maximum number of near-duplicate store views added to each memory measurement pass. A view is a near-duplicate if
   * little was written between the previous measured view and its creation (see `stepShare`).
   */
  similarViewsAtOnce: 4,
} as const;

/** A read call that holds a store view until its client has received the response. */
export interface Reader {
  cancel(error: MokvError): void;
  isStalled?(): boolean;
}

export interface ViewHolder {
  readonly trees: readonly Tree[];
  /**
   * Whether `trees` never change, which allows their measured memory usage to be cached. If true, `reader` must be set.
   */
  readonly isFrozen?: boolean;
  /**
   * The call to cancel when memory runs low. If omitted, the view's holder cannot be canceled, so writes may be paused
   * until it releases memory. To keep those pauses short, the holder must free its trees as it reads them, and must not
   * wait on the Raft log, a client, or any disk other than the data directory's.
   */
  readonly reader?: Reader | undefined;
  /**
   * Asks the holder to release its store view sooner. Called at each measurement while `PinnedViews.isUrgent` is true,
   * before any read is canceled.
   */
  expedite?(): void;
  readonly history?: HistoryState;
}

export interface TrackedView {
  readonly id: number;
  readonly holder: ViewHolder;
  /**
   * The value of a running counter when this view was created. Each write increases the counter by the most memory that
   * it could leave pinned, so the difference between two views' values is an upper bound on the memory that they do not
   * share.
   */
  readonly changedBytes: number;
  isMeasured: boolean;
  isCancelled: boolean;
  bytes: number;
  /**
   * Cache key for `bytes`, the estimated memory that this view does not share with the live store or with neighboring
   * views. The key consists of those views' IDs, the measurement pass number, or both. `bytes` is recomputed when the
   * key changes.
   */
  basis: string;
}

/** Bytes of memory pinned by store views, by type of holder. */
export interface Usage {
  cached: number;
  readers: number;
  /** Tree memory pinned by tasks that cannot be canceled, such as snapshots. */
  draining: number;
  /** History that the store has evicted but that tasks such as snapshots still pin. */
  history: number;
}

/**
 * Estimates the memory pinned by point-in-time views of the store. B-tree pages that several views share are counted
 * once.
 */
export class ViewMeter {
  /** Oldest first. */
  readonly held = new Set<TrackedView>();
  /**
   * Measurement granularity in bytes. Writes trigger a new measurement only if they could have pinned at least this
   * much memory.
   */
  readonly stepBytes: number;
  readonly #strideBytesMin: number;
  readonly #store: () => Store;
  #lastId = 0;
  #round = 0;

  constructor(floorBytes: number, store: () => Store) {
    this.stepBytes = limits.stepShare * floorBytes;
    this.#strideBytesMin = floorBytes / limits.floorSteps;
    this.#store = store;
  }

  add(holder: ViewHolder, changedBytes: number): TrackedView {
    this.#lastId += 1;
    const held: TrackedView = {
      id: this.#lastId,
      holder,
      changedBytes,
      isMeasured: false,
      isCancelled: false,
      bytes: 0,
      basis: '',
    };
    this.held.add(held);
    return held;
  }

  remove(held: TrackedView): void {
    this.held.delete(held);
  }

  /**
   * Removes a canceled view. Views created shortly after it may have been left unmeasured because they pin nearly the
   * same memory, so the next immutable view is measured in its place.
   */
  cancel(held: TrackedView): void {
    this.remove(held);
    held.isCancelled = true;
    const next = [...this.held].find(({ id, holder }) => id > held.id && holder.isFrozen);
    if (next !== undefined && held.isMeasured) next.isMeasured = true;
  }

  /**
   * Starts a measurement pass and selects the views to measure. A thousand watches may each open a view at once, so new
   * views that are similar to an already measured one are added only a few per pass.
   */
  begin(): void {
    this.#round += 1;
    let left: number = limits.similarViewsAtOnce;
    let previousBytes = Number.NEGATIVE_INFINITY;
    for (const held of this.held) {
      const { isFrozen } = held.holder;
      if (!held.isMeasured && isFrozen && held.changedBytes - previousBytes < this.stepBytes) {
        if (left === 0) continue;
        left -= 1;
      }
      held.isMeasured = true;
      if (isFrozen) previousBytes = held.changedBytes;
    }
  }

  /**
   * Estimates the memory pinned by all views. Per-view results are cached, so repeated calls are cheap until the next
   * `begin`.
   */
  usage(): Usage {
    const store = this.#store();
    const usage: Usage = { cached: 0, readers: 0, draining: 0, history: 0 };
    const live = store.trees;
    const frozen = this.#distinctFrozen();
    // Charge each B-tree page once, to the newest view that references it, by excluding the pages that a view shares
    // with the live store or the next newer view. Later views need no check, because a page that has left the store
    // never returns to it.
    for (const [index, held] of frozen.entries()) {
      const newer = frozen[index + 1];
      const basis = newer ? `${newer.id}` : `round ${this.#round}`;
      usage.readers += this.#bytesOf(held, basis, [...live, ...treesOfAll([newer])]);
    }
    const counted = [...live];
    for (const held of this.held) {
      const { isFrozen, reader, history, trees } = held.holder;
      if (isFrozen) continue;
      const older = frozen.findLast(({ id }) => id < held.id);
      const newer = frozen.find(({ id }) => id > held.id);
      const basis = `round ${this.#round} ${older?.id} ${newer?.id} ${counted.length}`;
      const bytes = this.#bytesOf(held, basis, [...counted, ...treesOfAll([older, newer])]);
      usage[reader ? 'readers' : 'draining'] += bytes;
      usage.history += pinnedHistoryBytes(history, store);
      counted.push(...trees);
    }
    for (const tree of store.past.trees) {
      const readers = frozen.filter(({ holder }) => holder.trees[0]?.root === tree.root);
      usage.cached += this.#estimate([tree], [...counted, ...treesOfAll(readers)], 0);
      counted.push(tree);
    }
    return usage;
  }

  /**
   * Returns the immutable views selected for measurement, deduplicated by B-tree root so that a shared tree is counted
   * once. Reads of the same revision share a tree, even if other views were created between them.
   */
  #distinctFrozen(): TrackedView[] {
    const byRoot = new Map<unknown, TrackedView>();
    for (const held of this.held) {
      const { isFrozen, trees } = held.holder;
      if (isFrozen && held.isMeasured && !byRoot.has(trees[0]?.root))
        byRoot.set(trees[0]?.root, held);
    }
    return [...byRoot.values()];
  }

  #bytesOf(held: TrackedView, basis: string, others: readonly Tree[]): number {
    if (held.basis !== basis) held.bytes = this.#estimate(held.holder.trees, others, held.id);
    held.basis = basis;
    return held.bytes;
  }

  #estimate(trees: readonly Tree[], others: readonly Tree[], seed: number): number {
    const strideBytes = Math.max(sizeOf(trees) / limits.samplesMax, this.#strideBytesMin);
    return sum(trees, (tree) => estimateUnsharedBytes(tree, others, strideBytes, seed));
  }
}

export function totalOf({ cached, readers, draining, history }: Usage): number {
  return cached + readers + draining + history;
}

export function sizeOf(trees: readonly Tree[]): number {
  return sum(trees, ({ root }) => root.memoryBytes);
}

function treesOfAll(views: readonly (TrackedView | undefined)[]): Tree[] {
  return views.flatMap((held) => held?.holder.trees ?? []);
}

/**
 * Returns the bytes of change history that the store has evicted but a view still keeps in memory. A store revision
 * lower than the view's means that the store was reset to load a snapshot; in that case, all of the view's history is
 * counted.
 */
function pinnedHistoryBytes(held: HistoryState | undefined, store: Store): number {
  if (held?.bytesUpTo === undefined) return 0;
  return held.bytesUpTo(
    store.revision < held.revision ? held.revision : store.history.compactedRevision,
  );
}
