import type { MokvError } from '../../shared/errors.ts';
import { shellWord } from '../../shared/shell-word.ts';
import { reworded } from '../errors.ts';
import { sortArguments } from './sort-arguments.ts';

/** Suggests quotes if `set` was given a value in several words. `rest` are the words after `set`. */
export function withQuotesHint(error: MokvError, rest: readonly string[]): MokvError {
  const [key = '', ...words] = sortArguments(rest, []).operands;
  if (!error.message.startsWith('too many arguments') || words.length < 2) return error;
  // The shell has already removed the double quotes of JSON, so only an example can be shown.
  const value = /^[[{]|^[\w-]+:/.test(words[0] ?? '') ? '{"a": 1}' : words.join(' ');
  return reworded(error, {
    hint: `put the value in quotes, as in: mokv set ${shellWord(key)} ${shellWord(value)}`,
  });
}
