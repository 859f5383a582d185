import type { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { hasSigned, isSameAuthority } from '../../../pki/certificate-chain.ts';
import {
  isRevokedBy,
  type RevocationList,
  readRevocationFile,
} from '../../../pki/revocation-list.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { lacksRoot } from '../../../shared/net/ca-bundle.ts';
import { displayNameOf } from '../../../shared/net/certificate-validity.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { readCaCertificates } from '../../config/read-tls-files.ts';
import type { Journal } from '../../observability/journal.ts';
import type { Shutdown } from '../../runtime/shutdown.ts';
import { reloadOnChange } from '../../server/access/file-watcher.ts';
import type { CertificatesOptions } from './certificates.ts';

const limits = { reminderMs: 60 * 60 * 1000 } as const;

export interface RevocationsOptions extends CertificatesOptions {
  readonly journal: Journal;
}

/** Loads the CRL file and watches it for changes. Resolves with undefined if no CRL file is configured. */
export async function watchRevocations(
  shutdown: Shutdown,
  { config: { security }, log, journal, audit, reloads }: RevocationsOptions,
): Promise<Revocations | undefined> {
  if (security?.crlFile === undefined) return undefined;
  const { crlFile, serverTls, peerTls } = security;
  const caFiles = [...new Set([serverTls.caFile, peerTls.caFile])];
  const revocations = new Revocations(crlFile, caFiles, (reason, connections) => {
    log.warn({ reason, connections }, 'connections closed');
    journal.record({ code: 'certificate-revoked', message: reason, connections });
  });
  const remind = (): void => {
    const { nextMs } = revocations;
    if (nextMs === undefined || nextMs > unixTimeMs()) return;
    const due = new Date(nextMs).toISOString();
    log.warn({ crlFile, due }, 'a newer revocation list is due; this one stays in force');
  };
  const load = async (): Promise<void> => {
    const before = revocations.digest;
    await revocations.load();
    const { digest: revoked_sha256, size: revoked } = revocations;
    if (revoked_sha256 !== before)
      audit.recordNodeAction('ReloadRevocations', { revoked, revoked_sha256 });
    remind();
  };
  const files = [crlFile, ...caFiles];
  const followed = reloadOnChange({ files, what: 'revocation list', log, load });
  shutdown.add(() => followed.close());
  reloads.push(() => followed.reload());
  await load();
  const reminder = setInterval(remind, limits.reminderMs).unref();
  shutdown.add(() => clearInterval(reminder));
  return revocations;
}

type Chain = readonly X509Certificate[];

/** Rejects connections with a revoked certificate, and closes open connections on revocation. */
export class Revocations {
  readonly #crlFile: string;
  readonly #caFiles: readonly string[];
  readonly #onClosed: (reason: string, connections: number) => void;
  #authorities: readonly X509Certificate[] = [];
  #lists: readonly RevocationList[] = [];
  #loadError: string | undefined;
  /** Each open connection with its certificate chain. */
  readonly #open = new Map<TLSSocket, Chain>();

  constructor(
    crlFile: string,
    caFiles: readonly string[],
    onClosed: (reason: string, connections: number) => void,
  ) {
    this.#crlFile = crlFile;
    this.#caFiles = caFiles;
    this.#onClosed = onClosed;
  }

  /** Digest of the set of revoked certificates. */
  get digest(): string {
    const entries = this.#lists.flatMap(({ authority, revoked }) =>
      [...revoked.keys()].map((serial) => `${authority.fingerprint256} ${serial}`),
    );
    return sha256Of(entries.sort().join('\n'));
  }

  get size(): number {
    return this.#lists.reduce((sum, { revoked }) => sum + revoked.size, 0);
  }

  /** Why the CRL file on disk was rejected, or undefined if it is active. */
  get refusal(): string | undefined {
    return this.#loadError;
  }

  /** The earliest nextUpdate of any CRL in Unix milliseconds, or undefined if none has one. */
  get nextMs(): number | undefined {
    const times = this.#lists.flatMap(({ nextUpdate }) => nextUpdate?.getTime() ?? []);
    return times.length === 0 ? undefined : Math.min(...times);
  }

  /** Reloads the CRL file. On CONFIG or FILE_PERMISSION errors, the previous CRLs stay active. */
  async load(): Promise<void> {
    try {
      const authorities: X509Certificate[] = [];
      for (const file of this.#caFiles) authorities.push(...(await readCaCertificates(file)));
      const lists = await readRevocationFile(this.#crlFile, authorities);
      for (const list of lists) this.#rejectOlderCrl(list);
      this.#rejectMissingCrl(lists, authorities);
      this.#authorities = authorities;
      this.#lists = lists;
      this.#loadError = undefined;
    } catch (error) {
      this.#loadError = messageOf(error);
      throw error;
    }
    this.#closeRevoked();
  }

  /** Rejects a rollback to an older CRL, which would un-revoke certificates. */
  #rejectOlderCrl({ authority, number }: RevocationList): void {
    const current = this.#lists.find(
      (list) => list.authority.fingerprint256 === authority.fingerprint256,
    );
    if (number === undefined || current?.number === undefined || number >= current.number) return;
    throw new MokvError(
      'CONFIG',
      `${this.#crlFile} contains CRL number ${number}, which is older than the CA's active CRL number ${current.number}`,
      {
        hint: 'replace the file with the latest CRL; otherwise the node will load the older one on restart',
      },
    );
  }

  /**
   * Rejects a reload that drops the CRL of a CA that is still trusted. This can happen while a CA is being removed, if
   * the CRL file is updated before the CA file.
   */
  #rejectMissingCrl(lists: readonly RevocationList[], authorities: Chain): void {
    const lost = this.#lists.find(
      ({ authority, revoked }) =>
        revoked.size > 0 &&
        authorities.some((one) => isSameAuthority(one, authority)) &&
        !lists.some((list) => isSameAuthority(list.authority, authority)),
    );
    if (lost === undefined) return;
    throw new MokvError(
      'CONFIG',
      `${this.#crlFile} has no CRL for trusted CA ${displayNameOf(lost.authority)}, which has revoked certificates`,
      { hint: "add the CA's CRL, or remove the CA from the CA files" },
    );
  }

  /**
   * Checks a TLS-verified connection against the CRLs, and returns the reason if it must be rejected. An accepted
   * connection is tracked, and closed if its certificate is later revoked. Connections that pass the same
   * `certificate` object share one signature verification, but each is checked against the active CRLs.
   */
  checkConnection(
    socket: TLSSocket,
    certificate: X509Certificate | undefined = socket.getPeerX509Certificate(),
  ): string | undefined {
    if (certificate === undefined) return 'no certificate was presented';
    const chain = this.#buildChain(certificate, this.#authorities);
    if (typeof chain === 'string') return chain;
    this.#open.set(socket, chain);
    socket.once('close', () => this.#open.delete(socket));
    return undefined;
  }

  /**
   * Returns the certificate chain without its root, or the reason for rejecting it. Node.js does not always expose the
   * intermediates that a client sends (nodejs/node#65579), so they must be in the CA files.
   */
  #buildChain(certificate: X509Certificate, authorities: Chain): Chain | string {
    if (this.#isRevoked(certificate)) return revokedMessage(certificate);
    let refusal = `cannot check revocation of ${displayNameOf(certificate)}: its issuer is not in this node's CA files`;
    for (const issuer of authorities) {
      if (issuer.subject !== certificate.issuer || !hasSigned(issuer, certificate)) continue;
      if (issuer.checkIssued(issuer) || lacksRoot(issuer, this.#authorities)) return [certificate];
      const others = authorities.filter((other) => other !== issuer);
      const above = this.#buildChain(issuer, others);
      if (typeof above !== 'string') return [certificate, ...above];
      refusal = above;
    }
    return refusal;
  }

  #isRevoked(certificate: X509Certificate): boolean {
    return this.#lists.some((list) => isRevokedBy(list, certificate));
  }

  #closeRevoked(): void {
    const closed = new Map<string, number>();
    for (const [socket, chain] of this.#open) {
      const revoked = chain.find((certificate) => this.#isRevoked(certificate));
      if (revoked === undefined) continue;
      socket.destroy();
      const reason = revokedMessage(revoked);
      closed.set(reason, (closed.get(reason) ?? 0) + 1);
    }
    for (const [reason, connections] of closed) this.#onClosed(reason, connections);
  }
}

function revokedMessage(certificate: X509Certificate): string {
  return `the certificate of ${displayNameOf(certificate)} has been revoked`;
}
