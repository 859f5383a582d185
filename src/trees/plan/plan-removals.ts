import type { Item } from '../../client/kv-api.ts';
import { formatKeyCount } from '../../shared/keys/key-samples.ts';
import { enclosingLists, findLists, numberedFolders } from '../../shared/keys/lists.ts';
import { isMarker } from '../../shared/keys/value-type.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import type { TreeContext } from '../context.ts';
import { foldersOf, isFolderKey } from '../formats/empty-keys.ts';
import { readItems } from '../read-items.ts';
import { type Desired, type PlannedDeletion, planPruning } from './plan.ts';
import { type Span, scanReadable } from './scan-keys.ts';

export interface RemovalOptions {
  /** Deletes the keys under the prefix that are not desired. */
  readonly prune?: boolean | undefined;
  /** Deletes those that are in a list. */
  readonly replaceLists?: boolean | undefined;
  /** Keeps them. */
  readonly mergeLists?: boolean | undefined;
  /** Keys to keep in any case. */
  readonly leftOut?: ReadonlySet<string> | undefined;
}

/** Finds the lists in another tree or an export, neither of which declares them. */
export function inferLists({ prefix, values, types }: Desired): Set<string> {
  return findLists(
    values.keys().map((key) => ({ key, valueType: types.get(key) })),
    prefix,
  );
}

/**
 * Plans the deletions that go with writing `desired`. Without an option, they replace the lists, and are a risk unless
 * merging would give the same result. `stored` has the desired keys that exist or, with `prune`, the whole tree.
 */
export async function planRemovals(
  context: TreeContext,
  desired: Desired,
  stored: ReadonlyMap<string, Item>,
  options: RemovalOptions,
): Promise<{ readonly changes: PlannedDeletion[]; readonly risks: Risk[] }> {
  const { values, lists } = desired;
  const { prune, replaceLists, mergeLists, leftOut } = options;
  const extra = prune ? stored : await readExtra(context, desired, stored, options);
  const deletions = planPruning(values, extra).filter(({ key }) => !leftOut?.has(key));
  if (deletions.length === 0) return { changes: [], risks: [] };
  const [folders, numbered] = [
    new Set(values.keys().flatMap(foldersOf)),
    numberedFolders(values.keys()),
  ];
  // A marker still describes a numbered folder of which the input has only some keys.
  const isStillNeeded = ({ key, valueType }: Item): boolean =>
    numbered.has(key) && (!lists.has(key) || (mergeLists === true && valueType === 'list'));
  const changes = deletions.flatMap((change) => {
    const { key, before } = change;
    const holdsNoData =
      isFolderKey(before, '') && (folders.has(key) || values.has(key.slice(0, -1)));
    if (!holdsNoData) return change;
    if (!isMarker(before)) return prune ? change : [];
    return prune || !isStillNeeded(before) ? { ...change, isTypeOnly: true } : [];
  });
  const lost = changes.filter(({ isTypeOnly }) => !isTypeOnly).map(({ key }) => key);
  if (prune || replaceLists || lost.length === 0) return { changes, risks: [] };
  const message = `replacing a list would delete ${formatKeyCount(lost)} that merging would keep`;
  const hint = 'add --replace-lists to delete what the input omits, or --merge-lists to keep it';
  return { changes, risks: [{ check: 'ambiguous-list', message, hint }] };
}

/**
 * Reads the markers that may be outdated and, without `mergeLists`, the keys of the desired lists and of the stored lists
 * that a value or a map replaces, as when `hosts: [a, b]` becomes `hosts: a`.
 */
async function readExtra(
  context: TreeContext,
  desired: Desired,
  stored: ReadonlyMap<string, Item>,
  { replaceLists, mergeLists }: RemovalOptions,
): Promise<Map<string, Item>> {
  const { prefix, values, lists } = desired;
  // Only a new key changes the shape of the tree.
  const keys = [...values.keys()].filter((key) => replaceLists || !stored.has(key));
  const places = keys.flatMap((key) => [...foldersOf(`${key}/`), `${key}[`]);
  const starts = new Set([...lists, ...places.filter(({ length }) => length > prefix.length)]);
  const firsts = (await scanReadable(context, [...starts].map(spanOfFirstItem))).keys;
  const folderKeys = firsts.filter((key) => starts.has(key) && key.endsWith('/'));
  const markers = new Map(
    [...(await readItems(context, folderKeys))].filter(([, one]) => isMarker(one)),
  );
  if (mergeLists) return markers;
  const hasFirstItem = firsts.flatMap((key) =>
    enclosingLists(key, starts).filter((start) => /^0(\/|\]|$)/.test(key.slice(start.length))),
  );
  const candidates = new Set(hasFirstItem).difference(numberedFolders(values.keys()));
  const found = (await scanReadable(context, [...candidates].map(spanOfList))).keys;
  const former = findLists([...found.map((key) => ({ key })), ...markers.values()], '');
  const listed = await listKeys(context, lists.union(former.intersection(candidates)));
  const omitted = listed.filter((key) => !values.has(key));
  return new Map([...markers, ...(await readItems(context, omitted))]);
}

/** Returns the lists' stored keys, including the value left over when `hosts: a` becomes `hosts: [a, b]`. */
async function listKeys(context: TreeContext, lists: ReadonlySet<string>): Promise<string[]> {
  const outermost = [...lists].filter((list) => enclosingLists(list, lists).length === 1);
  const scalars = new Set(outermost.map((list) => list.slice(0, -1)).filter(Boolean));
  const { keys, isComplete } = await scanReadable(context, [
    ...outermost.map(spanOfList),
    ...Array.from(scalars, (start) => ({ start, end: `${start}\0` })),
  ]);
  // A list can be checked or replaced only if the user can read all of its keys.
  for (const prefix of isComplete ? [] : outermost) {
    if (!(await scanReadable(context, [spanOfList(prefix)])).isComplete)
      context.reporter.restricted({ prefix }, 'the list may keep old items or fields');
  }
  return keys.filter((key) => scalars.has(key) || enclosingLists(key, lists).length > 0);
}

function spanOfList(start: string): Span {
  return { start, end: start.slice(0, -1) + (start.endsWith('/') ? '0' : '\\') };
}

/** Includes the marker. */
function spanOfFirstItem(list: string): Span {
  return list.endsWith('/')
    ? { start: list, end: `${list}00` }
    : { start: `${list}0]`, end: `${list}0^` };
}
