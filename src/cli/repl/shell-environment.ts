import {
  type AddressOptions,
  devSource,
  type ResolvedConnection,
  resolveConnection,
} from '../../client/contexts/resolve-connection.ts';
import type { Environment } from '../environment.ts';

/**
 * Returns the environment in which the commands of a shell reach the cluster that its flags name. A
 * context from a flag takes precedence over the variables.
 */
export function environmentFor(environment: Environment, options: AddressOptions): Environment {
  const { context, endpoints = options.addr, cacert, cert, key, tokenFile, serverName } = options;
  const insecure = options.insecure ? 'true' : undefined;
  const identity = { cacert, cert, key, tokenFile, serverName };
  const isIdentityGiven = Object.values(identity).some((value) => value !== undefined);
  const replacesAll = context !== undefined || insecure !== undefined;
  return {
    ...environment,
    // As variables, the credential of a flag and another one would contradict each other.
    ...((replacesAll || cert || key || tokenFile) && { token: undefined, tokenFile: undefined }),
    ...(tokenFile && { cert: undefined, key: undefined }),
    ...(replacesAll && { access: undefined }),
    ...chosen({ context, endpoints }, context !== undefined),
    ...chosen(identity, replacesAll),
    // The certificates of flags replace an insecure setting of a variable, and the other way round.
    ...chosen({ insecure }, context !== undefined || isIdentityGiven),
  };
}

/** Like `environmentFor`, but it also rejects flags that contradict a variable, and keeps a `mokv dev` cluster in use. */
export async function shellEnvironment(
  environment: Environment,
  options: AddressOptions,
): Promise<Environment> {
  const connection = await resolveConnection(environment, options);
  const withFlags = environmentFor(environment, options);
  const isChanged = Object.entries(withFlags).some(
    ([key, value]) => value !== environment[key as keyof Environment],
  );
  return isChanged ? withDevSettings(withFlags, connection) : withFlags;
}

/** A `mokv dev` cluster is the default only while no connection variable is set, so its settings must become variables too. */
export function withDevSettings(
  environment: Environment,
  { endpoints, security }: ResolvedConnection,
): Environment {
  const settings = Object.entries({
    ...security,
    endpoints: { ...endpoints, value: endpoints.value.join() },
  });
  const ofDev = settings.flatMap(([name, setting]) =>
    typeof setting === 'object' && setting.source === devSource ? [[name, setting.value]] : [],
  );
  return { ...environment, ...Object.fromEntries(ofDev) };
}

/** The context to show as the name of the cluster. Endpoints from a flag or a variable may be those of any other. */
export function shownContext({
  context,
  endpoints,
  production,
}: ResolvedConnection): string | undefined {
  return production || !/^(flag|env)/.test(endpoints.source) ? context.value : undefined;
}

/** The flags that are given; with `replacesAll` also the undefined ones. */
function chosen<Flags extends object>(flags: Flags, replacesAll: boolean): Partial<Flags> {
  return replacesAll
    ? flags
    : (Object.fromEntries(
        Object.entries(flags).filter(([, value]) => value !== undefined),
      ) as Partial<Flags>);
}
