import { isIPv6 } from 'node:net';
import { defaultGossipPort, parseHostPort, withDefaultPort } from '../../shared/net/host-port.ts';

/** Names the mistake in the first invalid gossip address, if it is a common one. */
export function gossipAddressHint(items: readonly string[]): string | undefined {
  const text = items.find((item) => parseHostPort(item) === undefined) ?? '';
  if (/^:?\d+$/.test(text))
    return `add a host before the port; in bind-addr, 0.0.0.0:${defaultGossipPort} listens on all interfaces`;
  if (/\s/.test(text)) return 'separate addresses with commas';
  const bare = text.replace(/^\w+:\/\/([^/]*).*$/, '$1');
  const fixed = withDefaultPort(isIPv6(bare) ? `[${bare}]` : bare, defaultGossipPort);
  if (parseHostPort(fixed) === undefined) return undefined;
  return `${bare === text ? 'add the gossip port' : 'use an address, not a URL'}: ${fixed}`;
}
