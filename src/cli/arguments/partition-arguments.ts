import { endOfFlags, flagLength } from './argv.ts';

export interface ClassifiedArguments {
  readonly operands: readonly string[];
  /** The recognized flags. A flag without a value maps to an empty string. */
  readonly flags: ReadonlyMap<string, string>;
  /** The other flags with their values, as they were typed. */
  readonly others: readonly string[];
}

/**
 * Splits arguments into flags and operands without commander. In `names`, a trailing `=` marks a flag that takes a
 * value. Words after an unknown flag are not treated as operands, because they may be its value.
 */
export function partitionArguments(
  words: readonly string[],
  names: readonly string[],
): ClassifiedArguments {
  const end = endOfFlags(words);
  const rest = words.slice(0, end);
  const operands: string[] = [];
  const others: string[] = [];
  const flags = new Map<string, string>();
  let plainWords = operands;
  while (rest.length > 0) {
    const word = rest.shift() ?? '';
    const [name = '', value] = word.split(/=(.*)/s);
    if (names.includes(`${name}=`)) flags.set(name, value ?? takeValue(rest));
    else if (names.includes(word)) flags.set(word, '');
    else if (!isFlag(word)) plainWords.push(word);
    else {
      const length = flagLength(word);
      others.push(word, ...rest.splice(0, (length ?? 1) - 1));
      if (length === undefined) plainWords = others;
    }
  }
  return { operands: [...operands, ...words.slice(end + 1)], flags, others };
}

function takeValue(rest: string[]): string {
  return isFlag(rest[0] ?? '') ? '' : (rest.shift() ?? '');
}

/** Whether a word is a flag. Negative numbers are not flags, except for -0, which is short for --null. */
function isFlag(word: string): boolean {
  return word === '-0' || /^-(?!\d+(\.\d+)?$)./.test(word);
}
