import { types } from 'node:util';
import { MokvError } from '../shared/errors.ts';
import {
  type Check,
  checkFields,
  isBoolean,
  isFunction,
  isPlainObject,
  isText,
  isTime,
  knownFields,
  mustBe,
} from '../shared/formats/check-fields.ts';
import { type HostPort, parseEndpoint, withDefaultPort } from '../shared/net/host-port.ts';
import {
  type ClientSecurity,
  credentialsOf,
  readSecurity,
  tokenCredentialsOf,
} from './connection/credentials.ts';
import { type ClientOptions, KvClient } from './kv-client.ts';

/** The path of a PEM file, which is read again when it is renewed, or its bytes. */
export type Pem = string | Uint8Array;

export interface TlsOptions {
  readonly tls?: true | undefined;
  /** The CA that signed the certificates of the servers. */
  readonly ca: Pem;
  /** The certificate of the caller. Its CN is the user. */
  readonly cert: Pem;
  readonly key: Pem;
  /** The name that the servers' certificates have, in place of the host that is dialled. */
  readonly serverName?: string | undefined;
}

/** For nodes whose `client-auth` takes tokens. No certificate is sent. */
export type TokenOptions = {
  readonly tls?: true | undefined;
  /** The CA that signed the certificates of the servers, or `'system'` for the public ones. */
  readonly ca?: Pem | undefined;
  readonly serverName?: string | undefined;
} & (
  | { readonly token: string }
  /** The file is read again when it is replaced. The new token must be one of the same user. */
  | { readonly tokenFile: string }
);

/** For nodes that run with --insecure. Nothing is encrypted, and neither side proves who it is. */
export interface PlainTextOptions {
  readonly tls: false;
  readonly ca?: undefined;
  readonly cert?: undefined;
  readonly key?: undefined;
  readonly serverName?: undefined;
}

export type ConnectOptions = ClientOptions & (TlsOptions | PlainTextOptions);

/** The certificates come from the environment or from a context, as for the command line. */
export type ContextOptions = ClientOptions & {
  /** A context of `mokv context`, in place of the one in use. It takes precedence over the environment. */
  readonly context?: string | undefined;
  readonly ca?: undefined;
};

interface Identity {
  readonly tls?: boolean | undefined;
  readonly ca?: Pem | undefined;
  readonly cert?: Pem | undefined;
  readonly key?: Pem | undefined;
  readonly token?: string | undefined;
  readonly tokenFile?: string | undefined;
  readonly serverName?: string | undefined;
}

type AnyOptions = ClientOptions & Identity & { readonly context?: string | undefined };

const isPem = (value: unknown): string | undefined =>
  typeof value === 'string' || types.isUint8Array(value) ? undefined : 'a file name or its bytes';

const tokenChecks = { token: isText, tokenFile: isText } as const;

const known: Readonly<
  Record<Exclude<keyof (ClientOptions & Identity), keyof typeof tokenChecks>, Check>
> = {
  tls: isBoolean,
  ca: isPem,
  cert: isPem,
  key: isPem,
  serverName: isText,
  home: (value) => (isPlainObject(value) ? undefined : 'an address'),
  clusterId: isText,
  clientId: isText,
  timeoutMs: isTime,
  failFast: isBoolean,
  monitoring: isBoolean,
  pipeline: isBoolean,
  onState: isFunction,
  trace: isFunction,
};

/**
 * Creates a client of the cluster that has these servers, e.g. `mokv:///a:8400,b:8400`; one of them is enough. What is
 * not given comes from where the command line takes it: the variables MOKV_ENDPOINTS, MOKV_CERT and so on, then the
 * context in use, then 127.0.0.1:8400 and the certificates in ~/.mokv. The first call makes the connection. Rejects
 * with USAGE for a wrong address and for certificates beside `tls: false`, with CONFIG or FILE_PERMISSION for a
 * certificate that is missing or wrong.
 */
export function connect(target: string, options: ConnectOptions): Promise<KvClient>;
export function connect(target: string, options: ClientOptions & TokenOptions): Promise<KvClient>;
export function connect(options: Omit<ContextOptions, 'ca'> & TokenOptions): Promise<KvClient>;
export function connect(target: string, options?: ContextOptions): Promise<KvClient>;
export function connect(options?: ContextOptions): Promise<KvClient>;
export async function connect(first?: string | AnyOptions, second?: AnyOptions): Promise<KvClient> {
  // An address that is undefined by mistake must not lead to the cluster that the environment names.
  const isTarget = typeof first === 'string';
  if (!isTarget && second !== undefined) throw mustBe('the address', 'a string', first);
  const options = (isTarget ? second : first) ?? {};
  // The client keeps `rest`, which has no private key.
  const { tls, ca, cert, key, serverName, ...rest } = knownFields('the options', options, known);
  const target = isTarget ? first.replace(/^mokv:\/\/\//, '') : undefined;
  const endpoints = target?.split(',').map(endpointOf);
  const token = givenToken(options);
  const identity = givenSecurity({ tls, ca, cert, key, serverName, ...token });
  if (endpoints !== undefined && identity !== undefined) {
    return new KvClient(endpoints, identity, rest);
  }
  // A further field may be meant for what is missing. To ignore `servers` or `certFile` would lead to the cluster or to
  // the user that the environment names.
  checkFields('the options', options, { ...known, ...tokenChecks, context: isText });
  const [{ readConnectionEnvironment }, { resolveConnection }] = await Promise.all([
    import('./contexts/connection-environment.ts'),
    import('./contexts/resolve-connection.ts'),
  ]);
  const resolved = await resolveConnection(readConnectionEnvironment(), {
    context: options.context,
    endpoints: target,
    ...token,
    serverName,
    hasIdentity: identity !== undefined,
  });
  if (tls && identity === undefined && resolved.security.type === 'insecure') {
    const { source } = resolved.security;
    throw new MokvError('USAGE', `the option "tls: true" and ${source} contradict each other`);
  }
  const security = identity ?? (await readSecurity(resolved));
  const servers = resolved.endpoints.value.map(endpointOf);
  return new KvClient(servers, security, {
    ...rest,
    clusterId: rest.clusterId ?? resolved.clusterId,
  });
}

function endpointOf(text: string): HostPort {
  return parseEndpoint(withDefaultPort(text.trim()));
}

function givenToken(options: Identity): Pick<Identity, 'token' | 'tokenFile'> {
  const other = options.tls === false ? 'tls: false' : (options.cert ?? options.key) && 'cert';
  // A program may pass all its settings, among them the token of something else.
  if (other && !options.tokenFile && !String(options.token).startsWith('mokv_')) return {};
  const given = knownFields('the options', options, tokenChecks);
  const [first, second = other] = Object.keys(given);
  if (first && second) {
    throw new MokvError('USAGE', `the options "${first}" and "${second}" contradict each other`);
  }
  // A token that is undefined by mistake must not lead to the default certificate.
  const named = Object.keys(tokenChecks).find((name) => name in options);
  if (named && !first) throw mustBe(named, 'a string', undefined);
  return given;
}

/** The identity in the options; undefined when they have none. */
function givenSecurity(options: Identity): ClientSecurity | undefined {
  const { tls, serverName } = options;
  const files = ['ca', 'cert', 'key'] as const;
  const isGiven = files.some((name) => options[name] !== undefined);
  if (tls === false) {
    const one = [...files, 'serverName' as const].find((name) => options[name]);
    if (one === undefined) return 'insecure';
    throw new MokvError('USAGE', `the options "tls: false" and "${one}" contradict each other`, {
      hint: 'leave out tls to connect with certificates',
    });
  }
  if (!isGiven) return undefined;
  const ca = sourceOf('ca', options.ca);
  const token = options.token === undefined ? options.tokenFile : Buffer.from(options.token);
  if (token !== undefined) {
    const names = { cacert: nameOf('ca', options.ca), token: nameOf('token', token) };
    return tokenCredentialsOf({ ca, token }, names, serverName);
  }
  const cert = sourceOf('cert', options.cert);
  const key = sourceOf('key', options.key);
  const names = {
    cacert: nameOf('ca', options.ca),
    cert: nameOf('cert', options.cert),
    key: nameOf('key', options.key),
  };
  return credentialsOf({ ca, cert, key }, names, serverName);
}

function sourceOf(name: string, pem: Pem | undefined): string | Buffer {
  if (pem === undefined) throw mustBe(name, 'a file name or its bytes', pem);
  return typeof pem === 'string' ? pem : Buffer.from(pem);
}

function nameOf(option: string, pem: Pem | undefined): string {
  return typeof pem === 'string' ? pem : `the option "${option}"`;
}
