import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { enclosingLists, findLists } from '../../shared/keys/lists.ts';
import type { TreeContext } from '../context.ts';
import { readItems } from '../read-items.ts';
import type { Values } from './plan.ts';
import { type Span, scanSpans } from './scan-keys.ts';

/**
 * Reads the lists' stored keys that are not in `desired`, including the scalar left over when `hosts: a` becomes
 * `hosts: [a, b]`.
 */
export async function readExtraListKeys(
  context: TreeContext,
  lists: ReadonlySet<string>,
  desired: Values,
): Promise<Map<string, Item>> {
  const outermost = [...lists].filter((list) => enclosingLists(list, lists).length === 1);
  const scalars = new Set(outermost.map((list) => list.slice(0, -1)).filter(Boolean));
  const { keys, isComplete } = await scanReadable(context, [
    ...outermost.map(spanOfList),
    ...Array.from(scalars, (start) => ({ start, end: `${start}\0` })),
  ]);
  if (!isComplete) await requireWholeLists(context, lists);
  const listed = keys.filter((key) => scalars.has(key) || enclosingLists(key, lists).length > 0);
  const extra = listed.filter((key) => !desired.has(key));
  return readItems(context, extra);
}

/** A list can be checked or replaced only if the user can read all of its stored keys. */
export async function requireWholeLists(
  context: TreeContext,
  lists: ReadonlySet<string>,
): Promise<void> {
  for (const prefix of lists) {
    if (enclosingLists(prefix, lists).length > 1) continue;
    const { isComplete } = await scanReadable(context, [spanOfList(prefix)]);
    if (!isComplete)
      context.reporter.restricted({ prefix }, 'the list may keep old items or fields');
  }
}

/**
 * Finds lists in the store that the input file replaces with scalars, as when `hosts: [a, b]` becomes `hosts: a`.
 * `keys` are the scalar keys to check. Returns each list's key prefix, such as `hosts/`.
 */
export async function findFormerLists(
  context: TreeContext,
  desired: Values,
  keys: readonly string[],
): Promise<string[]> {
  const candidates = new Set(keys.flatMap((key) => [`${key}/`, `${key}[`]));
  for (const key of desired.keys())
    for (const list of enclosingLists(key, candidates)) candidates.delete(list);
  const firstItems = await scanReadable(context, [...candidates].map(spanOfFirstItem));
  const found = new Set(
    firstItems.keys.flatMap((key) =>
      enclosingLists(key, candidates).filter((list) => /^0(\/|\]|$)/.test(key.slice(list.length))),
    ),
  );
  const lists = findLists(
    (await scanReadable(context, [...found].map(spanOfList))).keys.map((key) => ({ key })),
    '',
  );
  return [...found].filter((list) => lists.has(list));
}

function spanOfList(start: string): Span {
  return { start, end: start.slice(0, -1) + (start.endsWith('/') ? '0' : '\\') };
}

function spanOfFirstItem(list: string): Span {
  return list.endsWith('/')
    ? { start: `${list}0`, end: `${list}00` }
    : { start: `${list}0]`, end: `${list}0^` };
}

/** Finds no keys if permission is denied. */
async function scanReadable(context: TreeContext, spans: readonly Span[]) {
  let isComplete = true;
  const onRestricted = (): void => {
    isComplete = false;
  };
  const scan = scanSpans(context, spans, { onRestricted });
  const keys = await orFailure(scan, ['PERMISSION_DENIED']);
  return keys instanceof MokvError ? { keys: [], isComplete: false } : { keys, isComplete };
}
