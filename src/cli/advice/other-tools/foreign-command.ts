import { MokvError } from '../../../shared/errors.ts';

/** The mokv equivalent of another tool's command. */
export interface Translation {
  readonly words: readonly string[];
  /** For a transaction, the commands that the REPL runs instead of `words`. */
  readonly operations?: readonly (readonly string[])[];
  /** Describes a difference or destructive effect. A command with a caveat is only suggested, never run. */
  readonly caveat?: string;
  /**
   * True if the command applies to all keys, so the translation is equivalent only when the REPL is in the root folder.
   */
  readonly isForAllKeys?: boolean;
}

/** A command from another tool, such as redis-cli or etcdctl. */
export interface ForeignCommand {
  /**
   * Expected operands, e.g. `<key> [value...]`. Omitted if mokv has a command with the same name or any operands are
   * accepted.
   */
  readonly usage?: string;
  /** Flags handled by `translate`; a trailing `=` means the flag takes a value. Other flags are passed through. */
  readonly flags?: readonly string[];
  /** Returns undefined if the command is already valid mokv syntax. Throws USAGE if mokv has no equivalent. */
  readonly translate: (
    operands: readonly string[],
    flags: ReadonlyMap<string, string>,
  ) => Translation | undefined;
}

/** Commands keyed by lowercase name, such as `kv get`. */
export type ForeignCommands = Readonly<Record<string, ForeignCommand>>;

/** Builds a command, inserting `--` if an operand could be parsed as a flag, a file or stdin. */
export function command(
  name: string,
  operands: readonly string[] = [],
  flags: readonly string[] = [],
): Translation {
  const isPlain = operands.every((word) => !/^[-@]/.test(word));
  const rest = isPlain ? [...operands, ...flags] : [...flags, '--', ...operands];
  return { words: [...name.split(' '), ...rest] };
}

/** Defines a command that has a different name in mokv but the same operands. */
export function renamed(name: string, usage = '', flags: readonly string[] = []): ForeignCommand {
  return { usage, translate: (operands) => command(name, operands, flags) };
}

/**
 * Defines a command whose mokv equivalent takes the same operands but behaves differently or is destructive, as
 * explained by `caveat`.
 */
export function withCaveat(
  name: string,
  usage: string,
  caveat: string,
  flags: readonly string[] = [],
): ForeignCommand {
  return { usage, translate: (operands) => ({ ...command(name, operands, flags), caveat }) };
}

/** Defines a command with only an approximate mokv equivalent. Its operands are ignored. */
export function similar(line: string, caveat: string): ForeignCommand {
  return { translate: () => ({ words: line.split(' '), caveat }) };
}

/** Defines commands that have no mokv equivalent. `names` is a comma-separated list. */
export function unsupported(names: string, reason: string, hint: string): ForeignCommands {
  const translate = (): never => {
    throw new MokvError('USAGE', reason, { hint });
  };
  return Object.fromEntries(names.split(', ').map((name) => [name, { translate }]));
}

export function deleteAllUnder(prefix: string): Translation {
  return prefix === ''
    ? {
        words: ['delete', '--all'],
        caveat: 'this deletes every key in the cluster',
        isForAllKeys: true,
      }
    : { words: ['delete', '--prefix', prefix], caveat: 'this deletes every key with the prefix' };
}

/** Returns `[flag, value]`, or an empty array if the value is undefined. */
export function flagWith(flag: string, value: string | undefined): readonly string[] {
  return value === undefined ? [] : [flag, value];
}
