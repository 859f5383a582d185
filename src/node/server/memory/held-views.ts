import type { MokvError } from '../../../shared/errors.ts';
import { overloaded } from '../../../shared/leader-errors.ts';
import { footprintOf } from '../../kv/footprint.ts';
import type { LocalNode } from '../local-node.ts';

const limits = {
  /** What a change leaves to a view beside the old item, about: its part of a copied leaf. */
  eventBytes: 512,
  /** The views are added up whenever so much has changed. */
  lookBytes: 1024 * 1024,
  /** Whatever the budget, views may keep so many stores alive: one for a slow backup, and a little for quick lists. */
  storesMin: 1.25,
} as const;

export type ViewedStore = Pick<LocalNode, 'followChanges' | 'status'>;

interface HeldView {
  readonly storeBytes: number;
  /** How much had changed when it was taken. */
  readonly changedBytes: number;
  end(error: MokvError): void;
}

/**
 * The views of the store that calls hold at the pace of their readers. Each keeps alive what is overwritten until the
 * next one is taken, and at most its whole store. When that is too much in all, the calls with the oldest are ended.
 */
export class HeldViews {
  readonly #bytesMax: number;
  readonly #store: ViewedStore;
  /** The oldest is first. */
  readonly #views = new Set<HeldView>();
  #changedBytes = 0;
  #lookedAtBytes = 0;
  #unfollow: (() => void) | undefined;

  constructor(bytesMax: number, store: ViewedStore) {
    this.#bytesMax = bytesMax;
    this.#store = store;
  }

  /** Counts a view that was just taken, until the result is disposed of or `end` is called. */
  hold(end: HeldView['end']): Disposable {
    const { keys, storeBytes: bytes } = this.#store.status();
    const storeBytes = footprintOf({ keys, bytes }).bytes;
    const view = { storeBytes, changedBytes: this.#changedBytes, end };
    this.#views.add(view);
    this.#unfollow ??= this.#store.followChanges({
      changed: (changes) => {
        for (const { events } of changes)
          this.#changed(events.bytes + events.length * limits.eventBytes);
      },
      restored: () => this.#changed(this.#bytesMax),
    });
    return { [Symbol.dispose]: () => this.#forget(view) };
  }

  #forget(view: HeldView): void {
    this.#views.delete(view);
    if (this.#views.size > 0) return;
    this.#unfollow?.();
    this.#unfollow = undefined;
  }

  #changed(bytes: number): void {
    this.#changedBytes += bytes;
    if (this.#changedBytes - this.#lookedAtBytes < limits.lookBytes) return;
    this.#lookedAtBytes = this.#changedBytes;
    // No call is ended in the middle of the replica's turn.
    queueMicrotask(() => this.#endOldest());
  }

  #endOldest(): void {
    let keptBytes = 0;
    let bytesMax = this.#bytesMax;
    let untilBytes = this.#changedBytes;
    for (const view of [...this.#views].reverse()) {
      const bytes = keptBytes + Math.min(untilBytes - view.changedBytes, view.storeBytes);
      bytesMax = Math.max(bytesMax, limits.storesMin * view.storeBytes);
      if (bytes <= bytesMax) {
        keptBytes = bytes;
        untilBytes = view.changedBytes;
      } else {
        this.#forget(view);
        view.end(tooOld());
      }
    }
  }
}

function tooOld(): MokvError {
  return overloaded(
    'too much of the store was overwritten while this call and later ones were reading it',
    'nothing was changed; read faster or less at once, or raise memory-max',
  );
}
