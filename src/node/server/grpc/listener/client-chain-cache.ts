import { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import {
  isLeakAvoidable,
  linkedCertificates,
  sentCertificates,
} from '../../../../shared/net/peer-certificates.ts';

const limits = {
  cacheSizeMax: 64,
} as const;

/** The certificate chain that a client presented in its TLS handshake. */
export interface ClientChain {
  readonly certificate: X509Certificate;
  readonly fields: PeerCertificate;
  /** The certificate's issuers, in any order. */
  readonly intermediates: readonly X509Certificate[];
  /** Whether `intermediates` may lack a CA that the client sent (see `linkedCertificates`). */
  readonly mayBePartial: boolean;
}

/**
 * Interns client certificate chains, so that a chain shared by many clients is parsed and stored once. This does not
 * affect trust: TLS still verifies every connection.
 */
export class ClientChainCache {
  readonly #recent = new Map<string, ClientChain>();
  readonly #avoidsLeak = isLeakAvoidable(process.version);

  /** Returns the client's chain, or undefined if it sent none. */
  of(socket: TLSSocket): ClientChain | undefined {
    const chain = this.#avoidsLeak ? linkedCertificates(socket) : sentCertificates(socket);
    const name = chain.map(({ fingerprint256 }) => fingerprint256).join();
    const known = this.#recent.get(name);
    if (known !== undefined) return known;
    const [certificate, ...intermediates] = chain.map((one) =>
      one instanceof X509Certificate ? one : new X509Certificate(one.raw),
    );
    if (certificate === undefined) return undefined;
    if (this.#recent.size >= limits.cacheSizeMax) this.#recent.clear();
    const fields = socket.getPeerCertificate();
    const presented = { certificate, intermediates, fields, mayBePartial: this.#avoidsLeak };
    this.#recent.set(name, presented);
    return presented;
  }
}
