import { Command, type Option } from 'commander';
import { outputFormats } from '../output/output.ts';
import { addOutputOptions, readableFilesFlag, strictFlag } from '../output/output-options.ts';
import { addConnectionFlags } from './connection-options.ts';
import { consistencyFlags } from './consistency-option.ts';
import { endOfFlags, splitWords } from './split-words.ts';

let shared: readonly Option[] | undefined;

/** The flags that many commands share. They may precede the command, as in `mokv -e host:port get key`. */
export function sharedFlags(): readonly Option[] {
  shared ??= [
    ...addConnectionFlags(addOutputOptions(new Command(), outputFormats), {}).options,
    ...consistencyFlags,
    strictFlag(),
    readableFilesFlag(),
  ];
  return shared;
}

/** Returns how many arguments a flag occupies, including its value, or undefined for a command-specific flag. */
export function flagLength(word: string): 1 | 2 | undefined {
  if (word.includes('=')) return 1;
  const option = sharedFlags().find(({ short, long }) => word === short || word === long);
  return option && (option.required ? 2 : 1);
}

/**
 * Matches the Go mökv flags that take a value. Go mökv has no subcommands and always runs a node, so these flags imply
 * `serve`.
 */
const nodeFlag =
  /^--(config-file|data-dir|node-name|bind-addr|(rpc|metrics)-port|start-join-addrs|log-level|(acl|server-tls|peer-tls)-\w+-file)$/;

export interface CommandLine {
  /** The command name, or undefined if no command was given. */
  readonly name: string | undefined;
  /** The arguments after the name. */
  readonly rest: readonly string[];
  /** Flags to add to the arguments, such as those that preceded the name. */
  readonly leading?: readonly string[];
}

/**
 * Extracts the command name without loading the command. `help X` becomes `X --help`, `--version` becomes `version`,
 * and node flags without a command imply `serve`.
 */
export function splitCommandLine(argv: readonly string[]): CommandLine {
  const flags = leadingFlags(argv);
  const names = flags.map(([flag]) => flag);
  const [name, ...rest] = argv.slice(flags.flat().length);
  if (startsNode(names, name)) return { name: 'serve', rest: argv };
  if (name === undefined && names.includes('--version')) return { name: 'version', rest: [] };
  const [subject, ...more] = name === 'help' ? rest.slice(commandIndex(rest)) : [];
  if (subject !== undefined) return { name: subject, rest: more, leading: ['--help'] };
  // Expand -c before moving it after the command, which may define its own -c.
  const leading = flags.flatMap(([flag, ...value]) => [
    flag === '-c' ? '--context' : flag,
    ...value,
  ]);
  return { name, rest, leading };
}

/** Returns the index of the command, or the length of `argv` if there is none. */
export function commandIndex(argv: readonly string[]): number {
  return leadingFlags(argv).flat().length;
}

/** Returns the flags before the command, each with its value if that is a separate word. */
function leadingFlags([flag, ...rest]: readonly string[]): (readonly [string, ...string[]])[] {
  if (!flag?.startsWith('-')) return [];
  const value = rest.splice(0, (flagLength(flag) ?? 1) - 1);
  return [[flag, ...value], ...leadingFlags(rest)];
}

/** Whether the flags are node flags without a command. `next` is the word after them, which may be a flag's value. */
function startsNode(flags: readonly string[], next: string | undefined): boolean {
  if (next !== undefined) return nodeFlag.test(flags.at(-1) ?? '');
  const names = flags.map((word) => word.replace(/=.*/s, ''));
  return names.some((name) => name === '--bootstrap' || nodeFlag.test(name));
}

/** Adds flags to the end of a command, but before `--`, unless that is the value of one of `options`. */
export function withFlags(
  words: readonly string[],
  flags: readonly string[] = [],
  options: readonly Option[] = [],
): readonly string[] {
  if (flags[0] === undefined) return words;
  const { literals, flags: given } = splitWords(options, words);
  if (literals) return words.toSpliced(-literals.length - 1, 0, ...flags);
  // A last flag that lacks its value would consume the -e of `-e HOST`, and turn HOST into an argument.
  const { option, value } = given.at(-1) ?? {};
  const lacksValue = value === '' && [option?.short, option?.long].includes(words.at(-1));
  return words.toSpliced(lacksValue && flagLength(flags[0]) === 2 ? -1 : words.length, 0, ...flags);
}

/** Whether `-h` specifies a host, as in redis-cli, instead of requesting help. */
export function hasRedisHostFlag(words: readonly string[]): boolean {
  const index = words.indexOf('-h');
  if (index < 0 || index > endOfFlags(words)) return false;
  const [host = '', next] = words.slice(index + 1);
  return next === '-p' || /^(localhost|[\w-]+(\.[\w-]+){2,})$/.test(host);
}
