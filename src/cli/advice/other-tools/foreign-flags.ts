import { defaultEndpoints } from '../../../client/contexts/resolve-connection.ts';
import { commandIndex } from '../../framework/arguments/command-name.ts';
import { endOfFlags } from '../../framework/arguments/split-words.ts';

/** A command line with other tools' flags extracted and translated. */
export interface TranslatedFlags {
  readonly words: readonly string[];
  /** The equivalent mokv flags. */
  readonly flags: readonly string[];
  /** Error message listing the foreign flags, or undefined if there were none. */
  readonly reason: string | undefined;
}

interface ForeignFlag {
  readonly hasValue: boolean;
  readonly translate: (value: string) => readonly string[];
  /** Why the flag is dropped instead of translated. */
  readonly dropReason?: string;
}

const hostFlags = ['-h', '--host', '--hostname'];
const portFlags = ['-p', '--port'];

const foreignFlags = new Map<string, ForeignFlag>([
  ...valueFlag([...hostFlags, ...portFlags, '--dial-timeout'], () => []),
  ...valueFlag(['-u', '--url', '-s', '--server', '--endpoint', '-http-addr'], (urls) => [
    '-e',
    extractAddresses(urls),
  ]),
  ...renamedFlag(['--ca', '--ca-file', '-ca-file', '--certificate-authority'], '--cacert'),
  ...renamedFlag(['--cert-file', '-client-cert', '--client-certificate'], '--cert'),
  ...renamedFlag(['--key-file', '-client-key', '--client-key'], '--key'),
  ...renamedFlag(['--sni', '-tls-server-name', '--tls-server-name'], '--server-name'),
  ...renamedFlag(['--command-timeout', '--request-timeout'], '--timeout'),
  ...renamedFlag(['--pattern'], '--match'),
  ...valueFlag(['-t'], (seconds) => ['--timeout', `${seconds}s`]),
  ...droppedFlag(
    ['-a', '--user', '--pass', '--password', '-token', '--token'],
    'authenticate with a certificate or MOKV_TOKEN',
  ),
  ...droppedFlag(['-n', '--namespace'], 'mokv has a single keyspace'),
  ['--tls', { hasValue: false, translate: () => [], dropReason: 'TLS is the default' }],
  ['-stale', { hasValue: false, translate: () => ['--consistency', 'stale'] }],
  [
    '--insecure-skip-tls-verify',
    {
      hasValue: false,
      translate: () => [],
      dropReason: 'server certificates are always verified against --cacert',
    },
  ],
]);

/**
 * Translates other tools' flags to mokv flags. `own` maps the mokv command's own flags to whether they take a value.
 * They and their values are left unchanged.
 */
export function translateFlags(
  argv: readonly string[],
  own: ReadonlyMap<string, boolean>,
): TranslatedFlags {
  const rest = [...argv];
  const words: string[] = [];
  const given = new Map<string, readonly [flag: ForeignFlag, value: string]>();
  while (rest.length > 0 && rest[0] !== '--') {
    const word = rest.shift() ?? '';
    const [name = '', value] = word.split(/=(.*)/s);
    const isOwn = own.has(name) || isAmbiguous([word, ...rest], words);
    const flag = isOwn ? undefined : foreignFlags.get(name);
    const text = value ?? (flag?.hasValue ? rest.shift() : '');
    if (flag === undefined || text === undefined)
      words.push(word, ...rest.splice(0, Number(own.get(word) ?? 0)));
    else given.set(name, [flag, text]);
  }
  const givenFor = (names: readonly string[]) =>
    names.map((name) => given.get(name)?.[1]).find(Boolean);
  const flags = [...given.values()].flatMap(([{ translate }, value]) => translate(value));
  const dropReasons = new Set([...given.values()].flatMap(([{ dropReason }]) => dropReason ?? []));
  const names = [...given.keys()].join(', ');
  return {
    words: [...words, ...rest],
    flags: [...endpointFlag(givenFor(hostFlags), givenFor(portFlags)), ...flags],
    reason: given.size === 0 ? undefined : [`unknown option ${names}`, ...dropReasons].join('; '),
  };
}

/**
 * Whether a flag is too ambiguous to translate as a redis-cli connection flag. This applies to single-letter flags
 * after the command name, where `-n 5` could mean a limit and `-p a/` a prefix.
 */
function isAmbiguous(
  [flag = '', value = '']: readonly string[],
  before: readonly string[],
): boolean {
  const isAddress = flag === '-h' || (flag === '-p' && /^\d+$/.test(value));
  return /^-\w$/.test(flag) && !isAddress && commandIndex(before) < before.length;
}

/** Translates the values of flags that mokv shares with other tools. */
export function translateValues(argv: readonly string[]): readonly string[] {
  const end = endOfFlags(argv);
  const words = argv
    .slice(0, end)
    .flatMap((word) => /^(--endpoints|--consistency)=(.*)/s.exec(word)?.slice(1) ?? word);
  const translated = words.map((word, index) => {
    if (words[index - 1] === '--consistency') return consistencies.get(word) ?? word;
    return ['-e', '--endpoints'].includes(words[index - 1] ?? '') ? extractAddresses(word) : word;
  });
  return translated.join() === words.join() ? argv : [...translated, ...argv.slice(end)];
}

const consistencies = new Map([
  ['l', 'linearizable'],
  ['s', 'stale'],
]);

/** Strips the scheme, credentials and path from each URL in a comma-separated list. */
function extractAddresses(urls: string): string {
  return urls.replaceAll(/(?<=^|,)\w+:\/\/(?:[^,]*@)?([^,/]+)[^,]*/g, '$1');
}

function endpointFlag(host: string | undefined, port: string | undefined): readonly string[] {
  if (host === undefined && port === undefined) return [];
  const [defaultHost = '', defaultPort] = defaultEndpoints.split(':');
  const name = host ?? defaultHost;
  if (port === undefined && /^([^:]+|\[.*\]):\d+$/.test(name)) return ['-e', name];
  return ['-e', `${/^[^[].*:|^:/.test(name) ? `[${name}]` : name}:${port ?? defaultPort}`];
}

function valueFlag(
  names: readonly string[],
  translate: ForeignFlag['translate'],
): [string, ForeignFlag][] {
  return names.map((name) => [name, { hasValue: true, translate }]);
}

function renamedFlag(names: readonly string[], flag: string): [string, ForeignFlag][] {
  return valueFlag(names, (value) => [flag, value]);
}

function droppedFlag(names: readonly string[], dropReason: string): [string, ForeignFlag][] {
  return names.map((name) => [name, { hasValue: true, translate: () => [], dropReason }]);
}
