import type { ByteString } from '../../../shared/keys/byte-string.ts';
import type { Past } from '../transaction.ts';
import type { Items } from '../tree/items.ts';
import { pack } from '../tree/packed-item.ts';
import { keyOfEvent } from './events.ts';
import { type RecentChanges, type Undo, undoLogOf } from './history.ts';

const limits = {
  /** How many revisions can be read in pages at the same time without undoing their changes for each page. */
  viewsMax: 4,
} as const;

interface PastView {
  readonly revision: number;
  /** They are the items of the revision once nothing is left to undo. */
  readonly items: Items;
  readonly toUndo: Iterator<Undo>;
  isComplete: boolean;
}

/** The items at earlier revisions: clones of the present ones, in which the changes since are undone. */
export class PastViews {
  /** The one that was used last is at the end. */
  #views: PastView[] = [];

  get trees(): Items[] {
    return this.#views.map(({ items }) => items);
  }

  /**
   * Yields after each event that it has undone, and returns the items. The caller may pause in between, or stop:
   * the next one goes on from there. `history` must know the changes since the revision. `track` is given the items first.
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
      toUndo: undoLogOf(history.state(revision)),
      isComplete: false,
    };
    track?.(view.items);
    this.#keep(view);
    for (let next = view.toUndo.next(); !next.done; next = view.toUndo.next()) {
      const { event } = next.value;
      view.items.write(keyOfEvent(event), event.previous);
      yield;
    }
    view.isComplete = true;
    // Views of other revisions may have taken its place meanwhile.
    this.#keep(view);
    return view.items;
  }

  /**
   * For a transaction, which cannot pause. Unless `at` has made the view, nothing is undone until a range is read,
   * which only the node that answers does, and then only in that range.
   */
  rangesAt(revision: number, present: Items, history: RecentChanges): ReturnType<Past['at']> {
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

  /** Drops the views of revisions that the history does not reach. */
  forgetBefore(revision: number): void {
    if (this.#views.length === 0) return;
    this.#views = this.#views.filter((view) => view.revision >= revision);
  }

  #keep(view: PastView): void {
    const others = this.#views.filter(({ revision }) => revision !== view.revision);
    this.#views = [...others, view].slice(-limits.viewsMax);
  }
}
