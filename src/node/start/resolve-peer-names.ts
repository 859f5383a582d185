import { parseHostPort } from '../../shared/net/host-port.ts';
import { resolver } from '../../shared/net/resolver.ts';
import type { Peer } from '../replica/transport/dial-peer.ts';

const limits = {
  /** Interval for noticing new members. */
  pollMs: 1000,
  refreshMs: 10_000,
} as const;

/**
 * Resolves the other members' names in advance. Followers don't connect to each other until an election, so they would
 * otherwise have no address to fall back on if DNS is down by then.
 * @returns a function that stops the lookups
 */
export function resolvePeerNames(ownId: string, members: () => readonly Peer[]): () => void {
  const timer = setInterval(() => {
    for (const { id, address } of members()) {
      const host = id === ownId ? undefined : parseHostPort(address)?.host;
      // The node's status reports failures.
      if (host) resolver.resolve(host, { maxAgeMs: limits.refreshMs }).catch(() => undefined);
    }
  }, limits.pollMs).unref();
  return () => clearInterval(timer);
}
