import { isMarker, type TypedKey, type ValueType } from './value-type.ts';

const limits = {
  /** Missing items, which are nulls, in a marked list. Otherwise one key with a huge index would exhaust memory. */
  gapsMax: 100,
} as const;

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
 * Returns the length of the list that a folder with these children is, or undefined if it is a map. Without a marker's
 * `type`, it is a list if they are named 0, 1, 2 and so on.
 */
export function listLength(names: readonly string[], type?: ValueType): number | undefined {
  if (type === 'map' || !names.every(isIndex)) return undefined;
  const length = names.reduce((max, name) => Math.max(max, Number(name) + 1), 0);
  if (type === 'list') return length <= names.length + limits.gapsMax ? length : undefined;
  return length > 0 && length === names.length ? length : undefined;
}

function isIndex(name: string): boolean {
  return /^(0|[1-9]\d*)$/.test(name);
}

/** Finds the lists among the folders under the prefix, and the folder that is the prefix. */
export function findLists(
  items: Iterable<Pick<TypedKey, 'key' | 'valueType'>>,
  prefix: string,
): Set<string> {
  const folders = new Map<string, { readonly names: Set<string>; type?: ValueType | undefined }>();
  const folderAt = (start: string) =>
    folders.getOrInsertComputed(start, () => ({ names: new Set() }));
  for (const item of items) {
    const { key } = item;
    if (isMarker(item)) folderAt(key).type = item.valueType;
    for (const { index, 1: name = '' } of key.matchAll(/(?<=[/[])([^/[\]]+)/g))
      if (index >= prefix.length) folderAt(key.slice(0, index)).names.add(name);
  }
  const lists = [...folders].filter(
    ([, one]) => listLength([...one.names], one.type) !== undefined,
  );
  return new Set(lists.map(([start]) => start));
}

/** Returns the folders that have a numbered key, and so may be all or part of a list, named as in `enclosingLists`. */
export function numberedFolders(keys: IteratorObject<string>): Set<string> {
  const startsOf = (key: string) =>
    key.matchAll(/[/[](?=\d+([/\]]|$))/g).map(({ index }) => key.slice(0, index + 1));
  return new Set(keys.flatMap(startsOf));
}
