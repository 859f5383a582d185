import type { Values } from './plan.ts';

/** Fields that identify a list item, in order of precedence. */
const identityFields = ['id', 'name', 'key', 'user', 'username', 'email', 'host', 'url'] as const;

/** A list item's values, keyed by the part of the key after the index, e.g. `/port` for `hosts/0/port`. */
type Fields = Map<string, Uint8Array>;
/** A list's items, keyed by their key prefix, e.g. `hosts/0`. */
type Items = Map<string, Fields>;

/**
 * Returns the lists that contain the key, outermost first. A list is identified by the prefix before its index:
 * `hosts/` or `hosts[`.
 */
export function enclosingLists(key: string, lists: ReadonlySet<string>): string[] {
  return Array.from(key.matchAll(/[/[]/g), ({ index }) => key.slice(0, index + 1)).filter((start) =>
    lists.has(start),
  );
}

/**
 * Infers which folders under the prefix are lists, by looking for children named 0, 1, 2 and so on. The store itself
 * has no list type.
 */
export function inferLists(keys: Iterable<string>, prefix: string): Set<string> {
  const folders = new Map<string, Set<string>>();
  for (const key of keys) {
    for (const { index, 1: name = '' } of key.matchAll(/(?<=[/[])([^/[\]]+)/g)) {
      const folder = key.slice(0, index);
      if (index >= prefix.length)
        folders.set(folder, (folders.get(folder) ?? new Set<string>()).add(name));
    }
  }
  const lists = [...folders].filter(([, names]) => [...names].every((_, at) => names.has(`${at}`)));
  return new Set(lists.map(([folder]) => folder));
}

/**
 * Finds stale fields that would end up in the wrong list item if `desired` were written without deleting anything. For
 * example, if a host with no port replaces `hosts/0`, it inherits the old `hosts/0/port`. Ignores stored items past the
 * end of the new list, and extra fields of items that keep their index.
 */
export function findInheritedKeys(
  lists: ReadonlySet<string>,
  desired: Values,
  stored: Values,
): string[] {
  const storedLists = groupItems(lists, stored);
  const inherited = [...groupItems(lists, desired)].flatMap(([list, items]) =>
    inheritedInList(storedLists.get(list) ?? new Map(), items),
  );
  return [...new Set(inherited)];
}

function inheritedInList(stored: Items, desired: Items): string[] {
  const identities = Map.groupBy(stored.values(), identityOf);
  const contents = new Set([...stored.values()].map(serializeFields));
  const isSameItem = (before: Fields, after: Fields): boolean => {
    const changed = [...after].filter(([name, value]) => !isEqual(before.get(name), value));
    if (changed.length === 0) return true;
    // The new content matches a stored item at another index, so the list was reordered and this is a different item.
    if (contents.has(serializeFields(after))) return false;
    const identity = identityOf(before);
    if (identity !== '' && identity === identityOf(after) && identities.get(identity)?.length === 1)
      return true;
    // If no field identifies the item, treat it as the same item only if all of the changes are added fields.
    return changed.length < after.size && changed.every(([name]) => !before.has(name));
  };
  return [...desired].flatMap(([item, after]) => {
    const before = stored.get(item);
    if (before === undefined || isSameItem(before, after)) return [];
    return [...before.keys()].filter((name) => !after.has(name)).map((name) => item + name);
  });
}

function groupItems(lists: ReadonlySet<string>, values: Values): Map<string, Items> {
  const grouped = new Map<string, Items>();
  for (const [key, value] of values) {
    for (const list of enclosingLists(key, lists)) {
      const [index] = /^\d+(\]|(?=\/|$))/.exec(key.slice(list.length)) ?? [];
      if (index === undefined) continue;
      const item = list + index;
      const items: Items = grouped.get(list) ?? new Map();
      const fields: Fields = items.get(item) ?? new Map();
      grouped.set(list, items.set(item, fields.set(key.slice(item.length), value)));
    }
  }
  return grouped;
}

/** Returns a list item's identity, based on a field such as `id` or `name`, or '' if it has no such field. */
function identityOf(fields: Fields): string {
  const name = identityFields
    .flatMap((field) => [`/${field}`, `.${field}`])
    .find((one) => fields.has(one));
  return serializeFields([...fields].filter(([other]) => other === name));
}

function serializeFields(fields: Iterable<readonly [string, Uint8Array]>): string {
  return Array.from(fields, ([name, value]) => `${name}=${Buffer.from(value).toString('base64')}`)
    .sort()
    .join('\0');
}

function isEqual(before: Uint8Array | undefined, after: Uint8Array): boolean {
  return before !== undefined && Buffer.compare(before, after) === 0;
}
