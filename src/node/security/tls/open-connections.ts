import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import {
  firstToExpire,
  isSameAuthority,
  issuerChain,
  issuerOf,
} from '../../../pki/certificate-chain.ts';
import { commonNameOf, displayNameOf } from '../../../shared/net/certificate-validity.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { retireConnection } from '../../runtime/retired-connection.ts';

const limits = {
  /** Grace period for in-flight calls. Draining starts this long before the certificate expires. */
  graceMs: 5000,
} as const;

/** The certificates that the remote end presented in the handshake. */
interface PresentedChain {
  readonly certificate: X509Certificate;
  readonly intermediates: readonly X509Certificate[];
}

interface OpenConnection {
  /** The remote certificate's common name. */
  readonly name: string;
  readonly presented: PresentedChain;
  readonly openedMs: number;
  /** The certificate in the remote chain that expires first. */
  ending: X509Certificate;
  retireAtMs: number;
  /** The trusted CA that signed the remote certificate. Undefined if it was signed by an intermediate. */
  readonly issuer: X509Certificate | undefined;
  /** The trusted CAs at the time of the last check. */
  authorities: readonly X509Certificate[];
  /** Set once the connection is draining. */
  end?: { readonly atMs: number; readonly reason: string };
}

/**
 * Closes connections whose certificate chain expires or whose CA is removed, since TLS only verifies at handshake time.
 * Connections are drained first, so a client with a renewed certificate can reconnect without losing calls.
 */
export class OpenConnections {
  readonly #open = new Map<Duplex, OpenConnection>();
  readonly #onClosed: (reason: string) => void;

  constructor(onClosed: (reason: string) => void) {
    this.#onClosed = onClosed;
  }

  /** Tracks a connection that TLS verified against `authorities`. */
  add(
    socket: Duplex,
    presented: PresentedChain,
    authorities: readonly X509Certificate[],
    nowMs: number,
  ): void {
    if (socket.destroyed) return;
    this.#open.set(socket, {
      name: commonNameOf(presented.certificate) ?? '',
      presented,
      openedMs: nowMs,
      ...expiryOf(presented, authorities, nowMs),
      issuer: issuerOf(presented.certificate, authorities),
      authorities,
    });
    socket.on('close', () => this.#open.delete(socket));
  }

  /** Call once per second with the currently trusted CAs. */
  check(authorities: readonly X509Certificate[], nowMs: number): void {
    for (const [socket, connection] of this.#open) {
      if (connection.end === undefined) {
        // Recompute the expiry in case a CA was renewed.
        if (nowMs >= connection.retireAtMs) {
          Object.assign(
            connection,
            expiryOf(connection.presented, authorities, connection.openedMs),
          );
        }
        const reason = reasonToClose(connection, authorities, nowMs);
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

  /** Lists the distinct pairs of common name and CA fingerprint among the open connections. */
  connected(): { readonly name: string; readonly authority: string }[] {
    const all = [...this.#open.values()].map(({ name, issuer }) => ({
      name,
      authority: issuer?.fingerprint256 ?? '',
    }));
    return [...new Map(all.map((one) => [`${one.authority} ${one.name}`, one])).values()];
  }
}

function expiryOf(
  { certificate, intermediates }: PresentedChain,
  authorities: readonly X509Certificate[],
  openedMs: number,
): Pick<OpenConnection, 'ending' | 'retireAtMs'> {
  // Ignore CAs that had already expired at handshake time, since TLS must have used another chain.
  const valid = [...authorities, ...intermediates].filter(
    (one) => one.validToDate.getTime() > openedMs,
  );
  const ending = firstToExpire([certificate, ...issuerChain(certificate, valid)]) ?? certificate;
  const expiryMs = ending.validToDate.getTime();
  const earlyMs = expiryMs - limits.graceMs;
  // Don't drain a connection early if it was opened just before the certificate expires. The client evidently has no
  // renewed certificate, and would only reconnect with the same one.
  return { ending, retireAtMs: openedMs < earlyMs ? earlyMs : expiryMs };
}

function reasonToClose(
  { name, ending, retireAtMs, issuer, authorities: before }: OpenConnection,
  authorities: readonly X509Certificate[],
  nowMs: number,
): string | undefined {
  if (nowMs >= retireAtMs) {
    return `the certificate of ${displayNameOf(ending)} expires on ${ending.validToDate.toISOString()}`;
  }
  if (authorities === before) return undefined;
  const isStillTrusted = (old: X509Certificate) =>
    authorities.some((one) => isSameAuthority(one, old));
  // Keep the connection if its issuing CA is still trusted. If the issuer is unknown, it could be any of the previously
  // trusted CAs, so all of them must still be trusted.
  if ((issuer === undefined ? before : [issuer]).every(isStillTrusted)) return undefined;
  return `the CA for ${quoted(name)} ${issuer === undefined ? 'may no longer be' : 'is no longer'} trusted`;
}
