import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/quoted.ts';
import { type ConnectionEnvironment, variableNames } from './connection-environment.ts';
import { readContexts } from './context-file.ts';
import { readDevCluster } from './dev-cluster-file.ts';
import type { SavedContext, SavedContexts } from './parse-contexts.ts';

/** The flags for the addresses of the cluster and the identity of the caller. */
export interface AddressOptions {
  /** Name of a saved context. */
  readonly context?: string | undefined;
  readonly endpoints?: string | undefined;
  readonly addr?: string | undefined;
  readonly cacert?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly serverName?: string | undefined;
  readonly insecure?: boolean | undefined;
  /** The context gets the id of the cluster that answers, whatever it had before. */
  readonly pin?: boolean | undefined;
  /** A program has its own certificates, or wants none. They fit no cluster of `mokv dev`. */
  readonly hasIdentity?: boolean;
}

export type ResolvedSecurity =
  | {
      readonly type: 'tls';
      readonly cacert: Sourced<string>;
      readonly cert: Sourced<string>;
      readonly key: Sourced<string>;
      readonly serverName: Sourced<string | undefined>;
    }
  | { readonly type: 'insecure'; readonly source: string };

/** How to reach the cluster, with the source of each setting. */
export interface ResolvedConnection {
  /** The name of the context; its value is undefined when none is in use. */
  readonly context: Sourced<string | undefined>;
  readonly production: boolean;
  readonly endpoints: Sourced<readonly string[]>;
  /** The cluster id of the context, when its endpoints are used. */
  readonly clusterId: string | undefined;
  readonly security: ResolvedSecurity;
}

export const defaultEndpoints = '127.0.0.1:8400';

type Setting = 'endpoints' | 'cacert' | 'cert' | 'key' | 'serverName';
const flagNames: Readonly<Record<Setting, string>> = {
  endpoints: 'endpoints',
  cacert: 'cacert',
  cert: 'cert',
  key: 'key',
  serverName: 'server-name',
};

type Given = Partial<Record<Setting, Sourced<string>>>;

interface Layer extends SecurityLayer {
  readonly given: Given;
}

/**
 * Flags take precedence over the environment, that over the context, and that over the defaults. But a context that a
 * flag names takes precedence over the environment: `-c test` must not reach the cluster that a variable names.
 */
export async function resolveConnection(
  environment: ConnectionEnvironment,
  options: AddressOptions,
): Promise<ResolvedConnection> {
  const saved = await readContexts(environment);
  const context = chosenContext(environment, options, saved);
  const fields = context.value === undefined ? {} : contextNamed(saved, context.value);
  const flags = layerOfFlags(options);
  const variables = layerOfVariables(environment);
  const ofContext = layerOfContext(context.value, fields);
  const named =
    options.context !== undefined ? [flags, ofContext, variables] : [flags, variables, ofContext];
  const hasOwn = options.hasIdentity || Object.keys(saved.contexts).length > 0;
  const layers = hasOwn ? named : [...named, layerOfDevCluster(environment, flags, variables)];
  const find = (setting: Setting): Sourced<string> | undefined =>
    layers.map(({ given }) => given[setting]).find((given) => given !== undefined);
  const { value: endpoints, source } = find('endpoints') ?? {
    value: defaultEndpoints,
    source: 'default',
  };
  const security = resolveSecurity(environment, layers, find);
  const isElsewhere = source !== 'default' && source !== `context ${context.value}`;
  return {
    context,
    production: fields.production === true && !isReplaced(source, security, context),
    endpoints: { value: endpoints.split(',').map((text) => text.trim()), source },
    clusterId: options.pin || isElsewhere ? undefined : fields.cluster,
    security,
  };
}

function resolveSecurity(
  environment: ConnectionEnvironment,
  layers: readonly Layer[],
  find: (setting: Setting) => Sourced<string> | undefined,
): ResolvedSecurity {
  const source = insecureBy(layers);
  if (source !== undefined) return { type: 'insecure', source };
  const file = (setting: 'cacert' | 'cert' | 'key', name: string): Sourced<string> =>
    find(setting) ?? { value: inHome(environment, name, setting), source: 'default' };
  return {
    type: 'tls',
    cacert: file('cacert', 'ca.pem'),
    cert: file('cert', 'root-client.pem'),
    key: file('key', 'root-client-key.pem'),
    serverName: find('serverName') ?? { value: undefined, source: 'default' },
  };
}

/** Whether the context has no effect, because the endpoints and the identity come from elsewhere. */
function isReplaced(
  endpointsSource: string,
  security: ResolvedSecurity,
  { value: name }: ResolvedConnection['context'],
): boolean {
  const identity =
    security.type === 'insecure'
      ? [security.source]
      : [security.cacert, security.cert, security.key].map(({ source }) => source);
  const own = ['default', `context ${name}`];
  return [endpointsSource, ...identity].every((source) => !own.includes(source));
}

function layerOfFlags(options: AddressOptions): Layer {
  const insecure = options.insecure ? { value: true, source: 'flag --insecure' } : undefined;
  return { insecure, given: givenBy(options, (setting) => `flag --${flagNames[setting]}`) };
}

function layerOfVariables(environment: ConnectionEnvironment): Layer {
  const { insecure: text, ...texts } = environment;
  const name = variableNames.insecure;
  const insecure =
    text === undefined ? undefined : { value: parseInsecure(text, name), source: `env ${name}` };
  return { insecure, given: givenBy(texts, (setting) => `env ${variableNames[setting]}`) };
}

/** A context without `insecure` requires TLS, and no variable may turn that off. */
function layerOfContext(
  name: string | undefined,
  { insecure = false, endpoints, cacert, cert, key, serverName }: SavedContext,
): Layer {
  const source = `context ${name}`;
  const texts = { endpoints: endpoints?.join(','), cacert, cert, key, serverName };
  return {
    insecure: name === undefined ? undefined : { value: insecure, source },
    given: givenBy(texts, () => source),
  };
}

export const devSource = 'mokv dev';

/**
 * The cluster of `mokv dev` stands in for the defaults of a user who has no context, no variables and no node. Flags may
 * choose some of its nodes, or another user.
 */
function layerOfDevCluster(
  environment: ConnectionEnvironment,
  flags: Layer,
  variables: Layer,
): Layer {
  const { home } = environment;
  const hasOwn =
    variables.insecure !== undefined ||
    Object.keys(variables.given).length > 0 ||
    (flags.insecure ?? flags.given.cacert) !== undefined ||
    ['ca.pem', 'data'].some((name) => home !== undefined && existsSync(join(home, '.mokv', name)));
  const cluster = hasOwn ? undefined : readDevCluster(environment);
  const chosen = flags.given.endpoints?.value.split(',') ?? [];
  const isMeant = chosen.every((one) => cluster?.endpoints.split(',').includes(one.trim()));
  return { insecure: undefined, given: givenBy((isMeant && cluster) || {}, () => devSource) };
}

/** Throws NOT_FOUND if no context has this name, and lists the others in the hint. */
export function contextNamed({ contexts }: SavedContexts, name: string): SavedContext {
  const found = Object.hasOwn(contexts, name) ? contexts[name] : undefined;
  if (found !== undefined) return found;
  const names = Object.keys(contexts);
  throw new MokvError('NOT_FOUND', `there is no context ${quoted(name)}`, {
    hint:
      names.length === 0
        ? `make it with 'mokv context add ${name} -e HOST:PORT'`
        : `there is ${names.join(', ')}`,
  });
}

function chosenContext(
  environment: ConnectionEnvironment,
  options: AddressOptions,
  saved: SavedContexts,
): Sourced<string | undefined> {
  if (options.context !== undefined) return { value: options.context, source: 'flag --context' };
  if (environment.context !== undefined) {
    return { value: environment.context, source: `env ${variableNames.context}` };
  }
  return saved.current === undefined
    ? { value: undefined, source: 'default' }
    : { value: saved.current, source: 'mokv context use' };
}

function givenBy(
  values: Partial<Record<Setting | 'addr', string | undefined>>,
  sourceOf: (setting: Setting) => string,
): Given {
  const given: Given = {};
  for (const setting of Object.keys(flagNames) as Setting[]) {
    const value = values[setting] ?? (setting === 'endpoints' ? values.addr : undefined);
    if (value !== undefined) given[setting] = { value, source: sourceOf(setting) };
  }
  return given;
}

function inHome({ home }: ConnectionEnvironment, name: string, flag: string): string {
  if (home !== undefined) return join(home, '.mokv', name);
  throw new MokvError('CONFIG', `there is no home directory to look for ${name} in`, {
    hint: `name the file with --${flag}`,
  });
}

/** Where a setting came from, e.g. `flag --cert`, `env MOKV_CERT`, `context prod` or `default`. */
export interface Sourced<Value> {
  readonly value: Value;
  readonly source: string;
}

const identitySettings = ['cacert', 'cert', 'key', 'serverName'] as const;

/** What one source, such as the flags or a context, says about TLS. */
interface SecurityLayer {
  readonly insecure: Sourced<boolean> | undefined;
  readonly given: Partial<Record<(typeof identitySettings)[number], Sourced<string>>>;
}

/**
 * The source that turns TLS off; undefined when TLS is on. The first layer that says anything about it decides: a flag
 * with a certificate overrides an `insecure` of the environment, and the other way round. USAGE when one layer has
 * both.
 */
function insecureBy(layers: readonly SecurityLayer[]): string | undefined {
  for (const { insecure, given } of layers) {
    const identity = identitySettings.map((name) => given[name]).find((one) => one !== undefined);
    if (insecure?.value && identity !== undefined) throw contradiction(insecure, identity);
    if (insecure !== undefined) return insecure.value ? insecure.source : undefined;
    if (identity !== undefined) return undefined;
  }
  return undefined;
}

/** Reads `true` or `false`; USAGE for any other value of the variable. */
function parseInsecure(text: string, name: string): boolean {
  if (text === 'true' || text === 'false') return text === 'true';
  throw new MokvError('USAGE', `${name}: expected true or false, got ${quoted(text)}`);
}

function contradiction(insecure: Sourced<boolean>, identity: Sourced<string>): MokvError {
  return new MokvError('USAGE', `${insecure.source} and ${identity.source} contradict each other`, {
    hint: 'without TLS there are no certificates: give the one or the other',
  });
}
