import { X509Certificate } from 'node:crypto';
import {
  checkServerIdentity,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { ServerId } from '../../raft/membership/configuration.ts';

/** Authorizes Raft peers and provides this node's certificate. */
export interface TransportSecurity {
  /**
   * Returns this node's certificate, key, CA and TLS settings. Called for each connection. After a reload it returns a
   * new object, which applies from then on.
   */
  options(): SecureContextOptions;
  /** Like `options`, but for inbound connections. */
  listenerOptions(): SecureContextOptions;
  /** Returns the node ID in a certificate, or undefined if it has no mokv peer name, as with Go nodes. */
  nodeIdOf(certificate: X509Certificate): ServerId | undefined;
  /** Returns why this CA-signed client certificate is not authorized for Raft, or undefined if it is. */
  rejectionReason(certificate: X509Certificate): string | undefined;
  /**
   * Returns why the peer's certificate is revoked, or undefined. Checked on both inbound and outbound connections. If
   * the certificate is revoked later, the connection is closed.
   */
  revocationReason(socket: TLSSocket): string | undefined;
  /**
   * Called for each established connection with the peer's certificate. The connection is retired and closed when the
   * certificate expires or its CA is removed.
   */
  opened(socket: TLSSocket, certificate: X509Certificate, direction: 'dialled' | 'accepted'): void;
}

/**
 * The ALPN name by which mokv nodes recognize each other. Go nodes ignore it and negotiate no
 * protocol.
 */
export const mokvProtocol = 'mokv-raft';

/** The ALPN name for connections that carry forwarded client calls. Go mökv does not select it. */
export const callsProtocol = 'mokv-call';

const contexts = new WeakMap<SecureContextOptions, SecureContext>();

/** Returns the cached TLS context for these options, creating it on first use. */
export function secureContextOf(options: SecureContextOptions): SecureContext {
  return contexts.getOrInsertComputed(options, () => createSecureContext(options));
}

/**
 * Checks that a dialed server's certificate, already verified against the CA, belongs to the expected peer. Matches on
 * the node ID, or on the host name if the certificate has no node ID.
 */
export function checkPeerIdentity(
  { id, host }: { readonly id: ServerId; readonly host: string },
  certificate: PeerCertificate,
  nodeIdOf: TransportSecurity['nodeIdOf'],
): Error | undefined {
  const nodeId = nodeIdOf(new X509Certificate(certificate.raw));
  if (nodeId === undefined) return checkServerIdentity(host, certificate);
  if (nodeId === id) return undefined;
  return wrongServerError(nodeId, id);
}

export function wrongServerError(found: ServerId, expected: ServerId): MokvError {
  return new MokvError(
    'UNAUTHENTICATED',
    `the server is ${quoted(found)}, not ${quoted(expected)}`,
  );
}
