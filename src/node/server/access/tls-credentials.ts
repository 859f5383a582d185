import type { TlsProtocol } from '../../runtime/tls-protocol.ts';

/** What one side of mutual TLS needs, in PEM. */
export interface TlsCredentials extends TlsProtocol {
  readonly cert: Buffer;
  readonly key: Buffer;
  /** The CAs whose certificates the other side may show. */
  readonly ca: Buffer;
}
