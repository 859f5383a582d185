import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { isIP, isIPv4 } from 'node:net';
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import { MokvError } from '../../shared/errors.ts';
import {
  defaultGossipPort,
  formatHostPort,
  type HostPort,
  isLoopback,
  isWildcardAddress,
} from '../../shared/net/host-port.ts';
import type { AdvertisedAddress } from './value-rules.ts';

/** Debian's /etc/hosts maps the hostname to this loopback address, which other machines cannot reach. */
export const debianHostnameAddress = '127.0.1.1';

/** The addresses that the node advertises to peers and clients. */
export interface AdvertisedValues {
  readonly 'advertise-addr': HostPort;
  readonly 'advertise-rpc-addr': HostPort;
  readonly 'advertise-client-addr': HostPort;
}

/** The setting behind each field of `NodeConfig.advertised`. */
export const advertisedKeys = {
  gossip: 'advertise-addr',
  rpc: 'advertise-rpc-addr',
  clients: 'advertise-client-addr',
} as const;

type ConfiguredAddresses = {
  readonly [Name in keyof AdvertisedValues]: AdvertisedAddress | undefined;
} & {
  readonly 'bind-addr': HostPort;
  readonly 'rpc-port': number;
};

/**
 * Resolves the advertised addresses, deriving unset ones from the configured ones and the bind address. For a wildcard
 * bind address (0.0.0.0 or ::), picks one of the machine's addresses.
 * @throws CONFIG if the machine has no address.
 */
export function advertisedValues(
  values: ConfiguredAddresses,
  chosen: (bound: string) => string | undefined = detectLocalAddress,
): AdvertisedValues {
  const bound = values['bind-addr'];
  const gossip = withDefaultPort(
    values['advertise-addr'] ?? advertisedHost(bound, chosen),
    bound.port,
  );
  const rpc = withDefaultPort(
    values['advertise-rpc-addr'] ?? { host: gossip.host },
    values['rpc-port'],
  );
  return {
    'advertise-addr': gossip,
    'advertise-rpc-addr': rpc,
    'advertise-client-addr': withDefaultPort(values['advertise-client-addr'] ?? rpc, rpc.port),
  };
}

/** Lists the advertised addresses that `advertisedValues` derives from one of the machine's addresses. */
export function detectedAddresses(values: ConfiguredAddresses): (keyof typeof advertisedKeys)[] {
  if (!isWildcardAddress(values['bind-addr'].host) || values['advertise-addr']) return [];
  if (values['advertise-rpc-addr']) return ['gossip'];
  return values['advertise-client-addr'] ? ['gossip', 'rpc'] : ['gossip', 'rpc', 'clients'];
}

function withDefaultPort(
  { host, port }: Partial<AdvertisedAddress> & Pick<AdvertisedAddress, 'host'>,
  defaultPort: number,
): HostPort {
  return { host, port: port ?? defaultPort };
}

function advertisedHost(
  bound: HostPort,
  chosen: (bound: string) => string | undefined,
): Pick<AdvertisedAddress, 'host'> {
  if (!isWildcardAddress(bound.host)) return bound;
  const host = chosen(bound.host);
  if (host !== undefined) return { host };
  const message = `bind-addr ${formatHostPort(bound)} is a wildcard, but this machine has no address to advertise`;
  throw new MokvError('CONFIG', message, {
    hint: 'set advertise-addr to a host name or IP address that other nodes can reach',
  });
}

type Interfaces = Readonly<Record<string, readonly Address[] | undefined>>;
type Address = Pick<NetworkInterfaceInfo, 'address' | 'internal'>;

/** The kernel's routing tables. A table is empty if its /proc file is missing. */
interface Routes {
  /** The content of /proc/net/route. */
  readonly ipv4: string;
  /** The content of /proc/net/ipv6_route. */
  readonly ipv6: string;
}

/**
 * Picks the local address that other machines are most likely to reach, or undefined if there is none. `bound` is
 * 0.0.0.0 or ::. Reads only local tables and sends no packets.
 */
export function detectLocalAddress(bound: string): string | undefined {
  const routes = {
    ipv4: readProcFile('/proc/net/route'),
    ipv6: readProcFile('/proc/net/ipv6_route'),
  };
  return chooseAddress(networkInterfaces(), routes, bound);
}

/** Returns the bind-addr that opens a node to this machine's network, quoted for a shell. */
export function suggestBindAddress(port: number, own = detectLocalAddress('::')): string {
  return own === undefined || isIPv4(own) || isLoopback(own) ? `0.0.0.0:${port}` : `"[::]:${port}"`;
}

/**
 * Returns the local address of the route to the first remote IP address that has a route. This is only a guess, because
 * a default route matches any address. Connecting a UDP socket sends no packets.
 */
export async function localAddressToward(hosts: readonly string[]): Promise<string | undefined> {
  for (const host of hosts.filter((one) => isIP(one) !== 0 && !isLoopback(one))) {
    const socket = createSocket(isIPv4(host) ? 'udp4' : 'udp6');
    socket.connect(defaultGossipPort, host);
    const address = await once(socket, 'connect').then(
      () => socket.address().address,
      () => undefined,
    );
    socket.close();
    if (address !== undefined && !isWildcardAddress(address)) return address;
  }
  return undefined;
}

/** Lists the addresses that a listener on 0.0.0.0 or :: accepts connections at. */
export function interfaceAddresses(bound: string): string[] {
  return Object.values(networkInterfaces())
    .flatMap((addresses = []) => addresses.map(({ address }) => address))
    .filter((address) => isUsable(address, bound));
}

function isUsable(address: string, bound: string): boolean {
  return !isLinkLocal(address) && (bound !== '0.0.0.0' || isIPv4(address));
}

/** Bridges for a machine's own containers and VMs, which other machines cannot reach. */
const localBridge = /^(docker|podman|cni|cni-podman|virbr|lxcbr|lxdbr)\d+$|^br-[0-9a-f]{12}$/;

/**
 * Prefers the default route's interface, then other interfaces, then local bridges, then loopback. Within each group,
 * prefers IPv4.
 */
export function chooseAddress(
  interfaces: Interfaces,
  routes: Routes,
  bound: string,
): string | undefined {
  const [default4, default6] = [defaultInterface4(routes.ipv4), defaultInterface6(routes.ipv6)];
  const candidates = Object.entries(interfaces).flatMap(([name, addresses = []]) =>
    addresses.map(({ address, internal }) => {
      const isV4 = isIPv4(address);
      const isDefaultRoute = name === (isV4 ? default4 : default6);
      const group = [
        !internal && isDefaultRoute,
        !internal && !localBridge.test(name),
        !isLoopback(address),
        true,
      ];
      return { address, rank: 2 * group.indexOf(true) + (isV4 ? 0 : 1) };
    }),
  );
  return candidates
    .filter(({ address }) => isUsable(address, bound))
    .sort((a, b) => a.rank - b.rank)[0]?.address;
}

/**
 * Whether the address is link-local, and therefore unusable without specifying an interface (RFC 3927, RFC 4291
 * §2.5.6).
 */
function isLinkLocal(address: string): boolean {
  return address.startsWith('169.254.') || /^fe[89ab]/i.test(address);
}

/**
 * Returns the default route's interface from /proc/net/route. Columns: interface, destination, gateway, flags, two
 * counters, metric, mask.
 */
function defaultInterface4(table: string): string | undefined {
  const routes = parseRows(table).flatMap(([name, destination, , , , , metric, mask]) =>
    destination === '00000000' && mask === '00000000' ? [{ name, metric: Number(metric) }] : [],
  );
  return lowestMetric(routes);
}

/**
 * Returns the default route's interface from /proc/net/ipv6_route. Columns: destination and prefix length, source and
 * prefix length, next hop, metric, two counters, flags, interface.
 */
function defaultInterface6(table: string): string | undefined {
  const routes = parseRows(table).flatMap((row) => {
    const [destination = '', length, , , , metric = '', , , , name] = row;
    const isDefault = /^0+$/.test(destination) && length === '00' && name !== 'lo';
    return isDefault ? [{ name, metric: Number.parseInt(metric, 16) }] : [];
  });
  return lowestMetric(routes);
}

function lowestMetric(
  routes: readonly { readonly name: string | undefined; readonly metric: number }[],
): string | undefined {
  return routes.toSorted((a, b) => a.metric - b.metric)[0]?.name;
}

function parseRows(table: string): readonly (readonly string[])[] {
  return table.split('\n').map((line) => line.trim().split(/\s+/));
}

function readProcFile(path: string): string {
  try {
    return readFileSync(path, 'latin1');
  } catch {
    // The file exists only on Linux, and some containers hide it.
    return '';
  }
}
