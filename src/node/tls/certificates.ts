import type { X509Certificate } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { firstToEnd } from '../../pki/certificate-chain.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { invariant } from '../../shared/invariant.ts';
import { endsSoon, notAfterOf, validityOf } from '../../shared/net/certificate-validity.ts';
import { trustedPemOf } from '../../shared/net/trusted-authorities.ts';
import { sha256Of } from '../../shared/sha256.ts';
import type { AuditLog } from '../audit/audit-log.ts';
import { checkPeerFiles, checkServerFiles, trustDefectOf } from '../config/check-tls-files.ts';
import type { NodeConfig, TlsFiles } from '../config/node-config.ts';
import type { TlsContent } from '../config/read-tls-files.ts';
import { type Logger, rateLimitedWarning } from '../runtime/logger.ts';
import type { Shutdown } from '../runtime/shutdown.ts';
import { type FollowedFiles, followFiles } from '../server/access/file-watcher.ts';
import { OpenConnections } from './open-connections.ts';

const limits = {
  lookMs: 1000,
  /** Refused files are read again this often: a certificate becomes valid without any change of its file. */
  retryMs: 5000,
  /** How often the log repeats that a certificate ends soon, and that it has expired. */
  endingMs: 60 * 60 * 1000,
  expiredMs: 60 * 1000,
} as const;

export interface CertificatesOptions {
  readonly config: NodeConfig;
  readonly log: Logger;
  readonly audit: Pick<AuditLog, 'did'>;
  /** Functions that read files again when an operator reloads the node. */
  readonly reloads: (() => Promise<void>)[];
}

/** What a node shows to clients and to other nodes. */
export interface Certificates {
  readonly server: FollowedCertificate;
  readonly peer: FollowedCertificate;
}

/** Resolves with undefined for a node without TLS. */
export async function followCertificates(
  shutdown: Shutdown,
  options: CertificatesOptions,
): Promise<Certificates | undefined> {
  const { config, reloads } = options;
  const { security } = config;
  if (security === undefined) return undefined;
  const follow = async (source: Source): Promise<FollowedCertificate> => {
    const followed = new FollowedCertificate(source, options);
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
  /** Makes the checks of a start. */
  read(): Promise<TlsContent>;
}

/** A certificate with its key and CAs. Changed files come into force only together, and only if a start would take them. */
export class FollowedCertificate {
  readonly #source: Source;
  readonly #options: CertificatesOptions;
  readonly #files: FollowedFiles;
  readonly #connections: OpenConnections;
  readonly #listeners: (() => void)[] = [];
  readonly #timers: NodeJS.Timeout[] = [];
  #content: TlsContent | undefined;
  #refusal: string | undefined;
  /** The start has warned already. */
  #remindedMs = Date.now();

  constructor(source: Source, options: CertificatesOptions) {
    const { log } = options;
    const { certFile, keyFile, caFile } = source.files;
    const warn = rateLimitedWarning(log, () => performance.now());
    this.#source = source;
    this.#options = options;
    this.#connections = new OpenConnections((reason) => warn({ reason }, 'connection closed'));
    this.#files = followFiles({
      files: [certFile, keyFile, caFile],
      what: `${source.use} certificate`,
      log,
      load: () => this.#load(),
    });
  }

  /** Rejects with CONFIG or FILE_PERMISSION. */
  async start(): Promise<void> {
    await this.#load();
    this.#timers.push(
      setInterval(() => this.#look(), limits.lookMs),
      setInterval(() => this.#retry(), limits.retryMs),
    );
    for (const timer of this.#timers) timer.unref();
  }

  close(): void {
    this.#files.close();
    for (const timer of this.#timers) clearInterval(timer);
  }

  /** What is in force. It is the same object until the files have another content, or a CA begins or ends. */
  get content(): TlsContent {
    invariant(this.#content !== undefined, 'the certificate is used before it was read');
    return this.#content;
  }

  /** Why the files, as they are now, are not in force; undefined if they are. */
  get refusal(): string | undefined {
    return this.#refusal;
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

  /** Takes a connection on which the other side has shown this certificate, to end it when that no longer counts. */
  follow(
    socket: Duplex,
    certificate: X509Certificate,
    intermediates: readonly X509Certificate[] = [],
  ): void {
    const { authorities } = this.content;
    this.#connections.add(socket, { certificate, intermediates }, authorities, Date.now());
  }

  async #load(): Promise<void> {
    try {
      this.#take(await this.#source.read());
      this.#refusal = undefined;
    } catch (error) {
      this.#refusal = messageOf(error);
      throw error;
    }
  }

  #take(next: TlsContent): void {
    const before = this.#content;
    if (before !== undefined) {
      if (isSameContent(before, next)) return;
      refuseLossOfTrust(before, next);
      const { serialNumber: serial, fingerprint256: sha256 } = next.certificate;
      const facts = {
        use: this.#source.use,
        serial,
        sha256,
        ca_sha256: sha256Of(next.credentials.ca),
      };
      this.#options.audit.did('ReloadCertificate', facts);
    }
    this.#putInForce(next);
  }

  #putInForce(next: TlsContent): void {
    this.#content = next;
    for (const listener of this.#listeners) listener();
  }

  #retry(): void {
    // The refusal is in the log already.
    if (this.#refusal !== undefined) this.reload().catch(() => undefined);
  }

  #look(): void {
    const nowMs = Date.now();
    const { authorities, trusted, credentials, shown, authority } = this.content;
    const ca = trustedPemOf(trusted, nowMs);
    if (!ca.equals(credentials.ca)) {
      this.#putInForce({ ...this.content, credentials: { ...credentials, ca } });
    }
    this.#connections.look(authorities, nowMs);
    const ending = [shown, authority].filter((one) => endsSoon(validityOf(one), nowMs));
    const first = firstToEnd(ending);
    if (first !== undefined) this.#remind(first, nowMs);
  }

  /** Those who refuse a certificate do not tell its owner why. */
  #remind(certificate: X509Certificate, nowMs: number): void {
    const { subject } = certificate;
    const notAfter = notAfterOf(certificate);
    const { log } = this.#options;
    const isOver = nowMs > notAfter.getTime();
    const isNews = isOver && this.#remindedMs <= notAfter.getTime();
    if (!isNews && nowMs - this.#remindedMs < (isOver ? limits.expiredMs : limits.endingMs)) return;
    this.#remindedMs = nowMs;
    const facts = { use: this.#source.use, subject, expiry: notAfter.toISOString() };
    if (isOver)
      log.error(facts, 'a certificate of this node has expired, and is refused by others');
    else log.warn(facts, 'a certificate of this node must be renewed');
  }
}

function isSameContent({ credentials: a }: TlsContent, { credentials: b }: TlsContent): boolean {
  return a.cert.equals(b.cert) && a.ca.equals(b.ca);
}

/**
 * A start only warns of a certificate from another CA, because the others may trust that one. Where the certificate in
 * force comes from the node's own CAs, one that does not is a mistake, or its CA file has not arrived yet.
 */
function refuseLossOfTrust(before: TlsContent, next: TlsContent): void {
  const now = new Date();
  const defect = trustDefectOf(next, now);
  if (defect === undefined || trustDefectOf(before, now) !== undefined) return;
  throw new MokvError('CONFIG', defect, {
    hint: "a CA is added before its certificates are used, and dropped after them: see 'mokv cert rotate-ca --help'",
  });
}
