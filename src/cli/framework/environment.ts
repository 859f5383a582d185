import {
  type ConnectionEnvironment,
  variableNames as connectionVariables,
  parseBoolean,
  readConnectionEnvironment,
  readVariable,
} from '../../client/contexts/connection-environment.ts';

/** The environment variables that the CLI reads, keyed by their property name in `Environment`. */
export const variableNames = {
  ...connectionVariables,
  timeout: 'MOKV_TIMEOUT',
  output: 'MOKV_OUTPUT',
  consistency: 'MOKV_CONSISTENCY',
  strict: 'MOKV_STRICT',
  completeKeys: 'MOKV_COMPLETE_KEYS',
  stateHome: 'XDG_STATE_HOME',
  historyFile: 'MOKV_HISTFILE',
  mokvNoColor: 'MOKV_NO_COLOR',
  noColor: 'NO_COLOR',
  forceColor: 'CLICOLOR_FORCE',
  term: 'TERM',
  colorTerm: 'COLORTERM',
  program: 'MOKV_PROGRAM',
  debug: 'MOKV_DEBUG',
  screenReader: 'INK_SCREEN_READER',
  lcAll: 'LC_ALL',
  lcCtype: 'LC_CTYPE',
  lang: 'LANG',
  visual: 'VISUAL',
  editor: 'EDITOR',
  pager: 'PAGER',
  etcdEndpoints: 'ETCDCTL_ENDPOINTS',
  etcdCacert: 'ETCDCTL_CACERT',
  etcdCert: 'ETCDCTL_CERT',
  etcdKey: 'ETCDCTL_KEY',
  etcdUser: 'ETCDCTL_USER',
  etcdPassword: 'ETCDCTL_PASSWORD',
} as const;

export type VariableKey = keyof typeof variableNames;

/** The values of the environment variables. */
export type Environment = Readonly<Record<VariableKey, string | undefined>> & ConnectionEnvironment;

/** Reads the environment. Commands receive it through their context, so that tests can replace it. */
export function readEnvironment(): Environment {
  const values = Object.entries(variableNames).map(([key, name]) => [key, readVariable(name)]);
  return { ...Object.fromEntries(values), ...readConnectionEnvironment() };
}

/** Whether safety checks always refuse, and never ask or warn. `--strict` sets the variable for its command. */
export function isStrict({ strict = 'false' }: Environment): boolean {
  return strict === '1' || (strict !== '0' && parseBoolean(strict, variableNames.strict));
}

/** Returns the raw environment for `mokv serve`, which accepts every setting as a MOKV_* variable. */
export function configVariables(): Readonly<Record<string, string | undefined>> {
  return process.env;
}

/** Reads a variable and unsets it, so that child processes don't inherit its value. An empty variable stays. */
export function takeVariable(name: string): string | undefined {
  const value = readVariable(name);
  if (value !== undefined) delete process.env[name];
  return value;
}

/**
 * Returns the working directory, or undefined if it has been deleted. Does not throw, because the directory is needed
 * only to resolve relative paths.
 */
export function workingDirectory(): string | undefined {
  try {
    return process.cwd();
  } catch {
    return undefined;
  }
}
