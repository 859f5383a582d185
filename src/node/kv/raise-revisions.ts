import type { ByteString } from '../../shared/byte-string.ts';
import { MokvError } from '../../shared/errors.ts';
import { revisionMax } from './command-message.ts';
import { noHistory } from './history.ts';
import type { Item, ItemsView } from './items.ts';
import type { StateView } from './store-state.ts';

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

function raisedItems(items: ItemsView, by: number): ItemsView {
  const raised = (item: Item): Item => ({
    ...item,
    createRevision: item.createRevision + by,
    modRevision: item.modRevision + by,
  });
  function* allRaised(
    entries: Iterable<readonly [ByteString, Item]>,
  ): Generator<readonly [ByteString, Item], void, undefined> {
    for (const [key, item] of entries) yield [key, raised(item)];
  }
  return {
    size: items.size,
    get: (key) => {
      const item = items.get(key);
      return item && raised(item);
    },
    entries: (start) => allRaised(items.entries(start)),
    entriesReversed: (end) => allRaised(items.entriesReversed(end)),
  };
}
