import { endOfFlags, flagLength } from './argv.ts';

export interface SortedArguments {
  readonly operands: readonly string[];
  /** The flags that were asked for. The value is empty if there is none. */
  readonly flags: ReadonlyMap<string, string>;
  /** The other flags with their values, as they were typed. */
  readonly others: readonly string[];
}

/**
 * Sorts the arguments of a command that commander does not parse. In `names`, `=` ends the flags with a value. After
 * an unknown flag no word is an operand, because it may be the value of that flag.
 */
export function sortArguments(words: readonly string[], names: readonly string[]): SortedArguments {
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

/** A negative number is no flag, but -0 is one. */
function isFlag(word: string): boolean {
  return word === '-0' || /^-(?!\d+(\.\d+)?$)./.test(word);
}
