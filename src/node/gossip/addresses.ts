import type { LookupAddress } from 'node:dns';
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { MokvError } from '../../shared/errors.ts';
import { invariant } from '../../shared/invariant.ts';
import { type HostPort, isEveryAddress } from '../../shared/net/host-port.ts';
import { debianOwnAddress, ownAddress } from '../config/advertised-addresses.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Endpoint } from './core/messages.ts';
import { bytesOfIp } from './transport/ip-address.ts';

const limits = {
  /** The name of a container may be known some seconds after the container has started. */
  patienceMs: 30_000,
  pauseMs: 250,
} as const;

interface Advertised {
  readonly bindAddress: HostPort;
  readonly advertisedAddress?: HostPort;
  readonly log: Logger;
}

interface Resolver {
  resolve(host: string): Promise<readonly LookupAddress[]>;
  /** The address at which other machines most likely reach one that listens at 0.0.0.0 or ::. */
  ownAddress(bound: string): string | undefined;
  readonly patienceMs: number;
}

const system: Resolver = {
  resolve: (host) => lookup(host, { all: true }),
  ownAddress,
  patienceMs: limits.patienceMs,
};

/**
 * The parts of the endpoint sent to other members that differ from the bound one. Gossip carries addresses and no
 * names, so that a name is looked up, again and again until it has an address. Rejects with UNAVAILABLE when it gets
 * none in time.
 */
export async function advertisedEndpoint(
  { bindAddress, advertisedAddress, log }: Advertised,
  resolver = system,
): Promise<Partial<Endpoint>> {
  if (advertisedAddress === undefined) return {};
  const { host, port } = advertisedAddress;
  if (host === bindAddress.host) return { port };
  if (isIP(host) !== 0) return endpointOf({ host, port });
  const found = await addressesOf(host, resolver, log);
  // When the name has addresses of both families, the one that this node listens to counts.
  const family = isEveryAddress(bindAddress.host) ? 4 : isIP(bindAddress.host);
  const [first] = found.toSorted(
    (a, b) => Number(b.family === family) - Number(a.family === family),
  );
  const listening = isEveryAddress(bindAddress.host)
    ? resolver.ownAddress(bindAddress.host)
    : bindAddress.host;
  const isOwnName = first?.address === debianOwnAddress && isIP(listening ?? '') !== 0;
  const address = (isOwnName ? listening : first?.address) ?? '';
  log.info({ host, address }, 'the address that gossip tells the others');
  return endpointOf({ host: address, port });
}

async function addressesOf(
  host: string,
  { resolve, patienceMs }: Resolver,
  log: Logger,
): Promise<readonly LookupAddress[]> {
  const deadline = performance.now() + patienceMs;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await resolve(host);
    } catch (cause) {
      if (performance.now() >= deadline) throw noAddress(host, cause);
      if (attempt === 1) log.warn({ host }, 'advertise-addr has no address yet: tries again');
    }
    await delay(limits.pauseMs);
  }
}

function noAddress(host: string, cause: unknown): MokvError {
  return new MokvError('UNAVAILABLE', `advertise-addr: the host name ${host} has no address`, {
    hint: 'gossip tells the others an address: give one, or a name that this machine can resolve',
    cause,
  });
}

/** The host must be an IP address. */
export function endpointOf({ host, port }: HostPort): Endpoint {
  const address = bytesOfIp(host);
  invariant(address !== undefined, `${host} is an IP address`);
  return { address, port };
}

/**
 * All addresses of a host that can be reached from the bound address. Rejects with UNAVAILABLE when the host name is
 * unknown.
 */
export async function endpointsOf({ host, port }: HostPort, bound: string): Promise<Endpoint[]> {
  const family = bound === '::' ? 0 : isIP(bound);
  const found = await lookup(host, { all: true, family }).catch((cause: unknown) => {
    throw new MokvError('UNAVAILABLE', `the host name ${host} is unknown`, { cause });
  });
  return found.map(({ address }) => endpointOf({ host: address, port }));
}
