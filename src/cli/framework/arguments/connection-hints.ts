import { existsSync } from 'node:fs';
import { unreachableHint } from '../../../client/connection/connection-failure.ts';
import { readDevCluster } from '../../../client/contexts/dev-cluster-file.ts';
import { defaultCertDir, systemCertDir } from '../../../client/contexts/local-node.ts';
import { devSource, type ResolvedConnection } from '../../../client/contexts/resolve-connection.ts';
import { hintOf, type MokvError } from '../../../shared/errors.ts';
import { errorChain } from '../../../shared/failures.ts';
import { isMissingFile, missingPathOf } from '../../../shared/files/file-error.ts';
import { formatHostPort, parseEndpoint } from '../../../shared/net/host-port.ts';
import { advice, type Hint, sh } from '../../../shared/text/hint.ts';
import { shellWord } from '../../../shared/text/shell-word.ts';
import { type Environment, variableNames } from '../environment.ts';

/**
 * Returns a hint for a failed connection, based on where the connection settings came from. Returns undefined for other
 * failures, or if the error already has a better hint.
 */
export function noClusterHint(
  error: MokvError,
  connection: ResolvedConnection,
  environment: Environment,
): Hint | undefined {
  // Keep a more specific hint set by the command.
  if (hintOf(error) !== unreachableHint && !isMissingFile(error)) return undefined;
  const { endpoints, security } = connection;
  const missing = missingFileSource(error, connection);
  if (endpoints.source === devSource || (missing === undefined && !isRefused(error, connection))) {
    return undefined;
  }
  const source = missing ?? endpoints.source;
  const fix = connectionHint(source, environment, missing === undefined ? 'address' : 'path');
  const dev = readDevCluster(environment);
  if (dev === undefined) return fix;
  // Don't suggest environment variables when a flag would override them.
  const sources = [source, endpoints.source, connection.context.source];
  if (security.type === 'insecure' || sources.some((one) => one.startsWith('flag '))) {
    return advice`${fix ?? hintOf(error)}; 'mokv dev' is running at ${dev.endpoints}, with TLS`;
  }
  const variables = (['endpoints', 'cacert', 'cert', 'key'] as const).map(
    (name) => `${variableNames[name]}=${shellWord(dev[name])}`,
  );
  // Suggest the dev cluster, but never fall back to it automatically: it is temporary, so writes to it would be lost.
  return advice`${fix ?? hintOf(error)}; to use the running 'mokv dev' instead, run in your shell: export ${variables.join(' ')}`;
}

/** Whether one of the configured endpoints (as opposed to another member) refused the connection. */
function isRefused(error: MokvError, { endpoints }: ResolvedConnection): boolean {
  const refused = errorChain(error).flatMap(({ metadata }) => metadata.refused?.split(',') ?? []);
  return endpoints.value.some((one) => refused.includes(formatHostPort(parseEndpoint(one))));
}

/** Returns the source (such as a flag, variable or context) of the path to a missing CA, certificate or key file. */
function missingFileSource(error: MokvError, { security }: ResolvedConnection): string | undefined {
  if (security.type === 'insecure' || !isMissingFile(error)) return undefined;
  const own = security.type === 'token' ? [] : [security.cert, security.key];
  return [security.cacert, ...own].find(({ value }) => value === missingPathOf(error))?.source;
}

function connectionHint(
  source: string,
  environment: Environment,
  what: 'address' | 'path',
): Hint | undefined {
  const [kind, name = ''] = source.split(' ');
  const check = what === 'path' ? 'check the path' : unreachableHint;
  if (kind === 'flag') return `${check} in ${name}`;
  if (kind === 'context')
    return advice`${check} in context ${name} ('${sh`mokv context show ${name}`}')`;
  if (kind === 'env') {
    const names = (['endpoints', 'cacert', 'cert', 'key', 'access'] as const)
      .filter((key) => environment[key] !== undefined)
      .map((key) => variableNames[key]);
    return `${check} in ${name}, or if that cluster no longer exists, run in your shell: unset ${names.join(' ')}`;
  }
  if (kind !== 'default') return undefined;
  if (what === 'path') return serviceCredentialsHint();
  const isService = defaultCertDir(environment) === systemCertDir;
  return advice`start your node with '${isService ? 'systemctl start mokv' : sh`mokv serve`}'`;
}

function serviceCredentialsHint(): string | undefined {
  const isEnabled = existsSync('/etc/systemd/system/multi-user.target.wants/mokv.service');
  if (process.getuid?.() === 0 && existsSync(systemCertDir))
    return "to set up this machine's node, run 'sudo mokv init'; to reach an existing cluster, run 'mokv context import FILE' with an access file";
  if (!isEnabled) return undefined;
  return `run 'mokv context import FILE' with an access file; on a managed node, sudo also works (it uses ${systemCertDir})`;
}
