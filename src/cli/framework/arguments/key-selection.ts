import { describeKeyRange, underPrefix } from '../../../client/keys/key-range.ts';
import { hasKey } from '../../../client/keys/read-keys.ts';
import type { KeyRange, ReadOptions } from '../../../client/kv-api.ts';
import type { KvClient } from '../../../client/kv-client.ts';
import { MokvError } from '../../../shared/errors.ts';
import { orFailure } from '../../../shared/failures.ts';
import { checkKey } from '../../../shared/keys/check-key.ts';
import {
  compilePattern,
  hasPatternCharacters,
  hasShellNegation,
  literalPrefix,
} from '../../../shared/keys/key-pattern.ts';
import { formatKeySamples } from '../../../shared/keys/key-samples.ts';
import { refusal } from '../../../shared/safety-checks.ts';
import { advice, type Hint, sh } from '../../../shared/text/hint.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { type FolderContext, relativeKeyPath } from '../output/key-to-paste.ts';
import { argument, flag, type OptionsOf } from './flags.ts';

/** A key range with an optional pattern filter. `matching` is passed to the client as options. */
export interface Selection {
  readonly range: KeyRange;
  readonly matching: { readonly match?: string; readonly ignoreCase?: boolean };
}

/** The positional argument for commands that use `parsePrefixSelection`. */
export const prefixArgument = argument('[prefix]', 'only include keys with this prefix');

export const matchFlag = flag(
  '--match <pattern>',
  'glob pattern for the entire key: * ? [a-c], or \\* for a literal *',
);

export const matchFlags = [matchFlag, flag('-i, --ignore-case', 'make --match case-insensitive')];

export function selectionFlags(prefixDescription: string) {
  return [flag('--prefix [prefix]', prefixDescription), ...matchFlags];
}

/** A bare --prefix sets `prefix` to true, which treats the argument as the prefix, as in etcdctl. */
export type SelectionOptions = OptionsOf<ReturnType<typeof selectionFlags>>;

/** Parses the selection for a command whose argument is a prefix. */
export function parsePrefixSelection(
  argument: string | undefined,
  options: Partial<SelectionOptions>,
): Selection {
  const { prefix, match, ignoreCase = false } = options;
  if (prefix === true && argument === undefined) {
    throw new MokvError('USAGE', '--prefix requires a value', { hint: 'example: --prefix cfg/' });
  }
  if (typeof prefix === 'string' && argument !== undefined) {
    throw new MokvError('USAGE', 'cannot use both a prefix argument and --prefix', {
      hint: 'omit --prefix',
    });
  }
  if (match === undefined && ignoreCase)
    throw new MokvError('USAGE', '--ignore-case requires --match');
  if (match === '')
    throw new MokvError('USAGE', 'the pattern is empty', { hint: 'use * to match all keys' });
  if (match !== undefined && hasShellNegation(match)) {
    throw new MokvError('USAGE', 'patterns do not support negation with [!', {
      hint: 'use [^ to negate a character class, or [\\! for a literal !',
    });
  }
  return {
    range: underPrefix(typeof prefix === 'string' ? prefix : (argument ?? '')),
    matching: match === undefined ? {} : { match, ignoreCase },
  };
}

/** Parses the selection for a command whose arguments are keys. Returns undefined if no selection flags are set. */
export function parseKeySelection(
  keys: readonly string[],
  options: SelectionOptions,
): Selection | undefined {
  const { prefix, match, ignoreCase } = options;
  if (prefix === undefined && match === undefined && !ignoreCase) {
    for (const key of keys) checkKey(key);
    if (keys.length > 0) return undefined;
    throw new MokvError('USAGE', 'missing argument: KEY', {
      hint: 'specify a key, or use --prefix or --match',
    });
  }
  const selection = parsePrefixSelection(prefix === true ? keys[0] : undefined, options);
  if (keys.length <= (prefix === true ? 1 : 0)) return selection;
  const given = prefix === undefined ? '--match' : '--prefix';
  throw new MokvError('USAGE', `${given} cannot be combined with key arguments`);
}

/** For a command that changes keys: an unset variable in `--prefix "$P"` or `--match "$P*"` must not select them all. */
export function requireAllFlag(
  { all }: { readonly all?: boolean | undefined },
  { range: { prefix }, matching: { match = '*' } }: Selection,
): void {
  if (all || prefix || !/^\**(\?\*|\*\??)\**$/.test(match)) return;
  throw new MokvError('USAGE', 'the prefix or pattern matches every key', {
    hint: 'check for an unset variable; to select every key, use --all',
  });
}

/** Returns a predicate that applies the selection on the client side. */
export function createKeyFilter({
  range: { prefix = '' },
  matching,
}: Selection): (key: string) => boolean {
  const matches = compilePattern(matching.match ?? '*', matching);
  return (key) => key.startsWith(prefix) && matches(key);
}

/** Returns the narrowest watch range that covers all selected keys. */
export function watchedRange({ range, matching }: Selection): KeyRange {
  const literal = literalPrefix(matching.match ?? '*', matching);
  return literal.startsWith(range.prefix ?? '') ? underPrefix(literal) : range;
}

/** Describes a selection, as in `under "cfg/" matching "*.json"`. */
export function describeSelection({ range, matching: { match } }: Selection): string {
  if (match === undefined) return describeKeyRange(range);
  const where = range.prefix === undefined ? '' : `${describeKeyRange(range)} `;
  return `${where}matching ${quoted(match)}`;
}

/** Suggests --match if a missing key or prefix looks like a pattern. */
export function patternHint(place: FolderContext, command: string, text: string): Hint | undefined {
  const path = relativeKeyPath(place, text);
  if (!hasPatternCharacters(path)) return undefined;
  return advice`to match a pattern: ${sh`mokv ${command.split(' ')} --match=${path}`}`;
}

/** Creates the NOT_FOUND error for explicitly named keys. `folderSuggestion` is the result of `folderHint`. */
export function keysNotFound(
  place: FolderContext,
  command: string,
  keys: readonly string[],
  folderSuggestion?: Hint,
): MokvError {
  const names = `${keys.length === 1 ? 'key' : 'keys'} ${formatKeySamples(keys)}`;
  const hint =
    folderSuggestion ?? keys.map((key) => patternHint(place, command, key)).find(Boolean);
  return new MokvError('NOT_FOUND', `${names} not found`, { hint });
}

/** Creates the NOT_FOUND error for a selection that matches no keys. */
export function emptySelectionError(
  place: FolderContext,
  command: string,
  selection: Selection,
): MokvError {
  const { match } = selection.matching;
  const hint =
    match === undefined
      ? patternHint(place, command, selection.range.prefix ?? '')
      : substringHint(place, match);
  return new MokvError('NOT_FOUND', `no keys found ${describeSelection(selection)}`, { hint });
}

function substringHint(place: FolderContext, match: string): string | undefined {
  if (hasPatternCharacters(match)) return undefined;
  const folder = place.folder?.prefix ?? '';
  const pattern = match.startsWith(folder) ? `*${match.slice(folder.length)}*` : `~/*${match}*`;
  return `patterns match the entire key; to match a substring, use ${sh`--match=${pattern}`}`;
}

/**
 * Throws USAGE if the positional argument matches no keys literally but does match as a pattern, in which case "not
 * found" would be misleading. A --prefix value is always literal. Passes if a lookup fails, e.g. for a write-only user.
 */
export async function rejectPattern(
  place: FolderContext,
  client: KvClient,
  read: ReadOptions,
  { command, argument = '' }: { readonly command: string; readonly argument: string | undefined },
): Promise<void> {
  if (!argument.includes('*')) return;
  if ((await orFailure(hasKey(client, { prefix: argument }, read))) !== false) return;
  if ((await orFailure(hasKey(client, {}, { ...read, match: argument }))) === true)
    throw patternAsPrefixError(place, command, argument);
}

export function patternAsPrefixError(
  place: FolderContext,
  command: string,
  text: string,
): MokvError {
  return refusal({
    check: 'literal-wildcard',
    message: `no keys start with the literal prefix ${quoted(text)}`,
    hint: advice`${patternHint(place, command, text)}; for a literal prefix: ${sh`--prefix=${relativeKeyPath(place, text)}`}`,
  });
}
