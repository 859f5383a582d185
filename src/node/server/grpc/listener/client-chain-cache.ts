import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';

const limits = {
  cacheSizeMax: 64,
} as const;

/** The certificate chain that a client presented in its TLS handshake. */
export interface ClientChain {
  readonly certificate: X509Certificate;
  readonly fields: PeerCertificate;
  /** Intermediate CAs sent with the certificate. */
  readonly intermediates: readonly X509Certificate[];
}

/**
 * Interns client certificate chains, so that a chain shared by many clients is parsed and stored once. This does not
 * affect trust: TLS still verifies every connection.
 */
export class ClientChainCache {
  readonly #recent = new Map<string, ClientChain>();

  /**
   * Returns the client's chain, or undefined if it sent none. Node exposes the intermediates only on the first access.
   */
  of(socket: TLSSocket): ClientChain | undefined {
    const chain = [];
    for (let one = socket.getPeerX509Certificate(); one; one = one.issuerCertificate)
      chain.push(one);
    const [certificate, ...intermediates] = chain;
    if (certificate === undefined) return undefined;
    const name = chain.map(({ fingerprint256 }) => fingerprint256).join();
    let presented = this.#recent.get(name);
    if (presented === undefined) {
      if (this.#recent.size >= limits.cacheSizeMax) this.#recent.clear();
      presented = { certificate, intermediates, fields: socket.getPeerCertificate() };
      this.#recent.set(name, presented);
    }
    return presented;
  }
}
