import { homedir } from 'node:os';

/** The environment variables for the addresses of the cluster and the identity of the caller. */
export const variableNames = {
  context: 'MOKV_CONTEXT',
  endpoints: 'MOKV_ENDPOINTS',
  cacert: 'MOKV_CACERT',
  cert: 'MOKV_CERT',
  key: 'MOKV_KEY',
  token: 'MOKV_TOKEN',
  tokenFile: 'MOKV_TOKEN_FILE',
  access: 'MOKV_ACCESS',
  serverName: 'MOKV_SERVER_NAME',
  insecure: 'MOKV_INSECURE',
  configHome: 'XDG_CONFIG_HOME',
} as const;

/** With a token, this word in place of a CA file means the public CAs that Node trusts. */
export const publicAuthorities = 'system';

export type ConnectionEnvironment = Readonly<
  Record<keyof typeof variableNames, string | undefined>
> & {
  /** Undefined when the user has none, as in a bare container. */
  readonly home: string | undefined;
};

export function readConnectionEnvironment(): ConnectionEnvironment {
  return {
    home: homeDirectory(),
    context: readVariable(variableNames.context),
    endpoints: readVariable(variableNames.endpoints),
    cacert: readVariable(variableNames.cacert),
    cert: readVariable(variableNames.cert),
    key: readVariable(variableNames.key),
    // A CI job that is not given its secret gets an empty variable, and must not go on as somebody else.
    token: process.env[variableNames.token],
    access: process.env[variableNames.access],
    tokenFile: readVariable(variableNames.tokenFile),
    serverName: readVariable(variableNames.serverName),
    insecure: readVariable(variableNames.insecure),
    configHome: readVariable(variableNames.configHome),
  };
}

/** Empty means unset, as in POSIX tools. */
export function readVariable(name: string): string | undefined {
  return process.env[name] || undefined;
}

function homeDirectory(): string | undefined {
  try {
    return homedir() || undefined;
  } catch {
    // A user id without an account and without HOME: only the default file locations need it.
    return undefined;
  }
}
