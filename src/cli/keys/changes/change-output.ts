import type { Author, Item, WatchMessage } from '../../../client/kv-api.ts';
import { authorFields, keyFields, metaFields, valueFields } from '../../../shared/keys/key-json.ts';
import type { StoredKey } from '../../output/value-output.ts';
import type { KeyRecord } from '../record-printer.ts';
/** A change as `watch` and `history` print it. */
export interface KeyChange extends StoredKey {
  readonly type: 'set' | 'delete';
  readonly revision: number;
  /** The new item, if `type` is 'set'. */
  readonly item?: Item;
  /** True if this is the key's initial state rather than a new change. */
  readonly initial?: boolean;
  readonly expired?: boolean;
  readonly author?: Author | undefined;
  /** The previous version, if requested and still available. */
  readonly previous?: Item | undefined;
}

export function extractChanges(message: WatchMessage): readonly KeyChange[] {
  if (message.type === 'initial')
    return message.items.map((item) => ({ ...toSetChange(item), initial: true }));
  if (message.type !== 'changes') return [];
  return message.events.map((event) =>
    event.type === 'set' ? { ...toSetChange(event.item), previous: event.previous } : event,
  );
}

function toSetChange(item: Item): KeyChange {
  const { key, rawKey, modRevision, author } = item;
  return { type: 'set', key, rawKey, revision: modRevision, item, author };
}

/** Builds the output record: revision, type, key, and the value or "expired". */
export function toChangeRecord(change: KeyChange): KeyRecord {
  const { type, key, rawKey, revision, item, initial, expired, author, previous } = change;
  const after = expired ? 'expired' : item?.value;
  const fields = () =>
    item
      ? { ...valueFields(item.value), ...metaFields(item), initial }
      : { rev: revision, expired: expired || undefined, ...authorFields(author) };
  return {
    key,
    rawKey,
    before: `${revision}\t${type}\t`,
    after,
    json: () => ({
      type,
      ...keyFields(change),
      ...fields(),
      previous: previous && valueFields(previous.value),
    }),
  };
}
