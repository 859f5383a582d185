import { MokvError } from '../../../shared/errors.ts';
import { revisionMax } from '../commands/command-message.ts';
import { noHistory } from '../history/history.ts';
import type { StateView } from '../store-state.ts';
import { Items } from '../tree/items.ts';
import { pack } from '../tree/packed-item.ts';

const limits = {
  /** Room for revisions that lost nodes may have used: eleven days with a million writes a second. */
  unknownRevisions: 1e12,
} as const;

/**
 * The same state at revisions that were never used. The revisions of the store and of all keys are raised by the same
 * number, which keeps their order. A client that remembers an earlier revision does not find it again.
 */
export function raiseRevisions(state: StateView): StateView {
  const { revision, items } = state;
  const by = revision + limits.unknownRevisions + 1 - firstRevisionOf(state);
  if (revision + by > revisionMax) {
    throw new MokvError('CONDITION_FAILED', `revision ${revision} leaves no room for new ones`, {
      hint: "take the keys out with 'mokv data export', and import them into an empty cluster",
    });
  }
  return {
    ...state,
    revision: revision + by,
    items: raisedItems(items, by),
    history: noHistory(revision + by),
  };
}

/** The lowest revision that a key has. It counts in the raise, so that several raises do not add up. */
function firstRevisionOf({ items, revision }: StateView): number {
  let first = revision + 1;
  for (const [, { createRevision }] of items.entries()) first = Math.min(first, createRevision);
  return first;
}

function raisedItems(items: Items, by: number): Items {
  const raised = new Items();
  for (const [key, item] of items.entries()) {
    const revisions = {
      createRevision: item.createRevision + by,
      modRevision: item.modRevision + by,
    };
    raised.write(key, pack(key, { ...item, ...revisions }));
  }
  return raised;
}
