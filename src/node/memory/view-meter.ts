import type { MokvError } from '../../shared/errors.ts';
import type { HistoryState } from '../kv/history/history.ts';
import type { Store } from '../kv/store.ts';
import { estimateUnsharedBytes, type Tree } from '../kv/tree/unshared-bytes.ts';

const limits = {
  /**
   * Maximum samples per view. Small views use fewer: just enough for a resolution of 1/`floorSteps` of the pool's
   * floor.
   */
  samplesMax: 256,
  floorSteps: 64,
  /** Two views are considered similar if the writes between them could have pinned at most this share of the floor. */
  stepShare: 1 / 8,
  /** Maximum number of similar views added per measurement. */
  similarViewsAtOnce: 4,
} as const;

/** A call that holds a view until its client finishes reading. */
export interface Reader {
  cancel(error: MokvError): void;
  isStalled?(): boolean;
}

export interface ViewHolder {
  readonly trees: readonly Tree[];
  /** Whether the trees are immutable, so that a measurement stays valid. Requires a `reader`. */
  readonly isFrozen?: boolean;
  /**
   * A holder with no reader cannot be canceled and may block applying entries. It must therefore drain its trees, and
   * must not wait on the log, a client, or any disk other than the data directory's.
   */
  readonly reader?: Reader | undefined;
  /** Called at each measurement while `isUrgent`, before any reader is cancelled. */
  hurry?(): void;
  readonly history?: HistoryState;
}

export interface Held {
  readonly id: number;
  readonly holder: ViewHolder;
  /** Upper bound on the memory pinned by all writes made before this view. */
  readonly changedBytes: number;
  isMeasured: boolean;
  isCancelled: boolean;
  bytes: number;
  /** Identifies what `bytes` was measured against. */
  basis: string;
}

/** Pinned bytes. */
export interface Usage {
  cached: number;
  readers: number;
  /** Trees and history pinned by holders that cannot be canceled. */
  draining: number;
  history: number;
}

/** Totals the memory pinned by views, counting shared pages once. */
export class ViewMeter {
  /** Oldest first. */
  readonly held = new Set<Held>();
  /** Writes that could have pinned less than this do not trigger a measurement. */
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

  add(holder: ViewHolder, changedBytes: number): Held {
    this.#lastId += 1;
    const held: Held = {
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

  remove(held: Held): void {
    this.held.delete(held);
  }

  /** Removes a view. The next frozen view replaces it as the proxy for similar, unmeasured views. */
  cancel(held: Held): void {
    this.remove(held);
    held.isCancelled = true;
    const next = [...this.held].find(({ id, holder }) => id > held.id && holder.isFrozen);
    if (next !== undefined && held.isMeasured) next.isMeasured = true;
  }

  /**
   * Starts a measurement. A thousand watches may start at once, so an older, similar view acts as a proxy for views not
   * yet measured.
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

  /** Cheap to repeat until the next `begin`. */
  usage(): Usage {
    const store = this.#store();
    const usage: Usage = { cached: 0, readers: 0, draining: 0, history: 0 };
    const live = store.trees;
    const frozen = this.#distinctFrozen();
    // A page is live between two writes, so the views that share it are adjacent. It is charged to the newest of them.
    for (const [place, held] of frozen.entries()) {
      const newer = frozen[place + 1];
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
      usage.history += forgottenBytes(history, store);
      counted.push(...trees);
    }
    for (const tree of store.past.trees) {
      const readers = frozen.filter(({ holder }) => holder.trees[0]?.root === tree.root);
      usage.cached += this.#estimate([tree], [...counted, ...treesOfAll(readers)], 0);
      counted.push(tree);
    }
    return usage;
  }

  /** Deduplicates by root, since readers of the same revision share a tree even when their views are not adjacent. */
  #distinctFrozen(): Held[] {
    const byRoot = new Map<unknown, Held>();
    for (const held of this.held) {
      const { isFrozen, trees } = held.holder;
      if (isFrozen && held.isMeasured && !byRoot.has(trees[0]?.root))
        byRoot.set(trees[0]?.root, held);
    }
    return [...byRoot.values()];
  }

  #bytesOf(held: Held, basis: string, others: readonly Tree[]): number {
    if (held.basis !== basis) held.bytes = this.#estimate(held.holder.trees, others, held.id);
    held.basis = basis;
    return held.bytes;
  }

  #estimate(trees: readonly Tree[], others: readonly Tree[], seed: number): number {
    const strideBytes = Math.max(sizeOf(trees) / limits.samplesMax, this.#strideBytesMin);
    return trees.reduce(
      (sum, tree) => sum + estimateUnsharedBytes(tree, others, strideBytes, seed),
      0,
    );
  }
}

export function totalOf({ cached, readers, draining, history }: Usage): number {
  return cached + readers + draining + history;
}

export function sizeOf(trees: readonly Tree[]): number {
  return trees.reduce((sum, { root }) => sum + root.memoryBytes, 0);
}

function treesOfAll(views: readonly (Held | undefined)[]): Tree[] {
  return views.flatMap((held) => held?.holder.trees ?? []);
}

/**
 * History bytes pinned only by the view. A store behind the view was discarded to load a snapshot, so all of them
 * count.
 */
function forgottenBytes(held: HistoryState | undefined, store: Store): number {
  if (held?.bytesUpTo === undefined) return 0;
  return held.bytesUpTo(
    store.revision < held.revision ? held.revision : store.history.compactedRevision,
  );
}
