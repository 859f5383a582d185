import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';

const limits = {
  cacheSizeMax: 64,
} as const;

/** The certificate chain that a client presented in its TLS handshake. */
export interface ClientChain {
  readonly certificate: X509Certificate;
  readonly fields: PeerCertificate;
  /** The certificate's issuers, in any order. */
  readonly intermediates: readonly X509Certificate[];
}

/**
 * Interns client certificate chains, so that a chain shared by many clients is parsed and stored once. This does not
 * affect trust: TLS still verifies every connection.
 */
export class ClientChainCache {
  readonly #recent = new Map<string, ClientChain>();

  /** Returns the client's chain, or undefined if it sent none. */
  of(socket: TLSSocket): ClientChain | undefined {
    const chain: X509Certificate[] = [];
    for (let one = socket.getPeerX509Certificate(); one; one = one.issuerCertificate)
      chain.push(one);
    const name = chain.map(({ fingerprint256 }) => fingerprint256).join();
    const known = this.#recent.get(name);
    if (known !== undefined) return known;
    const [certificate, ...intermediates] = chain;
    if (certificate === undefined) return undefined;
    if (this.#recent.size >= limits.cacheSizeMax) this.#recent.clear();
    const fields = socket.getPeerCertificate();
    const presented = { certificate, intermediates, fields };
    this.#recent.set(name, presented);
    return presented;
  }
}
