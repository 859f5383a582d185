// The store keeps list items by index, so only their content shows whether the item at an index is still the same one.

const limits = {
  /** Items with a common field value that are compared, so that a long list doesn't take quadratic time. */
  candidatesMax: 32,
} as const;

const spellings = (...names: string[]) => names.flatMap((name) => [`/${name}`, `.${name}`]);
/** A file that omits these from an item is an overlay. Other fields, such as `user`, may be stored separately. */
const nameFields = spellings('id', 'name');
/** Fields that identify a list item, in order of precedence. */
const identityFields = [
  ...nameFields,
  ...spellings('key', 'user', 'username', 'email', 'host', 'url'),
];

/** A list item's values, keyed by the part of the key after the index, e.g. `/port` for `hosts/0/port`. */
export type Fields = Map<string, string>;
/** A list's items, keyed by their key prefix, e.g. `hosts/0`. */
type Items = ReadonlyMap<string, Fields>;

/**
 * Finds the items that keep stored fields which `desired` doesn't set, and that are (`other`) or may be (`unclear`)
 * another item than the one stored at their index.
 */
export function compareItems(stored: Items, desired: Items) {
  const [inStored, inDesired] = [indexByField(stored), indexByField(desired)];
  const moved = findMoved(stored, desired, inStored);
  const judge = (item: string, before: Fields, after: Fields): 'other' | 'unclear' | undefined => {
    const isKept = (name: string): boolean => before.get(name) === after.get(name);
    const identifies = (name: string): boolean =>
      after.has(name) &&
      inStored(name, before.get(name)).length === 1 &&
      (!isKept(name) || inDesired(name, after.get(name)).length === 1);
    const kept = [...after.keys()].filter(isKept);
    const changed = [...after.keys()].filter((name) => before.has(name) && !isKept(name));
    const identifier = identityFields.find(identifies);
    if (identifier && isKept(identifier)) {
      // If the name has moved between items, their IDs may have been renumbered.
      const hasMoved = (name: string): boolean =>
        inStored(name, after.get(name)).length + inDesired(name, before.get(name)).length > 0;
      return nameFields.some((name) => changed.includes(name) && hasMoved(name))
        ? 'unclear'
        : undefined;
    }
    if ((identifier || moved.has(item)) && !isOverlay(before, after)) return 'other';
    const isTuned =
      changed.every((name) => isSetting(name, after)) &&
      kept.some((name) => changed.length === 0 || (!isSetting(name, after) && identifies(name)));
    return isTuned ? undefined : 'unclear';
  };
  return [...desired].flatMap(([item, after]) => {
    const before = stored.get(item);
    const fields = [...(before?.keys() ?? [])].filter((name) => !after.has(name));
    const verdict = before && fields.length > 0 && judge(item, before, after);
    return verdict ? { item, verdict, fields } : [];
  });
}

function isOverlay(before: Fields, after: Fields): boolean {
  return nameFields.some((name) => before.has(name)) && !nameFields.some((name) => after.has(name));
}

/** Returns the old and new places of the items that match a stored item at another index best. */
function findMoved(stored: Items, desired: Items, inStored: FieldIndex): Set<string> {
  const match = (from: string, to: string): number => similarity(stored.get(from), desired.get(to));
  const moved = new Set<string>();
  for (const [to, fields] of desired) {
    const changed = [...fields].filter(([name, value]) => stored.get(to)?.get(name) !== value);
    const candidates = changed.flatMap((field) =>
      inStored(...field).slice(0, limits.candidatesMax),
    );
    const own = match(to, to);
    for (const from of new Set(candidates)) {
      const score = match(from, to);
      if (score >= 1 && score > own && score > match(from, from)) moved.add(from).add(to);
    }
  }
  return moved;
}

/** Settings such as `weight: 5` or `enabled: true` are often equal by chance, so they say little about identity. */
function isSetting(name: string, fields: Fields): boolean {
  return /^(-?\d+(\.\d+)?|true|false)$/.test(fields.get(name) ?? '') && !/(id|port)$/i.test(name);
}

/** Counts equal fields. Settings only break ties. */
function similarity(before: Fields | undefined, after: Fields = new Map()): number {
  let score = 0;
  for (const [name, value] of after)
    if (before?.get(name) === value) score += isSetting(name, after) ? 0.001 : 1;
  return score;
}

/** Returns the items in which a field has the given value. */
type FieldIndex = (name: string, value: string | undefined) => readonly string[];

function indexByField(items: Items): FieldIndex {
  const index = new Map<string, string[]>();
  for (const [item, fields] of items) {
    for (const [name, value] of fields) {
      const holders = index.getOrInsert(`${name}\0${value}`, []);
      holders.push(item);
    }
  }
  return (name, value) => (value !== undefined && index.get(`${name}\0${value}`)) || [];
}
