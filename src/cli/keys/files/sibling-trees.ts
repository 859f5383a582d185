import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { keysText } from '../key-selection.ts';
import { keyToPaste, type Place } from '../key-to-paste.ts';
import { endsInName } from './read-tree.ts';

export const siblingsFlag = flag(
  '--include-siblings',
  'let --prefix app also affect other trees, such as app-eu/',
);

/** The trees that a prefix without a separator may stand for, the most likely first. */
export function treesOfPrefix(prefix: string): string[] {
  return endsInName(prefix) ? ['/', ':', '.'].map((separator) => prefix + separator) : [];
}

interface Reach {
  readonly prefix: string;
  /** The keys that the plan deletes or reverts. */
  readonly affected: readonly string[];
  /** Keys or folders that show which tree the user means, such as the keys of the file. */
  readonly intended: readonly string[];
  /** True if none of the intended keys is stored, so nothing shows that the prefix was used without a separator before. */
  readonly isFirstUse?: boolean;
}

/** The affected keys that belong to another tree, as `shop-eu/pool` does for the prefix `shop`. */
export function siblingKeys({ prefix, affected, intended, isFirstUse }: Reach): string[] {
  if (!endsInName(prefix)) return [];
  // Unless something shows otherwise, `flag` means `flag_a` and `flag-b`.
  const folder = intended.length > 0 ? /^(.*?[/:]|[._-])/s : /^.*?[/:]/s;
  const folderOf = (key: string): string | undefined => folder.exec(key.slice(prefix.length))?.[0];
  // A file with the prefix `shop` writes keys such as `shoppool` and `shopdb/host`. They are its own.
  const ownFolders = new Set(intended.map(folderOf));
  const tree = treesOfPrefix(prefix).find((one) => intended.some((key) => key.startsWith(one)));
  if (tree === undefined) ownFolders.add(undefined);
  // `shopping` and `v10` continue the last word of `shop` and `v1`, whereas `shopUrl` begins a new one.
  const continuesWord = (key: string): boolean =>
    /^(.\p{Ll}|\p{Lu}{2}|\p{N}{2})/u.test(key.slice(prefix.length - 1));
  return affected.filter((key) => {
    if (key === prefix || (tree && key.startsWith(tree))) return false;
    const own = folderOf(key);
    return !ownFolders.has(own) || (own === undefined && isFirstUse && continuesWord(key));
  });
}

/** The USAGE error for a plan that affects a sibling tree, unless --include-siblings allows that. */
export function siblingError(
  place: Place,
  { includeSiblings }: OptionsOf<typeof siblingsFlag>,
  verb: 'delete' | 'revert',
  reach: Reach,
): MokvError | undefined {
  const keys = includeSiblings ? [] : siblingKeys(reach);
  if (keys.length === 0) return undefined;
  const { prefix, affected, intended } = reach;
  const known = [...intended, ...affected];
  const tree = treesOfPrefix(prefix).find((one) => known.some((key) => key.startsWith(one)));
  return new MokvError(
    'USAGE',
    `the prefix ${quoted(prefix)} has no trailing separator, so this would also ${verb} ${keysText(keys)}`,
    {
      hint: `if you mean a tree, use --prefix ${keyToPaste(place, tree ?? `${prefix}/`, 'PREFIX/')}; to ${verb} these keys, add --include-siblings`,
    },
  );
}
