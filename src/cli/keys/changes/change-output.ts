import type { KeyChange } from '../../../client/keys/key-changes.ts';
import { authorFields, keyFields, metaFields, valueFields } from '../../../shared/keys/key-json.ts';
import type { KeyRecord } from '../record-printer.ts';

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
