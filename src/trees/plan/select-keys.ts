import { MokvError } from '../../shared/errors.ts';
import { compilePattern, escapePattern } from '../../shared/keys/key-pattern.ts';
import { enclosingLists, findLists } from '../../shared/keys/lists.ts';
import { isMarker, type TypedKey } from '../../shared/keys/value-type.ts';
import type { Risk } from '../../shared/safety-checks.ts';
import { advice, type Hint, sh } from '../../shared/text/hint.ts';
import { nearestName } from '../../shared/text/nearest-name.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { foldersOf } from '../formats/empty-keys.ts';
import type { Desired, PlannedChange } from './plan.ts';

/** Glob patterns, relative to a tree. */
export interface Patterns {
  readonly match?: string | undefined;
  readonly exclude?: readonly string[] | undefined;
}

type Entry = Pick<TypedKey, 'key' | 'valueType'>;

/** Returns a relative key and the names of the folders and lists that contain it: `a`, `a/` and `a/b` for `a/b`. */
function namesOf(key: string): string[] {
  const ends = Array.from(key.matchAll(/\/|\[\d+\]/g), ({ index }) => key.slice(0, index));
  return [key, ...ends, ...foldersOf(key)];
}

/** As in .gitignore, a pattern that matches a folder covers everything in it. */
function compileCover(patterns: readonly string[], root = ''): (key: string) => boolean {
  const tests = patterns.map((pattern) => compilePattern(pattern));
  return (key) => tests.some((test) => namesOf(key).some((name) => test(root + name)));
}

/**
 * As in .gitignore and rsync, an exclusion without a folder applies at any depth, unless it starts with a slash. A
 * leading star also stands for no folder. A match has neither rule, because that would select more keys than it names.
 */
function anchored(exclusion: string): string {
  if (/^[/*]/.test(exclusion)) return exclusion;
  return `${/\/./s.test(exclusion) ? '' : '*'}/${exclusion}`;
}

/** Tests keys under the prefix by their names alone. */
export function compilePatterns(
  { match, exclude = [] }: Patterns,
  prefix: string,
): (key: string) => boolean {
  const isMatched = match === undefined ? () => true : compileCover([match]);
  const isExcluded = compileCover(exclude.map(anchored), '/');
  return (key) => isMatched(key.slice(prefix.length)) && !isExcluded(key.slice(prefix.length));
}

/**
 * Returns the keys that a copy must neither write nor delete, or undefined without patterns. A marker follows the
 * selected keys of its folder, unless it is excluded or would change how the target's other keys are read.
 */
export function findLeftOut(
  patterns: Patterns,
  { prefix, values, types }: Desired,
  target: readonly Entry[],
): Set<string> | undefined {
  if ((patterns.match ?? patterns.exclude) === undefined) return undefined;
  const source = Array.from(values.keys(), (key) => ({ key, valueType: types.get(key) }));
  const isNamed = compilePatterns(patterns, prefix);
  const isAllowed = compilePatterns({ exclude: patterns.exclude }, prefix);
  const keysOf = (entries: readonly Entry[]) => new Set(entries.map(({ key }) => key));
  const foldersWith = (keys: Iterable<string>) => new Set([...keys].flatMap(foldersOf));
  const [from, to] = [keysOf(source), keysOf(target)];
  const all = from.union(to);
  const named = new Set(all.values().filter(isNamed));
  const markers = all.difference(keysOf([...source, ...target].filter((one) => !isMarker(one))));
  const used = foldersWith(named.intersection(from)).union(foldersWith(named).difference(from));
  const following = new Set(markers.intersection(used).values().filter(isAllowed));
  const kept = to.difference(named).difference(following);
  // A marker that the patterns name also describes the kept keys that exist in the source.
  const pinned = foldersWith(kept)
    .difference(named)
    .union(foldersWith(kept.difference(from)));
  return all.difference(named.union(following)).union(markers.intersection(pinned));
}

/** Finds a stored list that has keys which are left out, and that would no longer be read as a list. */
export function checkSplitLists(
  prefix: string,
  target: readonly Entry[],
  changes: readonly PlannedChange[],
  leftOut: ReadonlySet<string>,
): Risk[] {
  const result = new Map(target.map((entry) => [entry.key, entry]));
  for (const change of changes) {
    if (change.action === 'delete') result.delete(change.key);
    else result.set(change.key, change);
  }
  const broken = findLists(target, prefix).difference(findLists(result.values(), prefix));
  const [list] = target.flatMap(({ key }) => (leftOut.has(key) ? enclosingLists(key, broken) : []));
  if (list === undefined) return [];
  const message = `changing only part of the list ${quoted(list)} would turn it into a map`;
  const hint =
    'select or exclude the whole list, or use --merge-lists without --prune to write by index';
  return [{ check: 'ambiguous-list', message, hint }];
}

type Trees = readonly { readonly prefix: string; readonly keys: readonly string[] }[];

function matchesAny(pattern: string, trees: Trees): boolean {
  return trees.some(({ prefix, keys }) => keys.some(compilePatterns({ match: pattern }, prefix)));
}

/** An exclusion that matches nothing may let a secret through. */
export function checkExclusions({ exclude = [] }: Patterns, trees: Trees): Risk[] {
  const unused = exclude.filter((pattern) =>
    trees.every(({ prefix, keys }) => keys.every(compilePatterns({ exclude: [pattern] }, prefix))),
  );
  return unused.map((pattern) => ({
    check: 'unused-exclude',
    message: `--exclude ${quoted(pattern)} matches no key in either tree`,
    hint: advice`${patternHint(pattern, trees)}; if the keys may be absent, add --allow-empty`,
  }));
}

export function noMatchError({ match }: Patterns, name: string, trees: Trees): MokvError {
  const hint = match && !matchesAny(match, trees) ? patternHint(match, trees) : undefined;
  return new MokvError('NOT_FOUND', `the patterns select no keys under ${name}`, { hint });
}

/** Suggests a replacement for a pattern that is absolute, lacks its folder or has a typo. */
function patternHint(pattern: string, trees: Trees): Hint {
  const path = pattern.replace(/^[.~]?\//, '');
  const tree = foldersOf(path).findLast((one) => trees.some(({ prefix }) => prefix.endsWith(one)));
  const rest = path.slice(tree?.length);
  const names = trees.flatMap(({ prefix, keys }) => keys.map((key) => key.slice(prefix.length)));
  const likely =
    [rest, `*/${rest}`, `*${rest}*`].find((one) => rest && matchesAny(one, trees)) ??
    escapePattern(nearestName(rest, names.flatMap(namesOf)) ?? '');
  if (!likely) return 'patterns are relative to the tree, and need quotes in a shell';
  return advice`did you mean ${sh`${likely}`}? Patterns are relative to the tree`;
}
