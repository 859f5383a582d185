import type { Item } from '../../client/kv-api.ts';
import { byteStringOf } from '../../shared/keys/byte-string.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { enclosingLists } from '../../shared/keys/lists.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { isFolderKey } from '../formats/empty-keys.ts';
import { compareItems, type Fields } from './item-identity.ts';
import type { Values } from './plan.ts';

const hint = 'add --merge-lists to keep these keys, or --replace-lists to delete them';

/** Checks the stored keys that remain in the lists if `desired` is written without deleting anything. */
export function checkLists(
  lists: ReadonlySet<string>,
  desired: Values,
  stored: ReadonlyMap<string, Item>,
): Risk[] {
  const items = [...stored.values()].filter((item) => item.leaseId === 0 && !isFolderKey(item, ''));
  const storedLists = groupItems(lists, new Map(items.map(({ key, value }) => [key, value])));
  const desiredLists = groupItems(lists, desired);
  const inherited = { other: new Set<string>(), unclear: new Set<string>() };
  for (const [list, after] of desiredLists) {
    for (const { item, verdict, fields } of compareItems(storedLists.get(list) ?? new Map(), after))
      for (const field of fields) inherited[verdict].add(item + field);
  }
  // A key is left over, unless it is a field of an item that still exists and still has fields.
  const isField = (key: string): boolean => {
    const places = placesOf(key, lists);
    const exists = places.every(({ list, item }) => desiredLists.get(list)?.has(item));
    return (
      exists && places.length > 0 && !places.some(({ item }) => item === key || desired.has(item))
    );
  };
  const left = items.map(({ key }) => key).filter((key) => !desired.has(key) && !isField(key));
  const findings = [
    [
      'wrong-list-item',
      [...inherited.other],
      'a list item would inherit from the item that it replaces',
    ],
    [
      'inherited-fields',
      [...inherited.unclear].filter(isField),
      'a changed list item would keep stored fields that the input omits',
    ],
    ['list-leftovers', left, 'keys would be left over from an earlier version of a list'],
  ] as const;
  return findings.flatMap(([check, keys, what]) =>
    keys.length === 0 ? [] : { check, message: `${what}: ${formatKeyCount(keys)}`, hint },
  );
}

/** Returns the list items that contain the key, each as its key prefix, e.g. `hosts/0`. */
function placesOf(key: string, lists: ReadonlySet<string>) {
  return enclosingLists(key, lists).flatMap((list) => {
    const [index] = /^\d+(\]|(?=\/|$))/.exec(key.slice(list.length)) ?? [];
    return index === undefined ? [] : { list, item: list + index };
  });
}

function groupItems(lists: ReadonlySet<string>, values: Values): Map<string, Map<string, Fields>> {
  const grouped = new Map<string, Map<string, Fields>>();
  for (const [key, value] of values) {
    for (const { list, item } of placesOf(key, lists)) {
      const items = grouped.get(list) ?? new Map<string, Fields>();
      const fields: Fields = items.get(item) ?? new Map();
      grouped.set(list, items.set(item, fields.set(key.slice(item.length), byteStringOf(value))));
    }
  }
  return grouped;
}
