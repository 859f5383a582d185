import { rejectIfRestricted } from '../../client/keys/key-range.ts';
import { peek } from '../../client/keys/read-keys.ts';
import type { Item } from '../../client/kv-api.ts';
import { MokvError } from '../../shared/errors.ts';
import { orFailure } from '../../shared/failures.ts';
import { reportIfRestricted, type TreeContext } from '../context.ts';
import { readItems } from '../read-items.ts';
import { enclosingLists, inferLists } from './list-items.ts';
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
  replaceLists = false,
): Promise<Map<string, Item>> {
  const outermost = [...lists].filter((list) => enclosingLists(list, lists).length === 1);
  const scalars = new Set(outermost.map((list) => list.slice(0, -1)).filter(Boolean));
  const { keys, isComplete } = await scanReadable(context, [
    ...outermost.map(spanOfList),
    ...Array.from(scalars, (start) => ({ start, end: `${start}\0` })),
  ]);
  if (!isComplete) for (const list of outermost) await checkReadable(context, list, replaceLists);
  const listed = keys.filter((key) => scalars.has(key) || enclosingLists(key, lists).length > 0);
  const extra = listed.filter((key) => !desired.has(key));
  return readItems(context, extra);
}

/** `replaceLists` requires read access to the entire list, because keys that the user can't read would be left behind. */
async function checkReadable(
  context: TreeContext,
  prefix: string,
  replaceLists: boolean,
): Promise<void> {
  const range = { prefix };
  const advice = 'ask for read access to the whole list';
  const restriction = replaceLists
    ? rejectIfRestricted(range, 'the list cannot be replaced', advice)
    : reportIfRestricted(context, range, 'list items may keep old fields that you cannot read');
  const read = peek(context.client, range, { ...context.call, ...restriction });
  await (replaceLists ? read : orFailure(read, ['PERMISSION_DENIED', 'UNIMPLEMENTED']));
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
  const lists = inferLists((await scanReadable(context, [...found].map(spanOfList))).keys, '');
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

/** Finds no keys if permission is denied or the server doesn't support range reads. */
async function scanReadable(context: TreeContext, spans: readonly Span[]) {
  let isComplete = true;
  const onRestricted = (): void => {
    isComplete = false;
  };
  const scan = scanSpans(context, spans, { onRestricted });
  const keys = await orFailure(scan, ['PERMISSION_DENIED', 'UNIMPLEMENTED']);
  return keys instanceof MokvError ? { keys: [], isComplete: false } : { keys, isComplete };
}
