import { enclosingLists, findLists, numberedFolders } from '../../shared/keys/lists.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import { refusal } from '../../shared/safety-checks.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { Entry } from './key-entries.ts';

/** What a later list does to an earlier one. `auto` replaces it, unless that would drop a field of a map. */
export type ListMode = 'auto' | 'replace' | 'merge';

/** Entries by name. Each name has a leading slash, so that the prefix itself can be a list. */
type Layer = Map<string, Entry>;

/** Merges the entries of each prefix, and sorts them by name. Later layers take precedence. */
export function mergeLayers(layers: readonly (readonly Entry[])[], mode: ListMode): Entry[] {
  const merged: Layer = new Map();
  for (const entries of layers) {
    const later: Layer = new Map(entries.map((entry) => [`/${entry.name}`, entry]));
    if (mode !== 'merge' && merged.size > 0) dropReplaced(merged, later, mode);
    for (const [name, entry] of later) merged.set(name, entry);
  }
  return [...merged.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Deletes the earlier keys that a list of `later` replaces, and the earlier lists that its values or maps replace. */
function dropReplaced(earlier: Layer, later: Layer, mode: ListMode): void {
  const [lists, laterLists] = [listsOf(earlier), listsOf(later)];
  // Unless it is marked as a list, a later `0` overrides one entry of a map that has numbers as names.
  const isInMap = (list: string): boolean =>
    earlier.get(list)?.valueType === 'map' && earlier.has(`${list}0`) && !later.has(list);
  const overlaid = new Set(later.keys().flatMap((name) => enclosingLists(name, lists)));
  const nowMaps = overlaid.difference(numberedFolders(later.keys())).difference(laterLists);
  // The prefix itself is never replaced by a map.
  nowMaps.delete('/');
  const replaced = new Set(
    [
      ...laterLists.values().filter((list) => !isInMap(list)),
      ...lists.values().filter((list) => later.has(list.slice(0, -1)) || nowMaps.has(list)),
    ].map((list) => list.slice(0, -1)),
  );
  const dropped = [...earlier].flatMap(([name, entry]) => {
    if (later.has(name)) return [];
    const ends = Array.from(name.matchAll(/[/[]|$/g), ({ index }) => index);
    const start = ends.findLast((end) => replaced.has(name.slice(0, end)));
    return start === undefined ? [] : { name, entry, start, ends };
  });
  if (dropped.length === 0) return;
  // In a cache of 0.6.0, the earlier layer lacks the items that the later one overrides.
  const all = lists.union(listsOf(new Map([...earlier, ...later])));
  for (const { name, entry, start, ends } of dropped) {
    // A later `shards/count` may be meant as an addition to `shards/0`.
    const isPlainItem =
      !nowMaps.has(name.slice(0, start + 1)) &&
      /^(\/\d+|\[\d+\])*$/.test(name.slice(start)) &&
      ends.slice(0, -1).every((end) => end < start || all.has(name.slice(0, end + 1)));
    if (mode === 'auto' && !isPlainItem && !isMarker(entry)) {
      throw refusal({
        check: 'ambiguous-list',
        message: `layering a list would drop ${quoted(entry.key)}, which merging would keep`,
        hint: 'add --replace-lists to drop such keys, or --merge-lists to merge all lists by index',
      });
    }
    earlier.delete(name);
  }
}

function listsOf(layer: Layer): Set<string> {
  const keys = layer.entries().map(([key, { valueType }]) => ({ key, valueType }));
  return findLists(keys, '');
}
