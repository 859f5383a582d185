import type { KeyRange, ReadOptions } from '../../client/kv-api.ts';
import type { KvClient } from '../../client/kv-client.ts';
import { MokvError } from '../../shared/errors.ts';
import {
  compilePattern,
  hasPatternCharacters,
  hasShellNegation,
  literalPrefix,
} from '../../shared/keys/key-pattern.ts';
import { count } from '../../shared/text/quantity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { shellWord } from '../../shared/text/shell-word.ts';
import { argument, flag, type OptionsOf } from '../arguments/flags.ts';
import { checkKey, rangeText, underPrefix } from '../arguments/key-argument.ts';
import type { CommandContext } from '../command-context.ts';
import { type Place, pathHere } from './key-to-paste.ts';
import { hasKey } from './read-keys.ts';

/** The keys that are in the range and match. `matching` holds options of the client. */
export interface Selection {
  readonly range: KeyRange;
  readonly matching: { readonly match?: string; readonly ignoreCase?: boolean };
}

/** The argument of the commands that take their selection with `selectionOf`. */
export const prefixArgument = argument('[prefix]', 'only keys that start with this');

export const matchFlags = [
  flag('--match <pattern>', 'the keys that match as a whole: * ? [a-c], and \\* for a *'),
  flag('-i, --ignore-case', '--match takes letters in either case'),
];

export function selectionFlags(prefixMeaning: string) {
  return [flag('--prefix [prefix]', prefixMeaning), ...matchFlags];
}

/** `prefix` is true for the flag without a value, which makes the argument the prefix, as in etcdctl. */
export type SelectionOptions = OptionsOf<ReturnType<typeof selectionFlags>>;

/** The selection of a command whose argument is a prefix. */
export function selectionOf(
  argument: string | undefined,
  options: Partial<SelectionOptions>,
): Selection {
  const { prefix, match, ignoreCase = false } = options;
  if (prefix === true && argument === undefined) {
    throw new MokvError('USAGE', '--prefix needs a prefix', { hint: 'as in --prefix cfg/' });
  }
  if (typeof prefix === 'string' && argument !== undefined) {
    throw new MokvError('USAGE', 'the prefix is given twice', { hint: 'leave out --prefix' });
  }
  if (match === undefined && ignoreCase)
    throw new MokvError('USAGE', '--ignore-case needs --match');
  if (match === '') throw new MokvError('USAGE', 'the pattern is empty', { hint: '* matches all' });
  if (match !== undefined && hasShellNegation(match)) {
    throw new MokvError('USAGE', '[! does not mean "any other" in a pattern', {
      hint: 'write [^ for that, and [\\! for the character !',
    });
  }
  return {
    range: underPrefix(typeof prefix === 'string' ? prefix : (argument ?? '')),
    matching: match === undefined ? {} : { match, ignoreCase },
  };
}

/** The selection of a command whose arguments are keys. Undefined if they are all that it was given. */
export function selectionInsteadOf(
  keys: readonly string[],
  options: SelectionOptions,
): Selection | undefined {
  const { prefix, match, ignoreCase } = options;
  if (prefix === undefined && match === undefined && !ignoreCase) {
    for (const key of keys) checkKey(key);
    if (keys.length > 0) return undefined;
    throw new MokvError('USAGE', 'missing argument: KEY', {
      hint: 'name a key, or use --prefix or --match',
    });
  }
  const selection = selectionOf(prefix === true ? keys[0] : undefined, options);
  if (keys.length <= (prefix === true ? 1 : 0)) return selection;
  throw new MokvError(
    'USAGE',
    `${prefix === undefined ? '--match' : '--prefix'} goes without keys`,
  );
}

/** Tests keys where no server does it. */
export function keyTest({ range: { prefix = '' }, matching }: Selection): (key: string) => boolean {
  const matches = compilePattern(matching.match ?? '*', matching);
  return (key) => key.startsWith(prefix) && matches(key);
}

/** The narrowest range of a watch that has all selected keys. */
export function watchedRange({ range, matching }: Selection): KeyRange {
  const literal = literalPrefix(matching.match ?? '*', matching);
  return literal.startsWith(range.prefix ?? '') ? underPrefix(literal) : range;
}

/** Describes a selection, as in `under "cfg/" matching "*.json"`. */
export function selectionText({ range, matching: { match } }: Selection): string {
  if (match === undefined) return rangeText(range);
  const where = range.prefix === undefined ? '' : `${rangeText(range)} `;
  return `${where}matching ${quoted(match)}`;
}

/** The hint for a key or a prefix that was not found, if it looks like a pattern. */
export function patternHint(place: Place, command: string, text: string): string | undefined {
  const path = pathHere(place, text);
  if (!hasPatternCharacters(path)) return undefined;
  return `for a pattern: mokv ${command} --match ${shellWord(path)}`;
}

/** NOT_FOUND for keys that were named. `ofFolder` is the result of `folderHint`. */
export function keysNotFound(
  place: Place,
  command: string,
  keys: readonly string[],
  ofFolder?: string,
): MokvError {
  const names = `${keys.length === 1 ? 'key' : 'keys'} ${samplesText(keys)}`;
  const hint = ofFolder ?? keys.map((key) => patternHint(place, command, key)).find(Boolean);
  return new MokvError('NOT_FOUND', `${names} not found`, { hint });
}

/** NOT_FOUND for a selection without keys. */
export function noneSelected(place: Place, command: string, selection: Selection): MokvError {
  const { match } = selection.matching;
  const hint =
    match === undefined
      ? patternHint(place, command, selection.range.prefix ?? '')
      : partHint(place, match);
  return new MokvError('NOT_FOUND', `there is no key ${selectionText(selection)}`, { hint });
}

function partHint(place: Place, match: string): string | undefined {
  if (hasPatternCharacters(match)) return undefined;
  const folder = place.folder?.prefix ?? '';
  const pattern = match.startsWith(folder) ? `*${match.slice(folder.length)}*` : `~/*${match}*`;
  return `a pattern is for the whole key; for a part of it: --match ${shellWord(pattern)}`;
}

/** Whether a person types the command and reads its messages. A script relies on the exit code. */
export function isAttended({ stdin, stderr }: CommandContext): boolean {
  return stdin.isTTY === true && stderr.isTTY === true;
}

/** How many keys a message names. */
export const samplesMax = 3;

/** Names the first of `total` keys. */
export function samplesText(keys: readonly string[], total: number = keys.length): string {
  const shown = keys.slice(0, samplesMax).map(quoted);
  return (total > shown.length ? [...shown, '…'] : shown).join(', ');
}

/** Counts keys for a message, and keeps the first ones to name them. */
export class KeyTally {
  count = 0;
  readonly #samples: string[] = [];

  add(key: string): void {
    this.count += 1;
    if (this.#samples.length < samplesMax) this.#samples.push(key);
  }

  /** Returns a note such as `2 keys ("a", "b") left out`; undefined if there is none. */
  note(what: string): string | undefined {
    if (this.count === 0) return undefined;
    return `${keysText(this.#samples, this.count)} ${what}`;
  }
}

/** For example `5 keys ("a", "b", "c", …)`. */
export function keysText(keys: readonly string[], total: number = keys.length): string {
  return `${count(total, 'key')} (${samplesText(keys, total)})`;
}

/**
 * Whether an argument with a `*` selects nothing as it stands (`literal`), and something as a pattern. Only then does "there
 * is no such key" mislead. False if the cluster does not tell, for example to a user who may only write.
 */
export async function isMeantAsPattern(
  client: KvClient,
  text: string,
  literal: KeyRange,
  read: ReadOptions,
): Promise<boolean> {
  if (!text.includes('*')) return false;
  try {
    if (await hasKey(client, literal, read)) return false;
    return await hasKey(client, {}, { ...read, match: text });
  } catch (error) {
    if (error instanceof MokvError && error.code !== 'CANCELLED') return false;
    throw error;
  }
}

/** Throws USAGE if the argument of the command is meant as a pattern. The value of --prefix never is. */
export async function refusePattern(
  place: Place,
  client: KvClient,
  read: ReadOptions,
  { command, argument = '' }: { readonly command: string; readonly argument: string | undefined },
): Promise<void> {
  if (await isMeantAsPattern(client, argument, { prefix: argument }, read)) {
    throw patternAsPrefix(place, command, argument);
  }
}

export function patternAsPrefix(place: Place, command: string, text: string): MokvError {
  return new MokvError('USAGE', `${quoted(text)} is taken as a prefix, and no key starts with it`, {
    hint: `${patternHint(place, command, text)}; as it stands: --prefix ${shellWord(pathHere(place, text))}`,
  });
}
