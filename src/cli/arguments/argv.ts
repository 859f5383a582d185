import type { Environment } from '../environment.ts';

/** Flags with a value that may precede the command, as in `mokv -e host:port get key`. */
const leadingFlags = new Set([
  '-c',
  '--context',
  '-e',
  '--endpoints',
  '--addr',
  '--cacert',
  '--cert',
  '--key',
  '--token-file',
  '--server-name',
  '--timeout',
  '-o',
  '--output',
  '-w',
  '--write-out',
  '--color',
  '--consistency',
  '--max-lag',
]);

const switches = new Set(['-j', '--json', '-q', '--quiet', '-v', '--verbose', '--insecure']);

/** How many words a flag and its value have; undefined if only its command knows. */
export function flagLength(flag: string): 1 | 2 | undefined {
  if (switches.has(flag) || flag.includes('=')) return 1;
  return leadingFlags.has(flag) ? 2 : undefined;
}

/** The flags of mökv that take a value. It has no commands, and always runs a node. */
const nodeFlag =
  /^--(config-file|data-dir|node-name|bind-addr|(rpc|metrics)-port|start-join-addrs|log-level|(acl|server-tls|peer-tls)-\w+-file)$/;

export interface CommandLine {
  /** Undefined when there is none. */
  readonly name: string | undefined;
  /** The arguments after the name, followed by the flags that preceded it. */
  readonly rest: readonly string[];
}

/**
 * Finds the name of the command before its code is loaded. `help X` becomes `X --help`, `--version` becomes
 * `version`, and flags of a node without a command mean `serve`.
 */
export function splitCommandLine(argv: readonly string[]): CommandLine {
  const index = commandIndex(argv);
  if (startsNode(argv, index)) return { name: 'serve', rest: argv };
  // After the command, -c may be another flag of that command.
  const leading = argv.slice(0, index).map((word) => (word === '-c' ? '--context' : word));
  const [name, ...rest] = argv.slice(index);
  if (name === undefined && leading.includes('--version')) return { name: 'version', rest: [] };
  if (name === 'help' && rest[0] !== undefined) {
    return { name: rest[0], rest: withFlags(rest.slice(1), ['--help']) };
  }
  return { name, rest: withFlags(rest, leading) };
}

/** Adds flags to the end of a command, but before `--`. */
export function withFlags(words: readonly string[], flags: readonly string[]): readonly string[] {
  return words.toSpliced(endOfFlags(words), 0, ...flags);
}

/** The index of `--`, after which no word is a flag, or else the number of words. */
export function endOfFlags(words: readonly string[]): number {
  return words.includes('--') ? words.indexOf('--') : words.length;
}

/** Says what is wrong if a flag of mokv is used as in another tool, which commander would not notice. */
export function foreignUseOf(argv: readonly string[]): string | undefined {
  if (namesHost(argv)) return '-h asks for help, and -e names a server';
  const flags = argv.slice(0, endOfFlags(argv));
  const hasUrl = /(^|\0)(-e\0|--endpoints[\0=])https?:\/\/[^/]/.test(flags.join('\0'));
  return hasUrl ? 'an endpoint is host:port, and no URL' : undefined;
}

/** Whether `-h` is meant as in redis-cli, and does not ask for help. */
export function namesHost(argv: readonly string[]): boolean {
  const index = argv.indexOf('-h');
  if (index < 0 || index > endOfFlags(argv)) return false;
  const [host = '', next] = argv.slice(index + 1);
  return next === '-p' || /^(localhost|[\w-]+(\.[\w-]+){2,})$/.test(host);
}

/** `index` is that of the first word that is no flag. */
function startsNode(argv: readonly string[], index: number): boolean {
  if (index < argv.length) return nodeFlag.test(argv[index - 1] ?? '');
  const names = argv.map((word) => word.replace(/=.*/s, ''));
  return names.some((name) => name === '--bootstrap' || nodeFlag.test(name));
}

/** Returns the index of the command, or the length of `argv` if there is none. */
export function commandIndex(argv: readonly string[]): number {
  let index = 0;
  while (argv[index]?.startsWith('-')) index += leadingFlags.has(argv[index] ?? '') ? 2 : 1;
  return Math.min(index, argv.length);
}

/**
 * Finds out whether errors are printed as JSON. It works without commander, whose own errors are printed that way,
 * too.
 */
export function wantsJson(
  argv: readonly string[],
  environment: Pick<Environment, 'output'>,
): boolean {
  return formatsOf(argv, environment).some((format) => format === 'json' || format === 'ndjson');
}

/** The output formats that the flags name, or else that of the environment. */
export function formatsOf(
  argv: readonly string[],
  { output }: Pick<Environment, 'output'>,
): readonly (string | undefined)[] {
  const formats = argv.flatMap((argument, index) => {
    if (argument === '-j' || argument === '--json') return ['json'];
    if (valueFlags.has(argument)) return ['raw'];
    if (outputFlags.has(argument)) return [argv[index + 1] ?? ''];
    const { format } =
      /^(?:-[ow]|--output=|--write-out=)(?<format>.+)$/.exec(argument)?.groups ?? {};
    return format === undefined ? [] : [format];
  });
  return formats.length === 0 ? [output] : formats;
}

/** These flags rule out JSON, even if MOKV_OUTPUT asks for it. */
const valueFlags = new Set(['--raw', '--base64', '--hex']);

const outputFlags = new Set(['-o', '--output', '-w', '--write-out']);
