import type { Socket } from 'node:net';

/** Proof that a member and this node can communicate: a TCP exchange in either direction, or the ack to a ping. */
export interface Contact {
  readonly remoteHost: string;
  /** The member's gossip port. Undefined if the member opened the connection. */
  readonly remotePort?: number;
  /** This node's end of the connection. Undefined for an ack, which is sent to the advertised address. */
  readonly localHost?: string;
}

/** Returns both ends of an open connection. A listener on :: reports IPv4 addresses in IPv4-mapped form. */
export function contactOf({ remoteAddress = '', localAddress = '' }: Socket): Contact {
  const unmap = (host: string): string => host.replace(/^::ffff:(?=\d+\.)/, '');
  return { remoteHost: unmap(remoteAddress), localHost: unmap(localAddress) };
}
