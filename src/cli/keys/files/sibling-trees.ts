import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { flag, type OptionsOf } from '../../arguments/flags.ts';
import { keysText } from '../key-selection.ts';
import { keyToPaste, type Place } from '../key-to-paste.ts';
import { endsInName } from './read-tree.ts';

export const siblingsFlag = flag(
  '--include-siblings',
  'allow --prefix app to also affect sibling trees such as app-eu/',
);

/** Returns the trees that a prefix with no trailing separator might refer to, most likely first. */
export function treesOfPrefix(prefix: string): string[] {
  return endsInName(prefix) ? ['/', ':', '.'].map((separator) => prefix + separator) : [];
}

interface Reach {
  readonly prefix: string;
  /** The keys that the plan deletes or reverts. */
  readonly affected: readonly string[];
  /** Keys or folders that indicate the intended tree, such as the keys in the file. */
  readonly intended: readonly string[];
  /** True if none of the intended keys exist yet, so there is no evidence that the separator was omitted on purpose. */
  readonly isFirstUse?: boolean;
}

/** Returns the affected keys that belong to a sibling tree, e.g. `shop-eu/pool` for the prefix `shop`. */
export function siblingKeys({ prefix, affected, intended, isFirstUse }: Reach): string[] {
  if (!endsInName(prefix)) return [];
  // With no intended keys to go by, assume that the prefix `flag` is meant to cover `flag_a` and `flag-b`.
  const folder = intended.length > 0 ? /^(.*?[/:]|[._-])/s : /^.*?[/:]/s;
  const folderOf = (key: string): string | undefined => folder.exec(key.slice(prefix.length))?.[0];
  // A file applied with the prefix `shop` writes keys such as `shoppool` and `shopdb/host`, which aren't siblings.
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

/** Returns a USAGE error if the plan affects a sibling tree and --include-siblings is not set. */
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
