import { MokvError } from '../../../../shared/errors.ts';
import { checkText } from '../../../../shared/keys/check-key.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { Tree } from '../../../../trees/plan/plan-copy.ts';
import { treePrefix } from '../../../../trees/tree-prefix.ts';
import { flag, type OptionsOf } from '../../../framework/arguments/flags.ts';
import { type Run, withOptions } from '../../../framework/command-context.ts';

export const listFlags = [
  flag('--replace-lists', 'replace entire lists without pruning other keys'),
  flag('--merge-lists', 'merge lists by index, keeping all other items and fields').conflicts([
    'replaceLists',
    'prune',
  ]),
];

export const siblingsFlag = flag(
  '--include-siblings',
  'allow --prefix app to change keys outside app/, such as app-eu/port',
);

export const treeFlags = [
  flag('-r, --recursive', 'treat the arguments as prefixes and include all keys under them'),
  flag('--from-context <context>', 'context for the source prefix (with -r)'),
  flag('--to-context <context>', 'context for the destination prefix (with -r)'),
];
export type TreeOptions = OptionsOf<typeof treeFlags>;

/** Throws USAGE if a flag that requires -r is set. `own` holds additional command-specific flags, keyed by name. */
export function rejectTreeFlags(
  { fromContext, toContext }: TreeOptions,
  own: Readonly<Record<string, unknown>>,
): void {
  const flags = { '--from-context': fromContext, '--to-context': toContext, ...own };
  const [name] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (name !== undefined)
    throw new MokvError('USAGE', `${name} requires -r`, {
      hint: 'add -r to treat the arguments as prefixes',
    });
}

/** A tree with the flags that select its cluster. */
export interface Side<Options = unknown> extends Tree {
  readonly run: Run<Options>;
}

/**
 * Overrides that clear the connection flags when --from-context or --to-context is used. Otherwise flags such as -e
 * would take precedence over that context.
 */
const clearedConnectionFlags = {
  endpoints: undefined,
  addr: undefined,
  cacert: undefined,
  cert: undefined,
  key: undefined,
  tokenFile: undefined,
  serverName: undefined,
  insecure: undefined,
};

export function resolveTree<Options>(
  run: Run<Options>,
  given: string,
  context: string | undefined,
): Side<Options> {
  const prefix = checkText('the prefix', treePrefix(given));
  run.masker?.prefixes.push(prefix);
  if (context === undefined) return { run, prefix, name: quoted(prefix) };
  const contextRun = withOptions(run, { ...run.options, ...clearedConnectionFlags, context });
  return { run: contextRun, prefix, name: `${quoted(prefix)} in ${context}` };
}
