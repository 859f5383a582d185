import { isIP, isIPv4, isIPv6 } from 'node:net';
import { MokvError } from '../errors.ts';

export interface HostPort {
  /** A name or an address; IPv6 without brackets. */
  readonly host: string;
  readonly port: number;
}

const hostNamePattern = /^(?=.{1,253}$)[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?$/;

/** `host:port` or `[IPv6]:port` with a port from 1 to 65535; undefined when it is neither. */
export function parseHostPort(text: string): HostPort | undefined {
  const [, bracketed, plain, digits = ''] =
    /^(?:\[([^\]]*)\]|([^:[\]]*)):([^:]*)$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? '';
  const port = parsePort(digits);
  const isHost = bracketed === undefined ? isHostName(host) : isIPv6(host);
  return isHost && port !== undefined && port > 0 ? { host, port } : undefined;
}

/** Like parseHostPort, but throws USAGE if the text is no address. */
export function parseEndpoint(text: string): HostPort {
  const endpoint = parseHostPort(text);
  if (endpoint !== undefined) return endpoint;
  throw new MokvError('USAGE', `"${text}" is not an address of the form host:port`, {
    hint: 'for example 127.0.0.1:8400, kv.example.com:8400 or [::1]:8400; ports are 1 to 65535',
  });
}

export const defaultPort = 8400;
export const defaultGossipPort = 8401;

/** Adds the default port to a host that a user gave without one. Returns any other text as it is. */
export function withDefaultPort(text: string, port: number = defaultPort): string {
  if (/^\[.*\]$/.test(text) && isIPv6(text.slice(1, -1))) return `${text}:${port}`;
  // IPv6 needs its brackets, because `::1:8400` is a valid address too.
  return isHostName(text) ? `${text}:${port}` : text;
}

/** Splits a list of endpoints as users write it, such as `n1, n2:8410`. */
export function splitEndpoints(list: string): string[] {
  return list.split(',').map((text) => withDefaultPort(text.trim()));
}

export function formatHostPort({ host, port }: HostPort): string {
  // The first call of isIPv6 compiles a pattern for 5 ms, which most commands can do without.
  return host.includes(':') && isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

/** A name or an address, IPv6 without brackets. */
export function isHost(text: string): boolean {
  return isIP(text) !== 0 || isHostName(text);
}

/**
 * Whether the address stands for all addresses of a machine. A server can listen on it, but no client can connect to
 * it.
 */
export function isEveryAddress(host: string): boolean {
  const plain = host.replace(/^::ffff:/i, '');
  return plain === '0.0.0.0' || (isIPv6(plain) && /^[0:]+$/.test(plain));
}

/**
 * Whether only this machine can reach the host. Of all names, only `localhost` counts, because it never means anything
 * else (RFC 6761 §6.3).
 */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}

/** A port from 0 to 65535 in plain decimal digits; undefined for anything else. */
export function parsePort(text: string): number | undefined {
  if (!/^(0|[1-9]\d{0,4})$/.test(text)) return undefined;
  const port = Number(text);
  return port <= 65_535 ? port : undefined;
}

function isHostName(text: string): boolean {
  return hostNamePattern.test(text) && (!/^[\d.]+$/.test(text) || isIPv4(text));
}

/** Writes an IPv6 address in the form of RFC 5952, as the WHATWG URL parser does. */
export function canonicalIpv6(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}
