import { networkInterfaces } from 'node:os';
import { within } from '../../shared/async/within.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { errnoCodeOf } from '../../shared/files/file-error.ts';
import {
  formatHostPort,
  type HostPort,
  isLoopback,
  isWildcardAddress,
} from '../../shared/net/host-port.ts';
import { isRaftPort } from '../replica/transport/dial-peer.ts';
import { resolveEndpoints } from './addresses.ts';
import { decodeTags } from './core/codec/tags.ts';
import type { Endpoint } from './core/messages.ts';
import type { Member } from './core/output.ts';
import { readKeyFile } from './key-file.ts';
import { formatIp } from './transport/ip-address.ts';
import { dialExchange } from './transport/stream-client.ts';
import { streamErrors } from './transport/stream-framer.ts';

export interface ProbeOptions {
  readonly bound: HostPort;
  readonly advertised: HostPort;
  readonly keyFile: string | undefined;
  /** Applies to each step: the DNS lookup, the exchange and the check for an RPC port. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

export type SeenMember = Pick<Member, 'name' | 'status' | 'tags' | 'address' | 'port'>;

export type SeedFault =
  | keyof typeof streamErrors
  | 'unresolved'
  | 'refused'
  | 'unreachable'
  | 'rpcPort'
  | 'otherProtocol';

/** What was found at one of the addresses that a seed resolves to. */
export type SeedReport = { readonly seed: HostPort } & (
  | { readonly type: 'pool'; readonly isRemote: boolean; readonly alive: readonly SeenMember[] }
  | { readonly type: 'self' }
  | { readonly type: 'fault'; readonly fault: SeedFault }
);

/**
 * Finds out what listens at each seed, in order. The request is a push/pull without members, so it reads the remote
 * pool without joining or changing it.
 */
export async function probeSeeds(
  seeds: readonly HostPort[],
  options: ProbeOptions,
): Promise<SeedReport[]> {
  const reports = seeds.map(async (seed): Promise<SeedReport[]> => {
    if (formatHostPort(seed) === formatHostPort(options.advertised))
      return [{ seed, type: 'self' }];
    const lookup = resolveEndpoints(seed, options.bound.host).catch(() => undefined);
    const endpoints = await within(options.timeoutMs, lookup);
    if (endpoints === undefined) return [{ seed, type: 'fault', fault: 'unresolved' }];
    return Promise.all(endpoints.map((endpoint) => probeEndpoint(seed, endpoint, options)));
  });
  return (await Promise.all(reports)).flat();
}

async function probeEndpoint(
  seed: HostPort,
  to: Endpoint,
  options: ProbeOptions,
): Promise<SeedReport> {
  const { keyFile, timeoutMs, signal } = options;
  const target = { host: formatIp(to.address), port: to.port };
  if (isSelf(target, options)) return { seed, type: 'self' };
  const keyring = keyFile === undefined ? undefined : await readKeyFile(keyFile);
  const request = { type: 'pushPull', isJoin: false, nodes: [], userState: undefined } as const;
  signal.throwIfAborted();
  try {
    const response = await dialExchange(
      { type: 'pushPull', id: 0, to, request, timeoutMs },
      { keyring, localAddress: undefined, signal },
    );
    const alive = (response.type === 'pushPull' ? response.nodes : [])
      .filter(({ state }) => state === 'alive')
      .map((node): SeenMember => ({ ...node, status: 'alive', tags: decodeTags(node.meta) }));
    return { seed, type: 'pool', isRemote: !isLocalAddress(target.host), alive };
  } catch (error) {
    if (!(error instanceof MokvError)) throw error;
    return { seed, type: 'fault', fault: await classifyFailure(error, target, timeoutMs) };
  }
}

async function classifyFailure(
  error: MokvError,
  target: HostPort,
  timeoutMs: number,
): Promise<SeedFault> {
  if (error.code === 'CORRUPT') {
    const known = Object.keys(streamErrors) as (keyof typeof streamErrors)[];
    return known.find((name) => streamErrors[name] === messageOf(error)) ?? 'otherProtocol';
  }
  const errno = errnoCodeOf(error.cause);
  if (errno === 'ECONNREFUSED') return 'refused';
  const wasClosed = !error.cause || errno === 'ECONNRESET' || errno === 'EPIPE';
  if (!wasClosed) return 'unreachable';
  // A port forwarder also closes the connection, if the node behind it is down.
  return (await isRaftPort(target, AbortSignal.timeout(timeoutMs))) ? 'rpcPort' : 'refused';
}

function isSelf({ host, port }: HostPort, { bound, advertised }: ProbeOptions): boolean {
  if (host === advertised.host && port === advertised.port) return true;
  if (port !== bound.port) return false;
  return host === bound.host || (isWildcardAddress(bound.host) && isLocalAddress(host));
}

/** Whether the IP address belongs to this machine. */
export function isLocalAddress(host: string): boolean {
  if (isLoopback(host) || isWildcardAddress(host)) return true;
  return Object.values(networkInterfaces()).some((all) =>
    all?.some(({ address }) => address === host),
  );
}
