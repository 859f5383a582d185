import type { TlsProtocol } from '../../runtime/tls-protocol.ts';

/** PEM-encoded credentials for one side of a mutual TLS connection. */
export interface TlsCredentials extends TlsProtocol {
  readonly cert: Buffer;
  readonly key: Buffer;
  /** The CAs trusted to sign the peer's certificate. */
  readonly ca: Buffer;
}
