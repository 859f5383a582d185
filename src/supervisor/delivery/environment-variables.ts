import { isUtf8 } from 'node:buffer';
import { childEnvironment } from '../../shared/child-environment.ts';
import { MokvError } from '../../shared/errors.ts';
import { wrapError } from '../../shared/failures.ts';
import { compilePattern } from '../../shared/keys/key-pattern.ts';
import {
  byVariableName,
  describeRenamed,
  variableName,
  verbatimName,
} from '../../shared/keys/variable-names.ts';
import { type Entry, entriesFrom, invalidKeyError, valuesOf } from '../keys/key-entries.ts';

/**
 * Environment size limits. Above them, the OS might fail to start the new process after the old one has already been
 * stopped.
 */
const limits = {
  /** Linux's size limit for one NAME=VALUE string, including the terminating NUL. */
  variableBytesMax: 128 * 1024,
  /**
   * Maximum total size of the variables. This is half of the macOS limit for arguments and environment combined, and a
   * quarter of the Linux limit.
   */
  totalBytesMax: 512 * 1024,
  pointerBytes: 8,
} as const;

/** Variables that control which code a loader, shell or runtime runs, or which certificates it trusts. */
const protectedNames = new RegExp(
  `^(${[
    'LD_.*|DYLD_.*|GCONV_PATH|GLIBC_TUNABLES|LOCPATH|NLSPATH|HOSTALIASES|RES_OPTIONS',
    'PATH|HOME|XDG_CONFIG_(HOME|DIRS)|SHELL|IFS|ENV|CDPATH|FPATH|ZDOTDIR|PS[0-4]|PROMPT_COMMAND',
    'BASH_.*|BASHOPTS|SHELLOPTS|EDITOR|VISUAL|PAGER|LESSOPEN|LESSCLOSE|(SSH|SUDO)_ASKPASS',
    'NODE_(OPTIONS|PATH|EXTRA_CA_CERTS|TLS_REJECT_UNAUTHORIZED)|BUN_OPTIONS',
    'PYTHON(PATH|HOME|STARTUP|INSPECT|WARNINGS|USERBASE|BREAKPOINT)|PERL5?(OPT|LIB|DB)',
    'RUBY(OPT|LIB)|GEM_(HOME|PATH)|BUNDLE_GEMFILE|PHPRC|PHP_INI_SCAN_DIR|LUA_(INIT|C?PATH).*',
    'CLASSPATH|JAVA_(HOME|OPTS|TOOL_OPTIONS)|(JDK)?_JAVA_OPTIONS|ERL_([AZ]?FLAGS|LIBS)',
    'DOTNET_STARTUP_HOOKS|COR(ECLR)?_PROFILER.*',
    'GIT_(SSH|SSH_COMMAND|ASKPASS|EXEC_PATH|EXTERNAL_DIFF|PROXY_COMMAND|EDITOR|PAGER|CONFIG.*)',
    'OPENSSL_(CONF|ENGINES|MODULES)|SSL_CERT_(FILE|DIR)|SSLKEYLOGFILE|(CURL|REQUESTS)_CA_BUNDLE|MOKV_.*',
  ].join('|')})$`,
);

const filesHint = 'write the keys to files with --dir, or exclude keys with --skip-var';

export type Variables = Readonly<Record<string, string>>;

interface ResolvedVariables {
  readonly variables: Variables;
  /** Names skipped because they are already set in the inherited environment. */
  readonly shadowed: readonly string[];
  /** A notice about names that were converted to uppercase. */
  readonly renamed: string | undefined;
}

export interface VariableOptions {
  readonly keepNames?: boolean | undefined;
  /** Patterns for the protected variables that keys may set. */
  readonly allowed?: readonly string[] | undefined;
  readonly skipped?: readonly string[] | undefined;
}

export function buildVariables(
  entries: readonly Entry[],
  prefixes: readonly string[],
  options: VariableOptions,
): ResolvedVariables {
  const inherited = childEnvironment({});
  const named = byName(entries, prefixes, options);
  const renamed = options.keepNames ? undefined : describeRenamed(named);
  const shadowed = [...named.keys()].filter((name) => Object.hasOwn(inherited, name));
  for (const name of shadowed) named.delete(name);
  checkProtectedNames(named, createMatcher(options.allowed));
  return { variables: decodeValues(named), shadowed, renamed };
}

/** Sets `overriddenBy` on `db/host` if a later prefix has `DB_HOST`, whether or not the run sets variables. */
export function markOverridden(
  entries: readonly Entry[],
  prefixes: readonly string[],
  options: VariableOptions = {},
): Entry[] {
  const { nameOf, wanted } = selectVariables(entries, options);
  const winners = new Map<string, Entry>();
  const marked = new Map<Entry, Entry>();
  for (const prefix of new Set(prefixes.toReversed())) {
    const own = entriesFrom(prefix, wanted).map((one) => [nameOf(one.name), one] as const);
    for (const [name, entry] of own) {
      const later = name && winners.get(name);
      if (later && !later.value.equals(entry.value))
        marked.set(entry, { ...entry, overriddenBy: later });
    }
    for (const [name, entry] of own) if (name) winners.getOrInsert(name, entry);
  }
  return entries.map((entry) => marked.get(entry) ?? entry);
}

function selectVariables(entries: readonly Entry[], { keepNames, skipped }: VariableOptions) {
  const nameOf = keepNames ? verbatimName : variableName;
  const isSkipped = createMatcher(skipped);
  const wanted = valuesOf(entries).filter((one) => !isSkipped(nameOf(one.name) ?? one.name, one));
  return { nameOf, wanted };
}

function byName(
  entries: readonly Entry[],
  prefixes: readonly string[],
  options: VariableOptions,
): Map<string, Entry> {
  const { nameOf, wanted } = selectVariables(entries, options);
  try {
    return new Map(
      prefixes.flatMap((prefix) => [
        ...byVariableName(entriesFrom(prefix, wanted), prefix, nameOf),
      ]),
    );
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    throw wrapError(error, { hint: `${error.hint}; use --skip-var KEY to exclude a key` });
  }
}

type Matcher = (variable: string, entry: Entry) => boolean;

/** A pattern can match the environment variable's name, or the key it comes from, with or without the key prefix. */
function createMatcher(patterns: readonly string[] = []): Matcher {
  const tests = patterns.flatMap((pattern) => [
    compilePattern(pattern),
    (text: string): boolean => text === pattern,
  ]);
  return (variable, { key, name }) => tests.some((test) => [variable, name, key].some(test));
}

/** Rejects protected names. The hint lists them all, so the operator can fix them in one go. */
function checkProtectedNames(named: ReadonlyMap<string, Entry>, isAllowed: Matcher): void {
  const rejected = [...named].filter(
    ([name, entry]) => isProtected(name) && !isAllowed(name, entry),
  );
  const [name, entry] = rejected[0] ?? [];
  if (entry === undefined) return;
  const flags = (flag: string): string => rejected.map(([one]) => `${flag} ${one}`).join(' ');
  const hint = `add ${flags('--allow-var')} if you trust everyone who can write to the prefix, or use ${flags('--skip-var')}`;
  throw invalidKeyError(
    entry.key,
    `would set ${name}, which can be used to hijack a process`,
    hint,
  );
}

/**
 * Whether an environment variable is security-sensitive: one of `protectedNames`, or an npm config variable (matched
 * case-insensitively, as npm does).
 */
function isProtected(name: string): boolean {
  return protectedNames.test(name) || /^npm_config_/i.test(name);
}

function decodeValues(named: ReadonlyMap<string, Entry>): Variables {
  const variables = new Map<string, string>();
  let totalBytes = 0;
  for (const [name, { key, value }] of named) {
    if (!isUtf8(value) || value.includes(0))
      throw invalidKeyError(
        key,
        'has a binary value that cannot be stored in an environment variable',
        filesHint,
      );
    const sizeBytes = `${name}=\0`.length + value.length;
    if (sizeBytes > limits.variableBytesMax)
      throw invalidKeyError(key, 'has a value that is too long for a variable', filesHint);
    totalBytes += sizeBytes + limits.pointerBytes;
    variables.set(name, value.toString());
  }
  if (totalBytes <= limits.totalBytesMax) return Object.fromEntries(variables);
  const message = `the variables total ${totalBytes} bytes, exceeding the limit of ${limits.totalBytesMax}`;
  throw new MokvError('INVALID_ARGUMENT', message, { hint: filesHint });
}
