/** The TLS settings of a node for all of its connections. */
export interface TlsProtocol {
  readonly minVersion: 'TLSv1.2' | 'TLSv1.3';
  /** OpenSSL's names of ciphers, separated by colons; undefined for the default list of Node.js. */
  readonly ciphers: string | undefined;
}
