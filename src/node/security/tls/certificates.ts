import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { firstToExpire } from '../../../pki/certificate-chain.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { invariant } from '../../../shared/invariant.ts';
import { buildCaBundle } from '../../../shared/net/ca-bundle.ts';
import { expiresSoon, validityOf } from '../../../shared/net/certificate-validity.ts';
import { sha256Of } from '../../../shared/sha256.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { checkPeerFiles, checkServerFiles, findTrustError } from '../../config/check-tls-files.ts';
import type { NodeConfig, TlsFiles } from '../../config/node-config.ts';
import type { TlsContent } from '../../config/read-tls-files.ts';
import { Interval, withoutOverlap } from '../../runtime/interval.ts';
import { type Logger, rateLimitedWarning } from '../../runtime/logger.ts';
import type { Shutdown } from '../../runtime/shutdown.ts';
import { type FileReloader, reloadOnChange } from '../../server/access/file-watcher.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import { OpenConnections } from './open-connections.ts';

const limits = {
  pollMs: 1000,
  /** Retry interval for rejected files, since a not-yet-valid certificate becomes valid without its file changing. */
  retryMs: 5000,
  /** How often to log a warning about a certificate that expires soon. */
  expiringMs: 60 * 60 * 1000,
  /** How often to log that a certificate has expired. */
  expiredMs: 60 * 1000,
} as const;

export interface CertificatesOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly audit: Pick<AuditLog, 'recordNodeAction'>;
  /** Callbacks to run when an operator reloads the node. */
  readonly reloads: (() => Promise<void>)[];
}

/** The certificates that a node presents to clients and peers. */
export interface Certificates {
  readonly server: WatchedCertificate;
  readonly peer: WatchedCertificate;
}

/** Loads the node's certificates and watches them for changes. Resolves with undefined if TLS is disabled. */
export async function watchCertificates(
  shutdown: Shutdown,
  options: CertificatesOptions,
): Promise<Certificates | undefined> {
  const { config, reloads } = options;
  const { security } = config;
  if (security === undefined) return undefined;
  const follow = async (source: Source): Promise<WatchedCertificate> => {
    const followed = new WatchedCertificate(source, options);
    shutdown.add(() => followed.close());
    await followed.start();
    reloads.push(() => followed.reload());
    return followed;
  };
  return {
    server: await follow({
      use: 'server',
      files: security.serverTls,
      read: () => checkServerFiles(config, security, new Date()),
    }),
    peer: await follow({
      use: 'peer',
      files: security.peerTls,
      read: () => checkPeerFiles(config, security, new Date()),
    }),
  };
}

interface Source {
  readonly use: 'server' | 'peer';
  readonly files: TlsFiles;
  /** Reads the files with the same validation as at startup. */
  read(): Promise<TlsContent>;
}

/**
 * A hot-reloaded certificate with its key and CAs. Changed files are applied together, and only if they pass the
 * startup checks.
 */
export class WatchedCertificate {
  readonly #source: Source;
  readonly #options: CertificatesOptions;
  readonly #files: FileReloader;
  readonly #connections: OpenConnections;
  readonly #listeners: (() => void)[] = [];
  readonly #timers: Interval[] = [];
  #content: TlsContent | undefined;
  #loadError: string | undefined;
  /** When expiry was last logged. Starts at the current time, because startup has already logged any expiry warning. */
  #remindedMs = unixTimeMs();

  constructor(source: Source, options: CertificatesOptions) {
    const { log } = options;
    const { certFile, keyFile, caFile } = source.files;
    const warn = rateLimitedWarning(log, () => performance.now());
    this.#source = source;
    this.#options = options;
    this.#connections = new OpenConnections((reason) => warn({ reason }, 'connection closed'));
    this.#files = reloadOnChange({
      files: [certFile, keyFile, caFile],
      what: `${source.use} certificate`,
      log,
      load: () => this.#load(),
    });
  }

  /**
   * Loads the TLS files and starts the periodic checks. Rejects with CONFIG or FILE_PERMISSION if a file is invalid or
   * unreadable.
   */
  async start(): Promise<void> {
    await this.#load();
    this.#timers.push(
      new Interval(() => this.#poll(), limits.pollMs),
      new Interval(
        withoutOverlap(() => this.#retry()),
        limits.retryMs,
      ),
    );
    for (const timer of this.#timers) timer.unref();
  }

  close(): void {
    this.#files.close();
    for (const timer of this.#timers) timer.close();
  }

  /**
   * The active certificate, key and CAs. Returns the same object until the files change, or a CA becomes valid or
   * expires.
   */
  get content(): TlsContent {
    invariant(this.#content !== undefined, 'certificate used before it was loaded');
    return this.#content;
  }

  /** Why the files on disk were rejected, or undefined if they are active. */
  get refusal(): string | undefined {
    return this.#loadError;
  }

  get connected(): ReturnType<OpenConnections['connected']> {
    return this.#connections.connected();
  }

  reload(): Promise<void> {
    return this.#files.reload();
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  /** Tracks a connection so that it is closed when the remote certificate expires or is no longer trusted. */
  follow(
    socket: Duplex,
    certificate: X509Certificate,
    intermediates: readonly X509Certificate[] = [],
  ): void {
    const { authorities } = this.content;
    this.#connections.add(socket, { certificate, intermediates }, authorities, unixTimeMs());
  }

  async #load(): Promise<void> {
    try {
      this.#accept(await this.#source.read());
      this.#loadError = undefined;
    } catch (error) {
      this.#loadError = messageOf(error);
      throw error;
    }
  }

  #accept(next: TlsContent): void {
    const before = this.#content;
    if (before !== undefined) {
      if (isSameContent(before, next)) return;
      rejectLossOfTrust(before, next);
      const { serialNumber: serial, fingerprint256: sha256 } = next.certificate;
      const facts = {
        use: this.#source.use,
        serial,
        sha256,
        ca_sha256: sha256Of(next.credentials.ca),
      };
      this.#options.audit.recordNodeAction('ReloadCertificate', facts);
    }
    this.#activate(next);
  }

  #activate(next: TlsContent): void {
    this.#content = next;
    for (const listener of this.#listeners) listener();
  }

  async #retry(): Promise<void> {
    // The failure has already been logged.
    if (this.#loadError !== undefined) await this.reload().catch(() => undefined);
  }

  #poll(): void {
    const nowMs = unixTimeMs();
    const { authorities, trusted, credentials, firstExpiring, authority } = this.content;
    const ca = buildCaBundle(trusted, nowMs);
    if (!ca.equals(credentials.ca)) {
      this.#activate({ ...this.content, credentials: { ...credentials, ca } });
    }
    this.#connections.check(authorities, nowMs);
    const expiring = [firstExpiring, authority].filter((one) =>
      expiresSoon(validityOf(one), nowMs),
    );
    const first = firstToExpire(expiring);
    if (first !== undefined) this.#remind(first, nowMs);
  }

  /**
   * Logs that this node's certificate is expiring or has expired, because clients and peers don't report why they
   * reject it.
   */
  #remind(certificate: X509Certificate, nowMs: number): void {
    const { subject } = certificate;
    const notAfter = certificate.validToDate;
    const { log } = this.#options;
    const isExpired = nowMs > notAfter.getTime();
    const hasJustExpired = isExpired && this.#remindedMs <= notAfter.getTime();
    if (
      !hasJustExpired &&
      Math.abs(nowMs - this.#remindedMs) < (isExpired ? limits.expiredMs : limits.expiringMs)
    )
      return;
    this.#remindedMs = nowMs;
    const facts = { use: this.#source.use, subject, expiry: notAfter.toISOString() };
    if (isExpired)
      log.error(facts, 'a certificate of this node has expired, and is refused by others');
    else log.warn(facts, 'a certificate of this node must be renewed');
  }
}

function isSameContent({ credentials: a }: TlsContent, { credentials: b }: TlsContent): boolean {
  return a.cert.equals(b.cert) && a.ca.equals(b.ca);
}

/**
 * Rejects a reload that replaces a trusted certificate with an untrusted one, which is either a mistake or a CA file
 * that has not been updated yet. Startup only warns in this case, because other nodes may trust the issuer.
 */
function rejectLossOfTrust(before: TlsContent, next: TlsContent): void {
  const now = new Date();
  const defect = findTrustError(next, now);
  if (defect === undefined || findTrustError(before, now) !== undefined) return;
  throw new MokvError('CONFIG', defect, {
    hint:
      'add the new CA to the CA file before using its certificates, and keep the old CA ' +
      "until its certificates are replaced; see 'mokv cert rotate-ca --help'",
  });
}
