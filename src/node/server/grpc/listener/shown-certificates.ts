import type { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';

const limits = {
  rememberedMax: 64,
} as const;

/** What a client has sent in its handshake. */
export interface Shown {
  readonly certificate: X509Certificate;
  readonly fields: PeerCertificate;
  /** The CAs that came with it. */
  readonly intermediates: readonly X509Certificate[];
}

/**
 * Gives the connections that show the same certificates the same objects, so that those of a fleet are read and held
 * once. This says nothing about trust: TLS verifies each connection.
 */
export class ShownCertificates {
  readonly #recent = new Map<string, Shown>();

  /** Node tells the CAs only to the first who asks. Undefined if the client has shown nothing. */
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
