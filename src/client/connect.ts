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
  createCredentials,
  createTokenCredentials,
  readSecurity,
} from './connection/credentials.ts';
import { type ClientOptions, KvClient } from './kv-client.ts';
import { savedPinOptions } from './routing/saved-pin.ts';

/** The path to a PEM file, or its contents as bytes. A file is reloaded when it changes. */
export type Pem = string | Uint8Array;

export interface TlsOptions {
  readonly tls?: true | undefined;
  /** The CA certificate used to verify the servers. */
  readonly ca: Pem;
  /** The client certificate. Its common name (CN) is the user name. */
  readonly cert: Pem;
  readonly key: Pem;
  /** The name to verify in server certificates, instead of the dialed host name. */
  readonly serverName?: string | undefined;
}

/**
 * Options for token authentication, which must be enabled on the cluster (`mokv token enable`). No client certificate is
 * sent.
 */
export type TokenOptions = {
  readonly tls?: true | undefined;
  /** The CA certificate used to verify the servers, or `'system'` to trust public CAs. */
  readonly ca?: Pem | undefined;
  readonly serverName?: string | undefined;
} & (
  | { readonly token: string }
  /** The path to a token file, which is reloaded when it changes. A replacement token must belong to the same user. */
  | { readonly tokenFile: string }
);

/** Options for nodes that run with --insecure. The connection is neither encrypted nor authenticated. */
export interface PlainTextOptions {
  readonly tls: false;
  readonly ca?: undefined;
  readonly cert?: undefined;
  readonly key?: undefined;
  readonly serverName?: undefined;
}

export type ConnectOptions = ClientOptions & (TlsOptions | PlainTextOptions);

/** Options for loading credentials from environment variables or a saved context, as the CLI does. */
export type ContextOptions = ClientOptions & {
  /**
   * The saved context to use instead of the current one (see `mokv context`). Takes precedence over environment
   * variables.
   */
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
  typeof value === 'string' || types.isUint8Array(value) ? undefined : 'a file path or a Buffer';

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
  program: isText,
  monitoring: isBoolean,
  pipeline: isBoolean,
  onState: isFunction,
  onRecovered: isFunction,
  trace: isFunction,
};

/**
 * Creates a client for a cluster. The connection is opened lazily, on the first call.
 *
 * `target` lists one or more of the cluster's servers, e.g. `mokv:///a:8400,b:8400`. Omitted settings are resolved as
 * in the CLI: from environment variables (MOKV_ENDPOINTS, MOKV_CERT, etc.), then the current context, then the defaults
 * (127.0.0.1:8400 and the certificates in ~/.mokv).
 *
 * Rejects with USAGE if an address is invalid or certificates are combined with `tls: false`, and with CONFIG or
 * FILE_PERMISSION if a certificate is missing, unreadable or invalid.
 */
export function connect(target: string, options: ConnectOptions): Promise<KvClient>;
export function connect(target: string, options: ClientOptions & TokenOptions): Promise<KvClient>;
export function connect(options: Omit<ContextOptions, 'ca'> & TokenOptions): Promise<KvClient>;
export function connect(target: string, options?: ContextOptions): Promise<KvClient>;
export function connect(options?: ContextOptions): Promise<KvClient>;
export async function connect(first?: string | AnyOptions, second?: AnyOptions): Promise<KvClient> {
  // An accidentally undefined address must not fall back to the cluster configured in the environment.
  const isTarget = typeof first === 'string';
  if (!isTarget && second !== undefined) throw mustBe('the address', 'a string', first);
  const options = (isTarget ? second : first) ?? {};
  // Separate the TLS options from `rest`. The client keeps a reference to `rest`, so it must not contain the private
  // key.
  const { tls, ca, cert, key, serverName, ...rest } = knownFields('the options', options, known);
  const target = isTarget ? first.replace(/^mokv:\/\/\//, '') : undefined;
  const endpoints = target?.split(',').map(toEndpoint);
  const token = tokenFromOptions(options);
  const identity = securityFromOptions({ tls, ca, cert, key, serverName, ...token });
  if (endpoints !== undefined && identity !== undefined) {
    return new KvClient(endpoints, identity, rest);
  }
  // Reject unknown options before falling back to the environment. Ignoring a misnamed option such as `servers` or
  // `certFile` could connect to the wrong cluster or as the wrong user.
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
    throw new MokvError('USAGE', `the option "tls: true" conflicts with ${source}`);
  }
  const security = identity ?? (await readSecurity(resolved));
  const servers = resolved.endpoints.value.map(toEndpoint);
  const saved = savedPinOptions(resolved, (message, detail) =>
    process.emitWarning(message, { code: 'MOKV_CLUSTER_RECOVERED', detail }),
  );
  return new KvClient(
    servers,
    security,
    rest.clusterId === undefined ? { ...saved, ...rest } : rest,
  );
}

function toEndpoint(text: string): HostPort {
  return parseEndpoint(withDefaultPort(text.trim()));
}

function tokenFromOptions(options: Identity): Pick<Identity, 'token' | 'tokenFile'> {
  const other = options.tls === false ? 'tls: false' : (options.cert ?? options.key) && 'cert';
  // If the options specify a certificate or `tls: false`, ignore a `token` that is not a mokv token. The application
  // may be passing its whole config object, including another service's token.
  if (other && !options.tokenFile && !String(options.token).startsWith('mokv_')) return {};
  const given = knownFields('the options', options, tokenChecks);
  const [first, second = other] = Object.keys(given);
  if (first && second) {
    throw new MokvError('USAGE', `the options "${first}" and "${second}" are mutually exclusive`);
  }
  // Reject a token option that is present but undefined, instead of silently using the default certificate.
  const named = Object.keys(tokenChecks).find((name) => name in options);
  if (named && !first) throw mustBe(named, 'a string', undefined);
  return given;
}

/** Builds credentials from the options. Returns undefined if the options specify none. */
function securityFromOptions(options: Identity): ClientSecurity | undefined {
  const { tls, serverName } = options;
  const files = ['ca', 'cert', 'key'] as const;
  const isGiven = files.some((name) => options[name] !== undefined);
  if (tls === false) {
    const one = [...files, 'serverName' as const].find((name) => options[name]);
    if (one === undefined) return 'insecure';
    throw new MokvError('USAGE', `the options "tls: false" and "${one}" are mutually exclusive`, {
      hint: 'omit tls to connect with certificates',
    });
  }
  if (!isGiven) return undefined;
  const ca = toPemSource('ca', options.ca);
  const token = options.token === undefined ? options.tokenFile : Buffer.from(options.token);
  if (token !== undefined) {
    const names = {
      cacert: describeSource('ca', options.ca),
      token: describeSource('token', token),
    };
    return createTokenCredentials({ ca, token }, names, serverName);
  }
  const cert = toPemSource('cert', options.cert);
  const key = toPemSource('key', options.key);
  const names = {
    cacert: describeSource('ca', options.ca),
    cert: describeSource('cert', options.cert),
    key: describeSource('key', options.key),
  };
  return createCredentials({ ca, cert, key }, names, serverName);
}

function toPemSource(name: string, pem: Pem | undefined): string | Buffer {
  if (pem === undefined) throw mustBe(name, 'a file path or a Buffer', pem);
  return typeof pem === 'string' ? pem : Buffer.from(pem);
}

function describeSource(option: string, pem: Pem | undefined): string {
  return typeof pem === 'string' ? pem : `the option "${option}"`;
}
