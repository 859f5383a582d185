import { dirname, join, resolve } from 'node:path';
import { isClusterId } from '../../shared/cluster/cluster-identity.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import {
  type Check,
  type Checks,
  checkFields,
  isBoolean,
  isPlainObject,
} from '../../shared/formats/check-fields.ts';
import type { TextPosition } from '../../shared/formats/text.ts';
import { checkAliases, parseYamlDocument } from '../../shared/formats/yaml.ts';
import { parseHostPort, withDefaultPort } from '../../shared/net/host-port.ts';
import { hasSecret } from '../../shared/text/secret-text.ts';
import { systemCa } from './connection-environment.ts';

/** The endpoints and credentials for one cluster. Omitted fields use the defaults. Paths are absolute. */
export interface SavedContext {
  readonly endpoints?: readonly string[] | undefined;
  readonly cacert?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly serverName?: string | undefined;
  /** Disables TLS. Cannot be combined with certificates or a server name. */
  readonly insecure?: boolean | undefined;
  /** The expected cluster ID. Servers in other clusters are rejected. */
  readonly cluster?: string | undefined;
  /** Whether dangerous commands require typing the context name to confirm. */
  readonly production?: boolean | undefined;
}

export interface SavedContexts {
  /** The default context. */
  readonly current?: string | undefined;
  readonly contexts: Readonly<Record<string, SavedContext>>;
}

/** Validates a context name. Returns the expected format, or undefined if the name is valid. */
export const isContextName: Check = (name) =>
  typeof name === 'string' && /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name)
    ? undefined
    : '1 to 63 letters, digits, dots, - or _';

const isNonEmpty: Check = (value) => {
  if (typeof value !== 'string' || value === '') return 'a non-empty string';
  return hasSecret(value) ? 'a name, not the secret itself' : undefined;
};

/** File suffix that marks a context's `cert` path as a token file. Stored contexts have token paths in this form. */
export const tokenSuffix = '.token';

// Validators for a context's fields. They avoid zod, because every command reads the contexts file and using zod would
// add 10% to a command's run time.
const contextChecks: Record<keyof SavedContext, Check> = {
  endpoints: (value) =>
    Array.isArray(value) && value.length > 0 && value.every((one) => typeof one === 'string')
      ? undefined
      : 'a list of at least one host:port',
  cacert: isNonEmpty,
  cert: isNonEmpty,
  key: isNonEmpty,
  tokenFile: isNonEmpty,
  serverName: isNonEmpty,
  insecure: isBoolean,
  cluster: (value) =>
    typeof value === 'string' && isClusterId(value)
      ? undefined
      : 'a cluster ID (16 hexadecimal digits)',
  production: isBoolean,
};

const fileChecks: Record<keyof SavedContexts, Check> = {
  current: isContextName,
  contexts: (value) => (isPlainObject(value) ? undefined : 'a mapping of names to contexts'),
};

interface FileLocation {
  readonly path: string;
  readonly home: string | undefined;
}

/**
 * Parses the contexts file, resolving relative paths against its directory. Throws CONFIG for the first error found.
 */
export function parseContexts(text: string, location: FileLocation): SavedContexts {
  const syntaxError = ({ line, col }: TextPosition, what: string) =>
    configError(location, `${what} at line ${line}, column ${col}`);
  // Without merge keys, an alias is never copied, so their number needs no limit.
  const parsed = parseYamlDocument(text, { schema: 'core', resolveKnownTags: false }, syntaxError);
  checkAliases(parsed, syntaxError);
  const file: Partial<SavedContexts> = parsed.document.toJS({ maxAliasCount: -1 }) ?? {};
  const problem = validateFields('the file', file, fileChecks);
  if (problem !== undefined) throw configError(location, problem);
  const { current, contexts = {} } = file;
  const entries = Object.entries(contexts);
  for (const [name, context] of entries) {
    const contextProblem = validateContext(name, context);
    if (contextProblem !== undefined)
      throw configError(location, `contexts.${name}: ${contextProblem}`);
  }
  if (current !== undefined && !Object.hasOwn(contexts, current)) {
    throw configError(location, `current context "${current}" is not defined`);
  }
  return {
    current,
    contexts: Object.fromEntries(entries.map(([name, one]) => [name, resolvePaths(one, location)])),
  };
}

function configError({ path: file }: FileLocation, what: string): MokvError {
  return new MokvError('CONFIG', `${file}: ${what}`, {
    hint: "run 'mokv help contexts' for the file format",
  });
}

function validateContext(name: string, context: SavedContext): string | undefined {
  const expected = isContextName(name);
  if (expected !== undefined) return `the name must be ${expected}`;
  const problem = validateFields('a context', context, contextChecks);
  if (problem !== undefined) return problem;
  const { endpoints = [], insecure, cacert, cert, key, serverName } = context;
  const invalid = endpoints.findIndex((text) => !parseHostPort(withDefaultPort(text)));
  if (invalid !== -1) return `endpoint ${invalid + 1} is not an address of the form host:port`;
  if (context.tokenFile && (insecure || cert || key))
    return 'tokenFile cannot be combined with insecure, cert or key';
  const hasIdentity = [cacert, cert, key, serverName].some((given) => given !== undefined);
  return insecure && hasIdentity
    ? 'insecure cannot be combined with cacert, cert, key or serverName'
    : undefined;
}

function validateFields(what: string, fields: unknown, checks: Checks): string | undefined {
  try {
    checkFields(what, fields, checks);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function resolvePaths(context: SavedContext, location: FileLocation): SavedContext {
  const absolute = (file: string | undefined): string | undefined => {
    if (file === undefined) return undefined;
    if (file.startsWith('~/') && location.home !== undefined)
      return join(location.home, file.slice(2));
    return resolve(dirname(location.path), file);
  };
  const { cacert, cert, key } = context;
  const tokenFile = absolute(!key && cert?.endsWith(tokenSuffix) ? cert : context.tokenFile);
  if (tokenFile !== undefined) {
    const ca = cacert === systemCa ? cacert : absolute(cacert);
    return { ...context, cacert: ca, cert: undefined, tokenFile };
  }
  return { ...context, cacert: absolute(cacert), cert: absolute(cert), key: absolute(key) };
}
