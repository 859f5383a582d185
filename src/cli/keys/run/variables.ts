import { isUtf8 } from 'node:buffer';
import { MokvError } from '../../../shared/errors.ts';
import { byVariableName } from '../files/variable-names.ts';
import { type Entry, refusedKey } from './followed-keys.ts';

/** With more, the system might refuse to start the program after its predecessor was stopped. */
const limits = {
  /** Linux's limit for NAME=VALUE with its NUL. */
  variableBytesMax: 128 * 1024,
  /** Half of what macOS has for all arguments and variables, and a quarter of what Linux has. */
  totalBytesMax: 512 * 1024,
  pointerBytes: 8,
} as const;

/** Variables by which a loader, a shell or a runtime is told what code to run or whom to trust. */
const takingOver = new RegExp(
  `^(${[
    'LD_.*|DYLD_.*|GCONV_PATH|GLIBC_TUNABLES|LOCPATH|NLSPATH|HOSTALIASES|RES_OPTIONS',
    'PATH|HOME|XDG_CONFIG_(HOME|DIRS)|SHELL|IFS|ENV|CDPATH|FPATH|ZDOTDIR|PS[0-4]|PROMPT_COMMAND',
    'BASH_.*|BASHOPTS|SHELLOPTS|EDITOR|VISUAL|PAGER|LESSOPEN|LESSCLOSE|(SSH|SUDO)_ASKPASS',
    'NODE_(OPTIONS|PATH|EXTRA_CA_CERTS|TLS_REJECT_UNAUTHORIZED)|NPM_CONFIG_.*|BUN_OPTIONS',
    'PYTHON(PATH|HOME|STARTUP|INSPECT|WARNINGS|USERBASE|BREAKPOINT)|PERL5?(OPT|LIB|DB)',
    'RUBY(OPT|LIB)|GEM_(HOME|PATH)|BUNDLE_GEMFILE|PHPRC|PHP_INI_SCAN_DIR|LUA_(INIT|C?PATH).*',
    'CLASSPATH|JAVA_(HOME|OPTS|TOOL_OPTIONS)|(JDK)?_JAVA_OPTIONS|ERL_([AZ]?FLAGS|LIBS)',
    'DOTNET_STARTUP_HOOKS|COR(ECLR)?_PROFILER.*',
    'GIT_(SSH|SSH_COMMAND|ASKPASS|EXEC_PATH|EXTERNAL_DIFF|PROXY_COMMAND|EDITOR|PAGER|CONFIG.*)',
    'OPENSSL_(CONF|ENGINES|MODULES)|SSL_CERT_(FILE|DIR)|SSLKEYLOGFILE|(CURL|REQUESTS)_CA_BUNDLE|MOKV_.*',
  ].join('|')})$`,
);

const filesHint = 'give the keys as files, with --dir';

export type Variables = Readonly<Record<string, string>>;

/** Returns the variables to add, and the names that are left out because they are inherited. */
export function variablesOf(
  entries: readonly Entry[],
  prefixes: readonly string[],
  inherited: NodeJS.ProcessEnv,
): { readonly variables: Variables; readonly shadowed: readonly string[] } {
  const named = new Map(
    prefixes.flatMap((prefix) => {
      const own = entries.filter(({ key, name }) => key === prefix + name);
      return [...byVariableName(own, prefix)];
    }),
  );
  const shadowed = [...named.keys()].filter((name) => inherited[name] !== undefined);
  for (const name of shadowed) named.delete(name);
  const variables: Record<string, string> = {};
  let totalBytes = 0;
  for (const [name, { key, value }] of named) {
    if (takingOver.test(name)) {
      const hint = `rename or delete it, or set ${name} yourself: inherited variables win`;
      throw refusedKey(key, `would be ${name}, which can take over a process`, hint);
    }
    if (!isUtf8(value) || value.includes(0))
      throw refusedKey(key, 'has bytes that no variable can hold', filesHint);
    const sizeBytes = `${name}=\0`.length + value.length;
    if (sizeBytes > limits.variableBytesMax)
      throw refusedKey(key, 'has a value that is too long for a variable', filesHint);
    totalBytes += sizeBytes + limits.pointerBytes;
    variables[name] = value.toString();
  }
  if (totalBytes <= limits.totalBytesMax) return { variables, shadowed };
  const message = `the variables would have ${totalBytes} bytes, and ${limits.totalBytesMax} are allowed`;
  throw new MokvError('INVALID_ARGUMENT', message, { hint: filesHint });
}
