import { isIP } from 'node:net';
import { formatHostPort, type HostPort, isLoopback } from '../../shared/net/host-port.ts';
import { debianHostnameAddress } from '../config/advertised-addresses.ts';
import type { Logger } from '../runtime/logger.ts';
import type { Endpoint } from './core/messages.ts';
import { formatEndpoint, formatIp } from './transport/ip-address.ts';

const limits = {
  /** Interval between DNS lookups while the node has no peers. */
  aloneMs: 1000,
  joinedMs: 10_000,
} as const;

export interface SeedOptions {
  /** The address on which this node's gossip listens. */
  readonly bound: HostPort;
  readonly log: Logger;
  /** Rejects if the name does not resolve. */
  resolve(seed: HostPort): Promise<readonly Endpoint[]>;
  isAlone(): boolean;
  /** Joins the gossip pool through these endpoints. The caller need not retry, because the gossip layer does. */
  join(endpoints: readonly Endpoint[]): void;
}

/**
 * Joins every address that a seed resolves to, now or later. A host name is re-resolved for the node's lifetime: a
 * headless service's addresses appear one by one, so nodes that initially found only each other would otherwise remain
 * a separate pool.
 * @returns a function that stops the lookups
 */
export function followSeed(seed: HostPort, options: SeedOptions): () => void {
  const { bound, log, resolve, isAlone, join } = options;
  let known = new Set<string>();
  let hasWarned = false;
  let isStopped = false;
  let timer: NodeJS.Timeout | undefined;
  const lookUp = async (): Promise<void> => {
    const found = await resolve(seed).catch(() => []);
    if (isStopped) return;
    if (found.length === 0 && !hasWarned) {
      log.warn({ seeds: [formatHostPort(seed)] }, 'host names of the gossip pool are unknown');
    }
    hasWarned = found.length === 0;
    const added = found.filter((one) => !known.has(formatEndpoint(one)) && !isOwnPort(one, bound));
    known = new Set(found.map(formatEndpoint));
    if (added.length > 0) join(added);
    if (isIP(seed.host) !== 0) return;
    timer = setTimeout(lookUp, isAlone() ? limits.aloneMs : limits.joinedMs);
  };
  void lookUp();
  return () => {
    isStopped = true;
    clearTimeout(timer);
  };
}

/** Detects this node's own entry in a shared seed list. Debian resolves the machine's own host name to 127.0.1.1. */
function isOwnPort({ address, port }: Endpoint, bound: HostPort): boolean {
  return (
    port === bound.port && formatIp(address) === debianHostnameAddress && !isLoopback(bound.host)
  );
}
