import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';

const limits = {
  rememberedMax: 64,
} as const;

/** The certificate chain that a client presented in its TLS handshake. */
export interface Shown {
  readonly certificate: X509Certificate;
  readonly fields: PeerCertificate;
  /** Intermediate CAs sent with the certificate. */
  readonly intermediates: readonly X509Certificate[];
}

/**
 * Interns client certificate chains, so that a chain shared by many clients is parsed and stored once. This does not
 * affect trust: TLS still verifies every connection.
 */
export class ShownCertificates {
  readonly #recent = new Map<string, Shown>();

  /**
   * Returns the client's chain, or undefined if it sent none. Node exposes the intermediates only on the first access.
   */
  of(socket: TLSSocket): Shown | undefined {
    const chain = [];
    for (let one = socket.getPeerX509Certificate(); one; one = one.issuerCertificate)
      chain.push(one);
    const [certificate, ...intermediates] = chain;
    if (certificate === undefined) return undefined;
    const name = chain.map(({ fingerprint256 }) => fingerprint256).join();
    let shown = this.#recent.get(name);
    if (shown === undefined) {
      if (this.#recent.size >= limits.rememberedMax) this.#recent.clear();
      shown = { certificate, intermediates, fields: socket.getPeerCertificate() };
      this.#recent.set(name, shown);
    }
    return shown;
  }
}
