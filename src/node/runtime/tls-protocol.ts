import { constants } from 'node:crypto';
import type { SecureContextOptions } from 'node:tls';

/** TLS settings for all of a node's connections. */
export interface TlsProtocol {
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  /** Colon-separated OpenSSL cipher names, or undefined for the Node.js defaults. */
  readonly ciphers: string | undefined;
}

/**
 * Adds a listener's restrictions. Without session tickets, a client presents its certificate on every connection, so
 * that a revocation is detected.
 */
export function withoutResumption(options: SecureContextOptions): SecureContextOptions {
  return {
    ...options,
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
  };
}
