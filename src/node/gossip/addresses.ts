import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { MokvError } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import { invariant } from '../../shared/invariant.ts';
import { type HostPort, isWildcardAddress } from '../../shared/net/host-port.ts';
import { type Addresses, resolver } from '../../shared/net/resolver.ts';
import { debianHostnameAddress, detectLocalAddress } from '../config/advertised-addresses.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Endpoint } from './core/messages.ts';
import { parseIp } from './transport/ip-address.ts';

const limits = {
  /** How long to retry DNS lookups. A container's host name may not resolve until a few seconds after it starts. */
  resolveTimeoutMs: 30_000,
  pauseMs: 250,
} as const;

interface Advertised {
  readonly bindAddress: HostPort;
  readonly advertisedAddress?: HostPort;
  readonly log: Logger;
}

interface Network {
  resolve(host: string, family: number): Promise<Addresses>;
  /** Best guess at this machine's reachable address when bound to 0.0.0.0 or ::. */
  ownAddress(bound: string): string | undefined;
  readonly resolveTimeoutMs: number;
}

const system: Network = {
  resolve: (host, family) => resolveFamily(host, family).catch(() => resolver.resolve(host)),
  ownAddress: detectLocalAddress,
  resolveTimeoutMs: limits.resolveTimeoutMs,
};

/**
 * Returns the parts of the advertised endpoint that differ from the bound endpoint. Gossip carries only IP addresses,
 * so a host name is resolved, with retries. Rejects with UNAVAILABLE if it does not resolve in time.
 */
export async function advertisedEndpoint(
  { bindAddress, advertisedAddress, log }: Advertised,
  network = system,
): Promise<Partial<Endpoint>> {
  if (advertisedAddress === undefined) return {};
  const { host, port } = advertisedAddress;
  if (host === bindAddress.host) return { port };
  if (isIP(host) !== 0) return toEndpoint({ host, port });
  // If the name has both IPv4 and IPv6 addresses, prefer the family this node listens on.
  const family = isWildcardAddress(bindAddress.host) ? 4 : isIP(bindAddress.host);
  const found = await resolveWithRetries(host, family, network, log);
  const [first] = found.toSorted(
    (a, b) => Number(b.family === family) - Number(a.family === family),
  );
  const listening = isWildcardAddress(bindAddress.host)
    ? network.ownAddress(bindAddress.host)
    : bindAddress.host;
  const isOwnName = first?.address === debianHostnameAddress && isIP(listening ?? '') !== 0;
  const address = (isOwnName ? listening : first?.address) ?? '';
  log.info({ host, address }, 'the address that gossip tells the others');
  return toEndpoint({ host: address, port });
}

async function resolveWithRetries(
  host: string,
  family: number,
  { resolve, resolveTimeoutMs }: Network,
  log: Logger,
): Promise<Addresses> {
  const deadline = performance.now() + resolveTimeoutMs;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await resolve(host, family);
    } catch (cause) {
      if (performance.now() >= deadline) throw unresolvedHostError(host, cause);
      if (attempt === 1) log.warn({ host }, 'advertise-addr has no address yet: tries again');
    }
    await delay(limits.pauseMs);
  }
}

function unresolvedHostError(host: string, cause: unknown): MokvError {
  return new MokvError('UNAVAILABLE', `advertise-addr: cannot resolve host name ${host}`, {
    hint: 'set advertise-addr to an IP address, or to a host name that this machine can resolve',
    cause,
  });
}

/** The host must be an IP address. */
export function toEndpoint({ host, port }: HostPort): Endpoint {
  const address = parseIp(host);
  invariant(address !== undefined, `${host} is an IP address`);
  return { address, port };
}

/**
 * Resolves a host to all its endpoints that are reachable from the bound address. Rejects with UNAVAILABLE if the
 * lookup fails.
 */
export async function resolveEndpoints(
  { host, port }: HostPort,
  bound: string,
): Promise<Endpoint[]> {
  const family = bound === '::' ? 0 : isIP(bound);
  const found = await resolveFamily(host, family).catch((cause: unknown) => {
    throw new MokvError('UNAVAILABLE', `cannot resolve host name ${host}`, { cause });
  });
  return found.map(({ address }) => toEndpoint({ host: address, port }));
}

/** `family` is 4, 6 or, for both, 0. */
async function resolveFamily(host: string, family: number): Promise<Addresses> {
  const all = await resolver.resolve(host).catch((error: unknown) => {
    if (family === 0 || errnoCodeOf(error) !== 'ENOTFOUND') throw error;
    return [];
  });
  const usable = all.filter((one) => !family || one.family === family);
  // The shared result omits a family for which this machine has only a loopback address.
  return usable.length > 0 ? usable : resolver.resolve(host, { family });
}
