import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { PastReader } from '../transaction.ts';
import type { Items } from '../tree/items.ts';
import { keyOf, pack } from '../tree/packed-item.ts';
import type { RecentChanges } from './history.ts';
import type { Undo } from './history-block.ts';

const limits = {
  /** Number of past revisions cached, so that paginated reads do not rebuild the view for every page. */
  viewsMax: 4,
} as const;

interface PastView {
  readonly revision: number;
  /** A clone of the store's items. It matches the state at `revision` once every event in `toUndo` has been undone. */
  readonly items: Items;
  readonly toUndo: Iterator<Undo>;
  isComplete: boolean;
}

/** Views of past revisions, built by cloning the current items and undoing later changes. */
export class PastViews {
  /** The cached views of past revisions, least recently used first. */
  #views: PastView[] = [];

  get trees(): Items[] {
    return this.#views.map(({ items }) => items);
  }

  /**
   * Reconstructs the store's items at `revision` by undoing later changes, yielding after each one. If the caller stops
   * early, the next call for that revision resumes the work. `history` must cover the revision. `track` is called
   * first, with the items being reconstructed.
   */
  *at(
    revision: number,
    present: Items,
    history: RecentChanges,
    track?: (items: Items) => void,
  ): Generator<void, Items> {
    const view = this.#views.find((each) => each.revision === revision) ?? {
      revision,
      items: present.clone(),
      toUndo: history.state(revision).undoLog(),
      isComplete: false,
    };
    track?.(view.items);
    this.#keep(view);
    for (let next = view.toUndo.next(); !next.done; next = view.toUndo.next()) {
      const { page, slot, isCreation } = next.value;
      const packed = page.at(slot);
      view.items.write(keyOf(packed), isCreation ? undefined : packed);
      yield;
    }
    view.isComplete = true;
    // Put the view back in the cache, since it may have been evicted while this generator was paused.
    this.#keep(view);
    return view.items;
  }

  /**
   * Synchronous variant of `at`, for transactions. Uses a cached view if there is one. Otherwise, later changes are
   * undone lazily when a range is read, so only the node that responds to the client does that work.
   */
  rangesAt(revision: number, present: Items, history: RecentChanges): ReturnType<PastReader['at']> {
    if (revision < Math.max(history.sharedRevision, history.compaction))
      return { type: 'noRevision', why: 'compacted' };
    const known = this.#views.find((view) => view.revision === revision && view.isComplete);
    if (known !== undefined) return known.items;
    const { revision: last, eventsAt } = history.state(revision);
    const undone = (start?: ByteString, end?: ByteString): Items => {
      const items = present.clone();
      for (let at = last; at > revision; at -= 1) {
        for (const { key, previous } of eventsAt(at).between(start, end)) {
          items.write(key, previous && pack(key, previous));
        }
      }
      return items;
    };
    return { entries: (start, end) => undone(start, end).entries(start, end) };
  }

  clear(): void {
    this.#views = [];
  }

  /** Drops the views of compacted revisions. */
  forgetBefore(revision: number): void {
    if (this.#views.length === 0) return;
    this.#views = this.#views.filter((view) => view.revision >= revision);
  }

  #keep(view: PastView): void {
    const others = this.#views.filter(({ revision }) => revision !== view.revision);
    this.#views = [...others, view].slice(-limits.viewsMax);
  }
}
