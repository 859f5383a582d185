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
import { parseYamlDocument } from '../../shared/formats/yaml.ts';
import { parseHostPort, withDefaultPort } from '../../shared/net/host-port.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { hasSecret } from '../../shared/text/secret-text.ts';
import { publicAuthorities } from './connection-environment.ts';

/**
 * The addresses of one cluster and the identity of the caller. What is absent comes from the defaults. Paths are
 * absolute.
 */
export interface SavedContext {
  readonly endpoints?: readonly string[] | undefined;
  readonly cacert?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly serverName?: string | undefined;
  /** Turns TLS off. Then there are no certificates and no server name. */
  readonly insecure?: boolean | undefined;
  /** The id of the cluster. Servers of other clusters are refused. */
  readonly cluster?: string | undefined;
  /** Whether dangerous commands have the user type the name of the context. */
  readonly production?: boolean | undefined;
}

export interface SavedContexts {
  /** The context that is used when none is named. */
  readonly current?: string | undefined;
  readonly contexts: Readonly<Record<string, SavedContext>>;
}

/** What the name of a context must be; undefined if it is that. */
export const isContextName: Check = (name) =>
  typeof name === 'string' && /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(name)
    ? undefined
    : '1 to 63 letters, digits, dots, - or _';

const isFilled: Check = (value) => {
  if (typeof value !== 'string' || value === '') return 'a string that is not empty';
  return hasSecret(value) ? 'a name, not the secret itself' : undefined;
};

/**
 * Released clients refuse the whole file for a field that they do not know. So an import names its token as `cert`, with
 * this ending. They then fail in that context alone, and do not fall back to the default certificate.
 */
export const tokenEnding = '.token';

// Every command reads the file, and zod would add a tenth to its time.
const contextChecks: Record<keyof SavedContext, Check> = {
  endpoints: (value) =>
    Array.isArray(value) && value.length > 0 && value.every((one) => typeof one === 'string')
      ? undefined
      : 'a list of at least one host:port',
  cacert: isFilled,
  cert: isFilled,
  key: isFilled,
  tokenFile: isFilled,
  serverName: isFilled,
  insecure: isBoolean,
  cluster: (value) =>
    typeof value === 'string' && isClusterId(value)
      ? undefined
      : 'the id of a cluster, 16 hexadecimal digits',
  production: isBoolean,
};

const fileChecks: Record<keyof SavedContexts, Check> = {
  current: isContextName,
  contexts: (value) => (isPlainObject(value) ? undefined : 'a mapping of names to contexts'),
};

interface Place {
  readonly path: string;
  readonly home: string | undefined;
}

/** Reads the file of contexts; CONFIG names the first thing that is wrong. Paths start from its directory. */
export function parseContexts(text: string, place: Place): SavedContexts {
  const { document } = parseYamlDocument(text, {}, ({ line, col }, what) =>
    wrong(place, `${what} at line ${line}, column ${col}`),
  );
  const file: Partial<SavedContexts> = document.toJS() ?? {};
  const mistake = mistakeInFields('the file', file, fileChecks);
  if (mistake !== undefined) throw wrong(place, mistake);
  const { current, contexts = {} } = file;
  const entries = Object.entries(contexts);
  for (const [name, context] of entries) {
    const inContext = mistakeInContext(name, context);
    if (inContext !== undefined) throw wrong(place, `contexts.${name}: ${inContext}`);
  }
  if (current !== undefined && !Object.hasOwn(contexts, current)) {
    throw wrong(place, `current names "${current}", and there is no such context`);
  }
  return {
    current,
    contexts: Object.fromEntries(entries.map(([name, one]) => [name, withPaths(one, place)])),
  };
}

function wrong({ path: file }: Place, what: string): MokvError {
  return new MokvError('CONFIG', `${file}: ${what}`, {
    hint: "'mokv help contexts' shows what it may hold",
  });
}

function mistakeInContext(name: string, context: SavedContext): string | undefined {
  const expected = isContextName(name);
  if (expected !== undefined) return `the name must be ${expected}`;
  const mistake = mistakeInFields('a context', context, contextChecks);
  if (mistake !== undefined) return mistake;
  const { endpoints, insecure, cacert, cert, key, serverName } = context;
  const odd = endpoints?.find((text) => parseHostPort(withDefaultPort(text)) === undefined);
  if (odd !== undefined) return `${quoted(odd)} is not an address of the form host:port`;
  if (context.tokenFile && (insecure || cert || key))
    return 'tokenFile contradicts insecure, cert and key';
  const hasIdentity = [cacert, cert, key, serverName].some((given) => given !== undefined);
  return insecure && hasIdentity
    ? 'insecure contradicts cacert, cert, key and serverName'
    : undefined;
}

function mistakeInFields(what: string, fields: unknown, checks: Checks): string | undefined {
  try {
    checkFields(what, fields, checks);
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

function withPaths(context: SavedContext, place: Place): SavedContext {
  const absolute = (file: string | undefined): string | undefined => {
    if (file === undefined) return undefined;
    if (file.startsWith('~/') && place.home !== undefined) return join(place.home, file.slice(2));
    return resolve(dirname(place.path), file);
  };
  const { cacert, cert, key } = context;
  const tokenFile = absolute(!key && cert?.endsWith(tokenEnding) ? cert : context.tokenFile);
  if (tokenFile !== undefined) {
    const ca = cacert === publicAuthorities ? cacert : absolute(cacert);
    return { ...context, cacert: ca, cert: undefined, tokenFile };
  }
  return { ...context, cacert: absolute(cacert), cert: absolute(cert), key: absolute(key) };
}
