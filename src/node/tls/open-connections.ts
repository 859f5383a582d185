import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { chainAbove, firstToEnd, isSameAuthority, issuerOf } from '../../pki/certificate-chain.ts';
import { commonNameOf, notAfterOf } from '../../shared/net/certificate-validity.ts';
import { quoted } from '../../shared/text/quoted.ts';
import { retireConnection } from '../runtime/retired-connection.ts';

const limits = {
  /** How long a retired connection may finish its calls. One is retired that long before its certificate expires. */
  graceMs: 5000,
} as const;

/** What the other side has sent in the handshake. */
interface Shown {
  readonly certificate: X509Certificate;
  /** The CAs that came with it. */
  readonly intermediates: readonly X509Certificate[];
}

interface OpenConnection {
  /** The common name in the certificate of the other side. */
  readonly name: string;
  readonly shown: Shown;
  readonly openedMs: number;
  /** That certificate, or the CA above it that ends first. */
  ending: X509Certificate;
  retireAtMs: number;
  /** The CA in the CA file that has signed that certificate; undefined if an intermediate CA stands between. */
  readonly issuer: X509Certificate | undefined;
  /** The CAs that it was last found to be good for. */
  authorities: readonly X509Certificate[];
  /** Set once it is retired. */
  end?: { readonly atMs: number; readonly reason: string };
}

/**
 * TLS verifies a certificate once. This ends a connection when its certificate or a CA above it expires, or its CA is
 * dropped: first the connection is retired, so that whoever has a new certificate goes on with it and loses no call,
 * and then closed.
 */
export class OpenConnections {
  readonly #open = new Map<Duplex, OpenConnection>();
  readonly #onClosed: (reason: string) => void;

  constructor(onClosed: (reason: string) => void) {
    this.#onClosed = onClosed;
  }

  /** Takes a connection whose certificate TLS has verified by these CAs. */
  add(socket: Duplex, shown: Shown, authorities: readonly X509Certificate[], nowMs: number): void {
    if (socket.destroyed) return;
    this.#open.set(socket, {
      name: commonNameOf(shown.certificate) ?? '',
      shown,
      openedMs: nowMs,
      ...expiryOf(shown, authorities, nowMs),
      issuer: issuerOf(shown.certificate, authorities),
      authorities,
    });
    socket.on('close', () => this.#open.delete(socket));
  }

  /** To be called every second, with the CAs that are trusted now. */
  look(authorities: readonly X509Certificate[], nowMs: number): void {
    for (const [socket, connection] of this.#open) {
      if (connection.end === undefined) {
        // A CA may have been renewed since.
        if (nowMs >= connection.retireAtMs) {
          Object.assign(connection, expiryOf(connection.shown, authorities, connection.openedMs));
        }
        const reason = reasonToEnd(connection, authorities, nowMs);
        connection.authorities = authorities;
        if (reason === undefined) continue;
        connection.end = { atMs: nowMs + limits.graceMs, reason };
        retireConnection(socket, reason);
      } else if (nowMs >= connection.end.atMs) {
        socket.destroy();
        this.#onClosed(connection.end.reason);
      }
    }
  }

  /** Who is connected, each name once for each CA, which is given by its fingerprint. */
  connected(): { readonly name: string; readonly authority: string }[] {
    const all = [...this.#open.values()].map(({ name, issuer }) => ({
      name,
      authority: issuer?.fingerprint256 ?? '',
    }));
    return [...new Map(all.map((one) => [`${one.authority} ${one.name}`, one])).values()];
  }
}

function expiryOf(
  { certificate, intermediates }: Shown,
  authorities: readonly X509Certificate[],
  openedMs: number,
): Pick<OpenConnection, 'ending' | 'retireAtMs'> {
  // TLS has found a way around those that had expired already.
  const valid = [...authorities, ...intermediates].filter(
    (one) => notAfterOf(one).getTime() > openedMs,
  );
  const ending = firstToEnd([certificate, ...chainAbove(certificate, valid)]) ?? certificate;
  const expiryMs = notAfterOf(ending).getTime();
  const earlyMs = expiryMs - limits.graceMs;
  // Who connects this late has no newer certificate, and would only come again.
  return { ending, retireAtMs: openedMs < earlyMs ? earlyMs : expiryMs };
}

function reasonToEnd(
  { name, ending, retireAtMs, issuer, authorities: before }: OpenConnection,
  authorities: readonly X509Certificate[],
  nowMs: number,
): string | undefined {
  if (nowMs >= retireAtMs) {
    return `the certificate of ${quoted(commonNameOf(ending) ?? '')} expires on ${notAfterOf(ending).toISOString()}`;
  }
  if (authorities === before) return undefined;
  const isKept = (old: X509Certificate) => authorities.some((one) => isSameAuthority(one, old));
  // Where the CA is not known, it may be any. A new handshake finds out.
  if ((issuer === undefined ? before : [issuer]).every(isKept)) return undefined;
  return `the CA of ${quoted(name)} ${issuer === undefined ? 'may be' : 'is'} trusted no longer`;
}
