import { Command, type Option } from 'commander';

export interface GivenFlag {
  readonly option: Option;
  /** The value as typed, which may be invalid. Undefined if the flag has none. */
  readonly value: string | undefined;
}

/** The role of each word of a command line. */
export interface Words {
  readonly flags: readonly GivenFlag[];
  /** The positional arguments, including the literals. */
  readonly operands: readonly string[];
  /** The words after `--`, or undefined if there is no `--`. */
  readonly literals: readonly string[] | undefined;
  /** The undeclared flags, including `-h`, and the words after them, which may be their values. */
  readonly unknown: readonly string[];
}

/** A flag that no command declares, and that a process cannot receive. */
const marker = '--\0';

/** Has commander assign each word its role. This validates nothing, so it also works for an invalid command line. */
export function splitWords(options: readonly Option[], words: readonly string[]): Words {
  const flags: GivenFlag[] = [];
  // `addOption` would also register the option's validation.
  const parser = Object.assign(new Command(), { options });
  for (const option of options) {
    parser.on(`option:${option.name()}`, (value?: string | null) =>
      flags.push({ option, value: value === marker ? '' : (value ?? undefined) }),
    );
  }
  // After an unknown flag, commander returns all other words in order, including `--`. The last marker stands in for a
  // missing value.
  const rest = parser.parseOptions([marker, ...words, marker]).unknown.slice(1);
  if (rest.at(-1) === marker) rest.pop();
  const end = endOfFlags(rest);
  const literals = end < rest.length ? rest.slice(end + 1) : undefined;
  const { operands, unknown } = parser.parseOptions(rest.slice(0, end));
  return { flags, operands: operands.concat(literals ?? []), literals, unknown };
}

/** Returns the index of the first `--`, or the number of words if there is none. */
export function endOfFlags(words: readonly string[]): number {
  return words.includes('--') ? words.indexOf('--') : words.length;
}

/** Whether a word looks like a flag. Negative numbers do not, except for -0, which is short for --null. */
export function isFlag(word: string): boolean {
  return word === '-0' || /^-(?!\d+(\.\d+)?$)./.test(word);
}

/** Returns the values of the flags with these long names, such as `--prefix`. */
export function valuesOf({ flags }: Pick<Words, 'flags'>, ...names: readonly string[]): string[] {
  return flags.flatMap(({ option, value = '' }) =>
    names.includes(option.long ?? '') ? value : [],
  );
}

export function hasFlag(words: Pick<Words, 'flags'>, ...names: readonly string[]): boolean {
  return valuesOf(words, ...names).length > 0;
}

/** Whether `-h` or `--help` is the only flag. */
export function isHelpRequest({ flags, unknown }: Pick<Words, 'flags' | 'unknown'>): boolean {
  const given = unknown.filter(isFlag);
  return (
    flags.length === 0 && given.length > 0 && given.every((word) => /^(-h|--help)$/.test(word))
  );
}
