import { isIP, isIPv4, isIPv6 } from 'node:net';
import { MokvError } from '../errors.ts';

export interface HostPort {
  /** A host name or IP address. IPv6 addresses have no brackets. */
  readonly host: string;
  readonly port: number;
}

const hostNamePattern = /^(?=.{1,253}$)[A-Za-z0-9_]([A-Za-z0-9_.-]*[A-Za-z0-9_])?$/;

/** Parses `host:port` or `[IPv6]:port` with a port from 1 to 65535. Returns undefined if invalid. */
export function parseHostPort(text: string): HostPort | undefined {
  const [, bracketed, plain, digits = ''] =
    /^(?:\[([^\]]*)\]|([^:[\]]*)):([^:]*)$/.exec(text) ?? [];
  const host = bracketed ?? plain ?? '';
  const port = parsePort(digits);
  const isHost = bracketed === undefined ? isHostName(host) : isIPv6(host);
  return isHost && port !== undefined && port > 0 ? { host, port } : undefined;
}

/** Like parseHostPort, but throws USAGE for an invalid address, which may be a URL with a password. */
export function parseEndpoint(text: string): HostPort {
  const endpoint = parseHostPort(text);
  if (endpoint !== undefined) return endpoint;
  throw new MokvError('USAGE', 'an endpoint is not an address of the form host:port', {
    hint: 'for example 127.0.0.1:8400, kv.example.com:8400 or [::1]:8400; ports are 1 to 65535',
  });
}

export const defaultPort = 8400;
export const defaultGossipPort = 8401;

/** Appends the default port to a bare host. Returns any other text unchanged. */
export function withDefaultPort(text: string, port: number = defaultPort): string {
  if (/^\[.*\]$/.test(text) && isIPv6(text.slice(1, -1))) return `${text}:${port}`;
  // Don't add a port to an unbracketed IPv6 address, which is ambiguous: `::1:8400` is itself a valid address.
  return isHostName(text) ? `${text}:${port}` : text;
}

/** Splits a comma-separated endpoint list such as `n1, n2:8410`. */
export function splitEndpoints(list: string): string[] {
  return list.split(',').map((text) => withDefaultPort(text.trim()));
}

export function formatHostPort({ host, port }: HostPort): string {
  // Check for a colon first: the first isIPv6 call spends 5 ms compiling a regex.
  return host.includes(':') && isIPv6(host) ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Whether the text is a host name or an IP address (IPv6 without brackets). */
export function isHost(text: string): boolean {
  return isIP(text) !== 0 || isHostName(text);
}

/** Whether the host is a wildcard address (0.0.0.0 or ::), which is for listening only. */
export function isWildcardAddress(host: string): boolean {
  const plain = host.replace(/^::ffff:/i, '');
  return plain === '0.0.0.0' || (isIPv6(plain) && /^[0:]+$/.test(plain));
}

/** Whether the host is a loopback address or `localhost`, which always resolves to one (RFC 6761 §6.3). */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIPv4(host) && host.startsWith('127.'));
}

/** Parses a decimal port from 0 to 65535. Returns undefined if invalid. */
export function parsePort(text: string): number | undefined {
  if (!/^(0|[1-9]\d{0,4})$/.test(text)) return undefined;
  const port = Number(text);
  return port <= 65_535 ? port : undefined;
}

function isHostName(text: string): boolean {
  return hostNamePattern.test(text) && (!/^[\d.]+$/.test(text) || isIPv4(text));
}

/** Formats an IPv6 address in RFC 5952 canonical form, using the WHATWG URL parser. */
export function canonicalIpv6(address: string): string {
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}
