import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { MokvError } from '../../shared/errors.ts';
import { defaultPort, splitEndpoints } from '../../shared/net/host-port.ts';
import { ownValue } from '../../shared/own-value.ts';
import { advice, sh } from '../../shared/text/hint.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { rejectSecret } from '../../shared/text/secret-text.ts';
import type { Access } from './access-file.ts';
import {
  type ConnectionEnvironment,
  type ConnectionFlags,
  parseBoolean,
  systemCa,
  variableNames,
} from './connection-environment.ts';
import { contextFilePath, readContexts } from './context-file.ts';
import { readDevCluster } from './dev-cluster-file.ts';
import { defaultCertDir, readManagedEndpoints } from './local-node.ts';
import type { SavedContext, SavedContexts } from './parse-contexts.ts';
import {
  credentialOf,
  findSetting,
  findTlsSetting,
  type Layer,
  type LayerSettings,
  type ResolvedSecurity,
  rejectConflictingCredentials,
  resolveSecurity,
  type Setting,
  type Sourced,
} from './resolve-security.ts';

export interface AddressOptions extends ConnectionFlags {
  /** Library only: a flag would expose the token in `ps`. */
  readonly token?: string | undefined;
  /** Pins the context to the cluster that responds, replacing any saved cluster ID. */
  readonly pin?: boolean | undefined;
  /**
   * Set if a library caller supplied its own credentials or disabled TLS. The client then never defaults to a running
   * `mokv dev` cluster.
   */
  readonly hasIdentity?: boolean;
}

/** How to reach the cluster, with the source of each setting. */
export interface ResolvedConnection {
  /** The context name. `value` is undefined if no context is in use. */
  readonly context: Sourced<string | undefined>;
  readonly production: boolean;
  readonly endpoints: Sourced<readonly string[]>;
  /** The context's cluster ID, if the context's endpoints are in use. */
  readonly clusterId?: string | undefined;
  /** The file in which the context remembers its cluster's members, if it does. */
  readonly membersFile?: string | undefined;
  readonly security: ResolvedSecurity;
}

export const defaultEndpoints = `127.0.0.1:${defaultPort}`;

const flagNames: Readonly<Record<Setting, string>> = {
  endpoints: 'endpoints',
  cacert: 'cacert',
  cert: 'cert',
  key: 'key',
  tokenFile: 'token-file',
  serverName: 'server-name',
};

/**
 * Resolves connection settings in order of precedence: flags, environment, context, defaults. A context selected by
 * flag overrides the environment, so that `-c test` never connects to a cluster set in a variable. An access file in
 * MOKV_ACCESS replaces the current context.
 */
export async function resolveConnection(
  environment: ConnectionEnvironment,
  options: AddressOptions,
): Promise<ResolvedConnection> {
  const saved = await readContexts(environment);
  const { flags, name } = readFlags(options, environment);
  const isNamed = name !== undefined;
  const variables = layerFromVariables(environment);
  const access = isNamed ? undefined : await readAccessVariable(environment, variables);
  const context = access
    ? { value: undefined, source: accessSource }
    : chosenContext(environment, name, saved);
  const fields = context.value === undefined ? {} : getContext(saved, context.value);
  const contextLayer = access ? layerFromAccess(access) : layerFromContext(context.value, fields);
  const named = [...flags, ...(isNamed ? [contextLayer, variables] : [variables, contextLayer])];
  if (isNamed) rejectAmbiguousToken([...flags, contextLayer], variables, environment);
  const hasOwn = options.hasIdentity || access || context.value !== undefined;
  const all = hasOwn ? named : [...named, layerFromDevCluster(environment, flags, variables)];
  const layers = options.hasIdentity ? all : restrictTokenScope(all, contextLayer);
  const directory = defaultCertDir(environment);
  const security = resolveSecurity(directory, layers);
  rejectDowngrade(security, contextLayer, options);
  const { value, source } = findSetting(layers, 'endpoints') ?? {
    value: await localEndpoints(directory, security, Boolean(hasOwn)),
    source: 'default',
  };
  const hasOtherEndpoints = source !== 'default' && source !== contextLayer.given.endpoints?.source;
  const usesSaved = !options.pin && !hasOtherEndpoints;
  return {
    context,
    production: fields.production === true && !isOverridden(source, security, context),
    endpoints: { value: splitEndpoints(value), source },
    ...(usesSaved && {
      clusterId: (access ?? fields).cluster,
      membersFile: await findMembersFile(environment, fields, security),
    }),
    security,
  };
}

/** Returns the layers of the command's flags and the inherited ones, up to the first that names a context. */
function readFlags(options: AddressOptions, { inherited = [] }: ConnectionEnvironment) {
  const flags = [layerFromFlags(options)];
  let name = options.context;
  for (const outer of inherited) {
    if (name !== undefined) break;
    flags.push(layerFromFlags(outer, outer.source));
    name = outer.context;
  }
  return { flags, name };
}

/** Throws USAGE if MOKV_INSECURE, which may have been exported for another cluster, overrides a context's TLS settings. */
function rejectDowngrade(
  security: ResolvedSecurity,
  context: Layer,
  options: AddressOptions,
): void {
  if (security.type !== 'insecure' || !security.source.startsWith('env ')) return;
  const setting = findTlsSetting(context.given);
  if (setting === undefined || options.hasIdentity) return;
  throw new MokvError('USAGE', `${security.source} would disable TLS for ${setting.source}`, {
    hint: `unset ${variableNames.insecure}; to connect without TLS, pass --insecure (in the library, tls: false)`,
  });
}

/** A context that trusts public CAs remembers nothing, because a former member's next owner could get its token. */
async function findMembersFile(
  environment: ConnectionEnvironment,
  context: SavedContext,
  security: ResolvedSecurity,
): Promise<string | undefined> {
  const path = contextFilePath(environment);
  const isPublic = security.type === 'token' && security.cacert.value === systemCa;
  if (!path || !context.endpoints || isPublic) return undefined;
  return (await import('./members-file.ts')).membersPath(path, context);
}

/** Returns the endpoint of the managed node in `directory` if the client uses its CA, and the usual one otherwise. */
async function localEndpoints(
  directory: string | undefined,
  security: ResolvedSecurity,
  hasOwnCluster: boolean,
): Promise<string> {
  const isLocal =
    !hasOwnCluster &&
    security.type !== 'insecure' &&
    security.cacert.value === `${directory}/ca.pem`;
  return (isLocal && (await readManagedEndpoints(directory))) || defaultEndpoints;
}

/**
 * Throws USAGE if --context selects a context without credentials while the environment provides a token or access
 * file. The context would use the default certificate, which may belong to a different user, so the intended identity
 * is ambiguous.
 */
function rejectAmbiguousToken(
  named: readonly Layer[],
  variables: Layer,
  { access }: ConnectionEnvironment,
): void {
  if (named.some(setsIdentity)) return;
  rejectConflictingCredentials(
    'flag --context',
    access ? accessSource : variables.given.tokenFile?.source,
  );
}

function setsIdentity(layer: Layer): boolean {
  return credentialOf(layer) !== undefined || layer.insecure?.value === true;
}

/**
 * Ensures that a context's token is only sent to that context's servers, because a server that receives a token could
 * use it to impersonate the user. Flags and environment variables may select a subset of the context's endpoints, but
 * cannot add endpoints or change the CA or server name. Settings with lower precedence than the context are ignored.
 */
function restrictTokenScope(layers: readonly Layer[], context: Layer): readonly Layer[] {
  const { tokenFile, endpoints } = context.given;

  if (tokenFile === undefined || layers.find(setsIdentity) !== context) return layers;
  const used = layers.slice(0, layers.indexOf(context) + 1);
  const own = splitEndpoints(endpoints?.value ?? defaultEndpoints);
  for (const setting of ['endpoints', 'cacert', 'serverName'] as const) {
    const given = findSetting(used, setting);
    if (given === undefined || given.value === context.given[setting]?.value) continue;
    if (setting === 'endpoints' && splitEndpoints(given.value).every((one) => own.includes(one)))
      continue;
    const message = `${given.source} could send the token from ${tokenFile.source} to a different cluster`;
    const alternative = tokenFile.content
      ? 'get an access file for that address'
      : `pass ${sh`--token-file=${tokenFile.value}`}`;
    throw new MokvError('USAGE', message, {
      hint: `retry without ${given.source}, or ${alternative}`,
    });
  }
  return used;
}

/** Whether the context has no effect, because the endpoints and the identity come from elsewhere. */
function isOverridden(
  endpointsSource: string,
  security: ResolvedSecurity,
  { value: name }: ResolvedConnection['context'],
): boolean {
  const identity =
    security.type === 'insecure'
      ? [security]
      : [
          security.cacert,
          ...(security.type === 'token' ? [security.token] : [security.cert, security.key]),
        ];
  const own = ['default', `context ${name}`];
  return [{ source: endpointsSource }, ...identity].every(({ source }) => !own.includes(source));
}

function layerFromFlags(options: AddressOptions, source?: string): Layer {
  const insecure = options.insecure
    ? { value: true, source: source ?? 'flag --insecure' }
    : undefined;
  const given = collectSettings(options, (setting) => source ?? `flag --${flagNames[setting]}`);
  const name = 'the option "token"';
  return { insecure, given: withToken(given, inline(options.token, name, name)) };
}

function withToken(given: LayerSettings, token: Sourced<string> | undefined): LayerSettings {
  rejectConflictingCredentials(token?.source, given.tokenFile?.source);
  return token === undefined ? given : { ...given, tokenFile: token };
}

function inline(
  text: string | undefined,
  name: string,
  source: string,
): Sourced<string> | undefined {
  return text === undefined ? undefined : { value: name, source, content: () => Buffer.from(text) };
}

const accessSource = `env ${variableNames.access}`;

async function readAccessVariable(
  { access, context }: ConnectionEnvironment,
  variables: Layer,
): Promise<Access | undefined> {
  if (access === undefined) return undefined;
  rejectConflictingCredentials(accessSource, context && `env ${variableNames.context}`);
  const { parseAccess } = await import('./access-file.ts');
  rejectConflictingCredentials(accessSource, credentialOf(variables)?.source);
  if (variables.insecure?.value)
    rejectConflictingCredentials(accessSource, variables.insecure.source);
  return parseAccess(access, variableNames.access);
}

function layerFromAccess({ endpoints, serverName, ca, cert, key, token }: Access): Layer {
  const part = (text: string | undefined, what: string) =>
    inline(text, `the ${what} in ${variableNames.access}`, accessSource);
  return {
    insecure: { value: false, source: accessSource },
    given: {
      ...collectSettings({ endpoints: endpoints.join(','), serverName }, () => accessSource),
      cacert: part(ca, 'CA') ?? { value: systemCa, source: accessSource },
      cert: part(cert, 'certificate'),
      key: part(key, 'key'),
      tokenFile: part(token, 'token'),
    },
  };
}

function layerFromVariables(environment: ConnectionEnvironment): Layer {
  const { insecure: text, ...texts } = environment;
  const name = variableNames.insecure;
  const source = `env ${name}`;
  const insecure = text === undefined ? undefined : { value: parseBoolean(text, name), source };
  const given = collectSettings(texts, (setting) => `env ${variableNames[setting]}`);
  const token = inline(texts.token, variableNames.token, `env ${variableNames.token}`);
  return { insecure, given: withToken(given, token) };
}

/**
 * Converts a saved context to a settings layer. A context without `insecure` requires TLS.
 */
function layerFromContext(
  name: string | undefined,
  { insecure = false, endpoints, ...files }: SavedContext,
): Layer {
  const source = `context ${name}`;
  const texts = { ...files, endpoints: endpoints?.join(',') };
  return {
    insecure: name === undefined ? undefined : { value: insecure, source },
    given: collectSettings(texts, () => source),
  };
}

export const devSource = 'mokv dev';

/**
 * Returns the settings of a running `mokv dev` cluster. That cluster is the default if there is no current context, no
 * connection environment variable and no local node. The user can still select a subset of its nodes with flags, or
 * supply different credentials.
 */
function layerFromDevCluster(
  environment: ConnectionEnvironment,
  flags: readonly Layer[],
  variables: Layer,
): Layer {
  const directory = defaultCertDir(environment);
  const hasOwn =
    variables.insecure !== undefined ||
    Object.keys(variables.given).some((setting) => setting !== 'tokenFile') ||
    flags.some(({ insecure, given }) => insecure ?? given.cacert) ||
    ['ca.pem', 'data'].some((name) => directory && existsSync(join(directory, name)));
  const cluster = hasOwn ? undefined : readDevCluster(environment);
  const endpoints = findSetting(flags, 'endpoints');
  const chosen = endpoints ? splitEndpoints(endpoints.value) : [];
  const targetsDevCluster = chosen.every((one) =>
    cluster?.endpoints.split(',').includes(one.replace(/^localhost:/, '127.0.0.1:')),
  );
  return {
    insecure: undefined,
    given: collectSettings((targetsDevCluster && cluster) || {}, () => devSource),
  };
}

/** Looks up a context by name. Throws NOT_FOUND with a hint that lists the available contexts. */
export function getContext({ contexts }: SavedContexts, name: string): SavedContext {
  const found = ownValue(contexts, name);
  if (found !== undefined) return found;
  rejectSecret(name, 'the context');
  const names = Object.keys(contexts);
  throw new MokvError('NOT_FOUND', `context ${quoted(name)} not found`, {
    hint:
      names.length === 0
        ? advice`create it with '${sh`mokv context add ${name} -e=HOST:PORT`}'`
        : `available contexts: ${names.join(', ')}`,
  });
}

function chosenContext(
  environment: ConnectionEnvironment,
  flag: string | undefined,
  saved: SavedContexts,
): Sourced<string | undefined> {
  if (flag !== undefined) return { value: flag, source: 'flag --context' };
  if (environment.context !== undefined) {
    return { value: environment.context, source: `env ${variableNames.context}` };
  }
  const value = environment.currentContext ?? saved.current;
  return { value, source: value === undefined ? 'default' : 'mokv context use' };
}

function collectSettings(
  values: Partial<Record<Setting | 'addr', string | undefined>>,
  sourceOf: (setting: Setting) => string,
): LayerSettings {
  const given: LayerSettings = {};
  for (const setting of Object.keys(flagNames) as Setting[]) {
    const value = values[setting] ?? (setting === 'endpoints' ? values.addr : undefined);
    if (value === undefined) continue;
    const source = sourceOf(setting);
    rejectSecret(value, source);
    given[setting] = { value, source };
  }
  return given;
}
