import { homedir } from 'node:os';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';

/** Environment variables that configure the cluster endpoints and client credentials. */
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
  certDir: 'MOKV_CERT_DIR',
  configHome: 'XDG_CONFIG_HOME',
} as const;

/**
 * A special value for the CA file setting that selects the public CAs trusted by Node.js. Applies to token
 * authentication.
 */
export const systemCa = 'system';

export type ConnectionEnvironment = Readonly<
  Record<keyof typeof variableNames, string | undefined>
> & {
  /** Undefined if the user has no home directory, e.g. in a minimal container. */
  readonly home: string | undefined;
  /** The flags of the REPL or dashboard that runs the command, then those of what started that. */
  readonly inherited?: readonly InheritedFlags[];
  /** The context that was current when the interactive REPL started. */
  readonly currentContext?: string | undefined;
};

/** Flags that select the cluster endpoints and client credentials. */
export interface ConnectionFlags {
  /** Name of a saved context. */
  readonly context?: string | undefined;
  readonly endpoints?: string | undefined;
  readonly addr?: string | undefined;
  readonly cacert?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly serverName?: string | undefined;
  readonly insecure?: boolean | undefined;
}

export interface InheritedFlags extends ConnectionFlags {
  /** What chose these settings, if the user did not pass them. */
  readonly source?: string;
}

export function readConnectionEnvironment(): ConnectionEnvironment {
  return {
    home: homeDirectory(),
    context: readVariable(variableNames.context),
    endpoints: readVariable(variableNames.endpoints),
    cacert: readVariable(variableNames.cacert),
    cert: readVariable(variableNames.cert),
    key: readVariable(variableNames.key),
    // Keep empty values: a CI job with a missing secret gets an empty variable and must not fall back to another
    // identity.
    token: process.env[variableNames.token],
    access: process.env[variableNames.access],
    tokenFile: readVariable(variableNames.tokenFile),
    serverName: readVariable(variableNames.serverName),
    insecure: readVariable(variableNames.insecure),
    certDir: readVariable(variableNames.certDir),
    configHome: readVariable(variableNames.configHome),
  };
}

/** Reads an environment variable, treating an empty value as unset like POSIX tools do. */
export function readVariable(name: string): string | undefined {
  return process.env[name] || undefined;
}

export function parseBoolean(text: string, name: string): boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  throw new MokvError('USAGE', `${name}: expected true or false, got ${quoted(text)}`);
}

function homeDirectory(): string | undefined {
  try {
    return homedir() || undefined;
  } catch {
    // The UID has no passwd entry and HOME is unset. This is not fatal, because only default file paths need a home
    // directory.
    return undefined;
  }
}
