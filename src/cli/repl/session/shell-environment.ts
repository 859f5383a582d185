import {
  type AddressOptions,
  devSource,
  type ResolvedConnection,
  resolveConnection,
} from '../../../client/contexts/resolve-connection.ts';
import type { Environment } from '../../framework/environment.ts';

/**
 * Applies the REPL's connection flags to the environment used by its commands. A context given by flag overrides
 * environment variables.
 */
export function environmentFor(environment: Environment, options: AddressOptions): Environment {
  const { context, endpoints = options.addr, cacert, cert, key, tokenFile, serverName } = options;
  const insecure = options.insecure ? 'true' : undefined;
  const identity = { cacert, cert, key, tokenFile, serverName };
  const isIdentityGiven = Object.values(identity).some((value) => value !== undefined);
  const replacesAll = context !== undefined || insecure !== undefined;
  return {
    ...environment,
    // Clear inherited credentials, which would conflict with credentials given by flag.
    ...((replacesAll || cert || key || tokenFile) && { token: undefined, tokenFile: undefined }),
    ...(tokenFile && { cert: undefined, key: undefined }),
    ...(replacesAll && { access: undefined }),
    ...pickOverrides({ context, endpoints }, context !== undefined),
    ...pickOverrides(identity, replacesAll),
    // Certificate flags override an insecure setting from the environment, and vice versa.
    ...pickOverrides({ insecure }, context !== undefined || isIdentityGiven),
    ...(insecure && { isInsecureFlag: true }),
  };
}

/**
 * Like `environmentFor`, but also rejects flags that conflict with an environment variable, and preserves a `mokv dev`
 * connection.
 */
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

/**
 * Copies the connection settings of an auto-detected `mokv dev` cluster into the environment. They would otherwise be
 * lost, because setting any connection variable disables auto-detection.
 */
export function withDevSettings(
  environment: Environment,
  { endpoints, security }: ResolvedConnection,
): Environment {
  const settings = Object.entries({
    ...security,
    endpoints: { ...endpoints, value: endpoints.value.join() },
  });
  const devSettings = settings.flatMap(([name, setting]) =>
    typeof setting === 'object' && setting.source === devSource ? [[name, setting.value]] : [],
  );
  return { ...environment, ...Object.fromEntries(devSettings) };
}

/** Returns the flags that are set. With `replacesAll`, includes unset flags so that they clear inherited values. */
function pickOverrides<Flags extends object>(flags: Flags, replacesAll: boolean): Partial<Flags> {
  return replacesAll
    ? flags
    : (Object.fromEntries(
        Object.entries(flags).filter(([, value]) => value !== undefined),
      ) as Partial<Flags>);
}
