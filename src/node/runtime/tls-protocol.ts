/** TLS settings for all of a node's connections. */
export interface TlsProtocol {
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  /** Colon-separated OpenSSL cipher names, or undefined for the Node.js defaults. */
  readonly ciphers: string | undefined;
}
