import {
  type ConnectionEnvironment,
  variableNames as connectionVariables,
  readConnectionEnvironment,
  readVariable,
} from '../client/contexts/connection-environment.ts';

/** The environment variables of the command line. The keys are their names in `Environment`. */
export const variableNames = {
  ...connectionVariables,
  timeout: 'MOKV_TIMEOUT',
  output: 'MOKV_OUTPUT',
  consistency: 'MOKV_CONSISTENCY',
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

/** Reads the environment. The commands get it in their context, so that tests can replace it. */
export function readEnvironment(): Environment {
  const values = Object.entries(variableNames).map(([key, name]) => [key, readVariable(name)]);
  return { ...Object.fromEntries(values), ...readConnectionEnvironment() };
}

/** The environment of `mokv serve`, whose configuration keys can all be given as MOKV_* variables. */
export function configVariables(): Readonly<Record<string, string | undefined>> {
  return process.env;
}

/** Reads a variable and removes it, so that no program that mokv runs inherits it. */
export function takeVariable(name: string): string | undefined {
  const value = readVariable(name);
  delete process.env[name];
  return value;
}

/** Returns undefined if the directory has been removed. Only relative paths need it. */
export function workingDirectory(): string | undefined {
  try {
    return process.cwd();
  } catch {
    return undefined;
  }
}

/** The environment of a program that mokv runs. */
export function variablesOfChild(added: Readonly<NodeJS.ProcessEnv>): NodeJS.ProcessEnv {
  return { ...process.env, ...added };
}
