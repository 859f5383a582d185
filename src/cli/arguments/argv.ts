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
  '--server-name',
  '--timeout',
  '-o',
  '--output',
  '-w',
  '--write-out',
  '--color',
]);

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
    return { name: rest[0], rest: [...rest.slice(1), '--help'] };
  }
  const literals = rest.indexOf('--');
  const end = literals < 0 ? rest.length : literals;
  return { name, rest: [...rest.slice(0, end), ...leading, ...rest.slice(end)] };
}

/** `index` is that of the first word that is no flag. */
function startsNode(argv: readonly string[], index: number): boolean {
  if (index < argv.length) return nodeFlag.test(argv[index - 1] ?? '');
  const names = argv.map((word) => word.replace(/=.*/s, ''));
  return names.some((name) => name === '--bootstrap' || nodeFlag.test(name));
}

/** Returns the index of the command, or the length of `argv` if there is none. */
function commandIndex(argv: readonly string[]): number {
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
  { output }: Pick<Environment, 'output'>,
): boolean {
  const formats = argv.flatMap((argument, index) => {
    if (argument === '-j' || argument === '--json') return ['json'];
    if (valueFlags.has(argument)) return ['raw'];
    if (outputFlags.has(argument)) return [argv[index + 1] ?? ''];
    const { format } =
      /^(?:-[ow]|--output=|--write-out=)(?<format>.+)$/.exec(argument)?.groups ?? {};
    return format === undefined ? [] : [format];
  });
  return [...formats, ...(formats.length === 0 ? [output] : [])].some(
    (format) => format === 'json' || format === 'ndjson',
  );
}

/** These flags rule out JSON, even if MOKV_OUTPUT asks for it. */
const valueFlags = new Set(['--raw', '--base64', '--hex']);

const outputFlags = new Set(['-o', '--output', '-w', '--write-out']);
