import type { Item, WatchMessage } from '../../../client/kv-api.ts';
import { plain } from '../../../terminal/styled-text.ts';
import { keyFields, metaFields, type StoredKey, valueFields } from '../../output/value-output.ts';
import type { KeyRecord } from '../record-printer.ts';
/** A change as `watch` and `history` print it. */
export interface KeyChange extends StoredKey {
  readonly type: 'set' | 'delete';
  readonly revision: number;
  /** What was set. */
  readonly item?: Item;
  /** The key was so when the watch began. */
  readonly initial?: boolean;
  readonly expired?: boolean;
}

export function changesOf(message: WatchMessage): readonly KeyChange[] {
  if (message.type === 'initial')
    return message.items.map((item) => ({ ...setOf(item), initial: true }));
  if (message.type !== 'changes') return [];
  return message.events.map((event) => (event.type === 'set' ? setOf(event.item) : event));
}

function setOf(item: Item): KeyChange {
  return { type: 'set', key: item.key, rawKey: item.rawKey, revision: item.modRevision, item };
}

/** The revision, the type, the key, and the value or "expired". */
export function recordOfChange(change: KeyChange): KeyRecord {
  const { type, key, rawKey, revision, item, initial, expired } = change;
  const after = expired ? 'expired' : item?.value;
  const fields = () =>
    item
      ? { ...valueFields(item.value), ...metaFields(item), initial }
      : { rev: revision, expired: expired || undefined };
  const cells = () => [...plain(`${revision}`, 'dim'), ...plain(type), ...plain(key, 'strong')];
  return {
    key,
    rawKey,
    before: `${revision}\t${type}\t`,
    after,
    json: () => ({ type, ...keyFields(change), ...fields() }),
    row: () => [cells(), after ?? ''],
  };
}
