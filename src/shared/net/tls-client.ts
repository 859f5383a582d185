import { isIP } from 'node:net';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';

/**
 * Completes the options of every outgoing TLS connection, so that it verifies the server. By default, Node.js doesn't
 * if it inherits NODE_TLS_REJECT_UNAUTHORIZED=0.
 */
export function verifyingOptions<Options extends ConnectionOptions>(options: Options) {
  return { ...options, rejectUnauthorized: true };
}

/** Connects to a server, and emits 'secure' after the handshake and 'secureConnect' once the server is verified. */
export function connectTls(options: ConnectionOptions): TLSSocket {
  return connect(verifyingOptions(options));
}

/**
 * Omits SNI for an IP address (RFC 6066 §3). Don't pass an empty `servername` instead, because Deno then never finishes
 * connecting.
 */
export function sniOptions(name: string): Pick<ConnectionOptions, 'servername'> {
  return isIP(name) === 0 ? { servername: name } : {};
}
