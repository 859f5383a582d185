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
