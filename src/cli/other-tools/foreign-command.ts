import { MokvError } from '../../shared/errors.ts';

/** The command of mokv for a command of another tool. */
export interface Translation {
  readonly words: readonly string[];
  /** The commands of a transaction, which a shell runs in place of `words`. */
  readonly operations?: readonly (readonly string[])[];
  /** What differs or what is destroyed. With it the command is only shown, and never run. */
  readonly caveat?: string;
  /** Whether the command is equivalent only at the root of the REPL. */
  readonly isForAllKeys?: boolean;
}

/** A command that people know from another tool. */
export interface ForeignCommand {
  /** Its operands, as in `<key> [value...]`. Absent if mokv has a command of this name, or takes any. */
  readonly usage?: string;
  /** The flags that `translate` handles; `=` ends those with a value. Any other flag is carried over. */
  readonly flags?: readonly string[];
  /** Returns undefined if the line is one of mokv already. Throws USAGE if mokv has nothing like it. */
  readonly translate: (
    operands: readonly string[],
    flags: ReadonlyMap<string, string>,
  ) => Translation | undefined;
}

/** The commands by their words in lower case, such as `kv get`. */
export type ForeignCommands = Readonly<Record<string, ForeignCommand>>;

/** Joins the words of a command so that no operand is taken for a flag, for a file or for stdin. */
export function command(
  name: string,
  operands: readonly string[] = [],
  flags: readonly string[] = [],
): Translation {
  const isPlain = operands.every((word) => !/^[-@]/.test(word));
  const rest = isPlain ? [...operands, ...flags] : [...flags, '--', ...operands];
  return { words: [...name.split(' '), ...rest] };
}

/** A command that has another name in mokv and takes the same operands. */
export function renamed(name: string, usage = '', flags: readonly string[] = []): ForeignCommand {
  return { usage, translate: (operands) => command(name, operands, flags) };
}

/** Like `renamed`, for a command that differs or destroys. */
export function withCaveat(
  name: string,
  usage: string,
  caveat: string,
  flags: readonly string[] = [],
): ForeignCommand {
  return { usage, translate: (operands) => ({ ...command(name, operands, flags), caveat }) };
}

/** A command for which mokv has only a similar one, whatever its operands are. */
export function similar(line: string, caveat: string): ForeignCommand {
  return { translate: () => ({ words: line.split(' '), caveat }) };
}

/** Commands that mokv has nothing for. `names` has a comma between them. */
export function missing(names: string, reason: string, hint: string): ForeignCommands {
  const translate = (): never => {
    throw new MokvError('USAGE', reason, { hint });
  };
  return Object.fromEntries(names.split(', ').map((name) => [name, { translate }]));
}

export function deleteAllUnder(prefix: string): Translation {
  return prefix === ''
    ? {
        words: ['delete', '--all'],
        caveat: 'this deletes every key of the cluster',
        isForAllKeys: true,
      }
    : { words: ['delete', '--prefix', prefix], caveat: 'this deletes every key with the prefix' };
}

/** The flag with its value, or nothing without a value. */
export function flagWith(flag: string, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [flag, value];
}

export const usersHint = "'mokv help acl' tells how users and their rights are made";
