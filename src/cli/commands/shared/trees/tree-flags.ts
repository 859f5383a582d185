import { resolveConnection } from '../../../../client/contexts/resolve-connection.ts';
import { MokvError } from '../../../../shared/errors.ts';
import { checkText } from '../../../../shared/keys/check-key.ts';
import { quoted } from '../../../../shared/text/quoted.ts';
import type { Tree } from '../../../../trees/plan/plan-copy.ts';
import type { Patterns } from '../../../../trees/plan/select-keys.ts';
import { treePrefix } from '../../../../trees/tree-prefix.ts';
import { withClient } from '../../../framework/arguments/connection-options.ts';
import { flag, type OptionsOf, repeatable } from '../../../framework/arguments/flags.ts';
import { parsePrefixSelection } from '../../../framework/arguments/key-selection.ts';
import { hasFlag, type Words } from '../../../framework/arguments/split-words.ts';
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
  flag('--from-context <context>', 'context for the source'),
  flag('--to-context <context>', 'context for the destination'),
];
export type TreeOptions = OptionsOf<typeof treeFlags>;

// The REPL would resolve a value named <pattern> against its current folder.
export const patternFlags = [
  flag('--match <glob>', "only the keys or folders that match, e.g. db or '*.json' (with -r)"),
  flag(
    '--exclude <glob>',
    'never write or delete the keys or folders that match (with -r); repeatable',
    repeatable,
  ),
];

export const patternHelp = `--match and --exclude are relative to the tree, and must match a whole key or folder. * also
matches /. An --exclude without a folder, such as password, applies at any depth, and /password
only at the top. Quote patterns so that the shell does not expand them.`;

export function checkPatterns({ match, exclude = [] }: Patterns): void {
  for (const one of [match, ...exclude]) parsePrefixSelection(undefined, { match: one });
}

export function excessHint(words: Words): string | undefined {
  if (!hasFlag(words, '--match', '--exclude')) return undefined;
  return 'quote patterns so that the shell does not expand them, and repeat --exclude for each one';
}

/** Throws USAGE if a flag that requires -r is set. `own` holds additional command-specific flags, keyed by name. */
export function rejectTreeFlags(
  { fromContext, toContext, match, exclude }: Partial<TreeOptions> & Patterns,
  own: Readonly<Record<string, unknown>> = {},
): void {
  const contexts = { '--from-context': fromContext, '--to-context': toContext };
  const flags = { ...contexts, '--match': match, '--exclude': exclude, ...own };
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
  return resolveSide(run, checkText('the prefix', treePrefix(given)), context);
}

/** `prefix` may also be a single key. */
export function resolveSide<Options>(
  run: Run<Options>,
  prefix: string,
  context: string | undefined,
): Side<Options> {
  run.masker?.prefixes.push(prefix);
  if (context === undefined) return { run, prefix, name: quoted(prefix) };
  const contextRun = withOptions(run, { ...run.options, ...clearedConnectionFlags, context });
  return { run: contextRun, prefix, name: `${quoted(prefix)} in ${context}` };
}

export async function isSameCluster(first: Run, second: Run): Promise<boolean> {
  const a = await resolveConnection(first.environment, first.options);
  const b = await resolveConnection(second.environment, second.options);
  if (a.clusterId !== undefined && a.clusterId === b.clusterId) return true;
  if (a.endpoints.value.some((endpoint) => b.endpoints.value.includes(endpoint))) return true;
  if (a.clusterId === undefined || b.clusterId === undefined) return false;
  // Contexts with different IDs reach the same cluster if one of them predates a recovery.
  return (await fetchClusterId(first)) === (await fetchClusterId(second));
}

function fetchClusterId(run: Run): Promise<string | undefined> {
  return withClient(run, async (client, call) => {
    await client.getServers(call);
    return client.clusterId;
  });
}
