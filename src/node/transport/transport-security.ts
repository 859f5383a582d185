import { X509Certificate } from 'node:crypto';
import {
  checkServerIdentity,
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type TLSSocket,
} from 'node:tls';
import { MokvError } from '../../shared/errors.ts';
import { quoted } from '../../shared/text/quoted.ts';
import type { ServerId } from '../raft/membership/configuration.ts';

/** Decides who may use Raft with this node, and provides the node's own certificate. */
export interface TransportSecurity {
  /**
   * Returns the certificate, key, CA and TLS settings of this node. Called for each connection. A
   * reload returns another object, which counts from then on.
   */
  options(): SecureContextOptions;
  /** The same for connections that peers have dialled. */
  listenerOptions(): SecureContextOptions;
  /**
   * Returns the node that a certificate names. Undefined for a certificate without mokv's peer
   * name, which belongs to a Go node.
   */
  nodeIdOf(certificate: X509Certificate): ServerId | undefined;
  /**
   * Returns why the owner of this client certificate, which the CA has signed, must not use Raft;
   * or undefined.
   */
  refusalOf(certificate: X509Certificate): string | undefined;
  /**
   * Returns why the certificate of the peer is revoked, or undefined. This is checked whoever has
   * dialled. If the certificate is revoked later, the connection is closed.
   */
  revocationOf(socket: TLSSocket): string | undefined;
  /**
   * Told of each connection that is used, with the certificate of the peer. The connection is
   * retired and closed when that expires or its CA is dropped.
   */
  opened(socket: TLSSocket, certificate: X509Certificate, direction: 'dialled' | 'accepted'): void;
}

/**
 * The ALPN name by which mokv nodes recognize each other. Go nodes ignore it and negotiate no
 * protocol.
 */
export const mokvProtocol = 'mokv-raft';

/**
 * The ALPN name of connections that carry calls of clients. Nodes of older versions choose
 * `mokvProtocol` when both are offered.
 */
export const callsProtocol = 'mokv-call';

const contexts = new WeakMap<SecureContextOptions, SecureContext>();

/** Returns the TLS context for these options, which is created once. */
export function secureContextOf(options: SecureContextOptions): SecureContext {
  const known = contexts.get(options);
  if (known !== undefined) return known;
  const made = createSecureContext(options);
  contexts.set(options, made);
  return made;
}

/**
 * Checks that the certificate of a dialled server, already verified against the CA, belongs to the
 * right peer. The node id in it decides or, in a certificate without one, the host name.
 */
export function checkPeerIdentity(
  { id, host }: { readonly id: ServerId; readonly host: string },
  certificate: PeerCertificate,
  nodeIdOf: TransportSecurity['nodeIdOf'],
): Error | undefined {
  const nodeId = nodeIdOf(new X509Certificate(certificate.raw));
  if (nodeId === undefined) return checkServerIdentity(host, certificate);
  if (nodeId === id) return undefined;
  return otherServer(nodeId, id);
}

export function otherServer(found: ServerId, dialled: ServerId): MokvError {
  return new MokvError('UNAUTHENTICATED', `the server is ${quoted(found)}, not ${quoted(dialled)}`);
}
