import type { RevisionChange } from '../../kv/history/history.ts';
import { compactedError } from '../errors.ts';
import type { LocalNode } from '../local-node.ts';

interface Recipient {
  end(reason: unknown): void;
}

/**
 * A revision that is too large to split into event batches in advance. Instead, each watch reads it at its own pace. If
 * the revision did not fit in the history, the keys it deleted (possibly the whole store) stay in memory only for those
 * watches. That memory is counted against the pinned memory limit once, not per watch.
 */
export class LargeRevision {
  readonly change: RevisionChange;
  readonly #node: LocalNode;
  readonly #recipients = new Set<Recipient>();
  #held: Disposable | undefined;

  constructor(node: LocalNode, change: RevisionChange) {
    this.#node = node;
    this.change = change;
  }

  /**
   * Keeps the keys deleted by this revision in memory for `watch` until the result is disposed. If the node has to
   * reclaim that memory earlier, the watch fails with COMPACTED. Returns undefined if the revision is still in the
   * history.
   */
  pinFor(watch: Recipient): Disposable | undefined {
    const node = this.#node;
    const { revision, events } = this.change;
    if (revision > node.summary.history.compactedRevision) return undefined;
    this.#recipients.add(watch);
    this.#held ??= node.views.read(
      events.parts.flatMap((part) => ('removed' in part ? [part.removed] : [])),
      {
        cancel: () => {
          for (const recipient of this.#recipients) recipient.end(compactedError(node, revision));
        },
      },
    );
    return {
      [Symbol.dispose]: () => {
        this.#recipients.delete(watch);
        if (this.#recipients.size === 0) this.#held?.[Symbol.dispose]();
      },
    };
  }
}
