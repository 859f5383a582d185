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

/** Returns how many arguments a flag occupies, including its value, or undefined for a command-specific flag. */
export function flagLength(flag: string): 1 | 2 | undefined {
  if (switches.has(flag) || flag.includes('=')) return 1;
  return leadingFlags.has(flag) ? 2 : undefined;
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
  /** The arguments after the name, followed by the flags that preceded it. */
  readonly rest: readonly string[];
}

/**
 * Extracts the command name without loading the command. `help X` becomes `X --help`, `--version` becomes `version`,
 * and node flags without a command imply `serve`.
 */
export function splitCommandLine(argv: readonly string[]): CommandLine {
  const index = commandIndex(argv);
  if (startsNode(argv, index)) return { name: 'serve', rest: argv };
  // Expand -c before moving it after the command, which may define its own -c.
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

/** Returns the index of the `--` flag terminator, or the number of words if there is none. */
export function endOfFlags(words: readonly string[]): number {
  return words.includes('--') ? words.indexOf('--') : words.length;
}

/**
 * Returns an error message for `-h HOST` or `-e URL`. Both are other tools' syntax, which commander would silently
 * accept.
 */
export function findMisusedFlag(argv: readonly string[]): string | undefined {
  if (hasRedisHostFlag(argv)) return '-h shows help; use -e to specify a server';
  const flags = argv.slice(0, endOfFlags(argv));
  const hasUrl = /(^|\0)(-e\0|--endpoints[\0=])https?:\/\/[^/]/.test(flags.join('\0'));
  return hasUrl ? 'an endpoint must be host:port, not a URL' : undefined;
}

/** Whether `-h` specifies a host, as in redis-cli, instead of requesting help. */
export function hasRedisHostFlag(argv: readonly string[]): boolean {
  const index = argv.indexOf('-h');
  if (index < 0 || index > endOfFlags(argv)) return false;
  const [host = '', next] = argv.slice(index + 1);
  return next === '-p' || /^(localhost|[\w-]+(\.[\w-]+){2,})$/.test(host);
}

/** Whether the arguments are node flags without a command. `index` is the position of the first non-flag word. */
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
 * Whether errors should be printed as JSON. Scans `argv` directly so that it also works when commander fails to parse
 * the command line.
 */
export function wantsJson(
  argv: readonly string[],
  environment: Pick<Environment, 'output'>,
): boolean {
  return requestedFormats(argv, environment).some(
    (format) => format === 'json' || format === 'ndjson',
  );
}

/** Returns the output formats requested by flags, falling back to MOKV_OUTPUT. */
export function requestedFormats(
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

/** These flags disable JSON output, overriding MOKV_OUTPUT. */
const valueFlags = new Set(['--raw', '--base64', '--hex']);

const outputFlags = new Set(['-o', '--output', '-w', '--write-out']);
