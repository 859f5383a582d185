import type { PeerCertificate } from 'node:tls';
import { issueTimeOf, normalizeSerial } from '../../../../shared/formats/serial-number.ts';
import { sh } from '../../../../shared/text/hint.ts';
import type { Subjects } from '../../../kv/subjects.ts';
import { type RevokedCertificate, revocationKey, type Trust } from '../../../kv/trust.ts';
import type { LocalNode } from '../../local-node.ts';
import type { Authorization } from '../authorization.ts';
import { describeCertificateOf, RejectedCredential } from '../rejected-credential.ts';

type Certificate = Pick<PeerCertificate, 'serialNumber'> &
  Partial<Pick<PeerCertificate, 'valid_from' | 'valid_to'>>;

/**
 * Finds the entry that revokes a user's certificate. The cluster has no record of certificates that were issued
 * offline, so revoking a user also revokes all that were issued until then.
 */
export function findRevocation(
  { byName, trust: { revocations } }: Pick<Subjects, 'byName' | 'trust'>,
  user: string,
  { serialNumber: serial, valid_from = '', valid_to = '' }: Certificate,
): RevokedCertificate | undefined {
  if (revocations.size === 0) return undefined;
  const bySerial =
    revocations.get(revocationKey({ serial, user })) ??
    revocations.get(revocationKey({ serial, user: '' }));
  if (bySerial !== undefined) return bySerial;
  const byUser = revocations.get(revocationKey({ serial: '', user }));
  if (byUser === undefined) return undefined;
  // Recorded certificates are revoked by serial number, so a slow clock cannot invalidate a new access file.
  if (byName.get(user)?.certificates.some((one) => normalizeSerial(one.serial) === serial))
    return undefined;
  const issuedMs = issueTimeOf(serial, Date.parse(valid_from), Date.parse(valid_to));
  return issuedMs <= byUser.revokedMs ? byUser : undefined;
}

/** Checks client certificates against this node's copy of the cluster's revocations, however stale it is. */
export class RevokedCertificates {
  readonly #node: Pick<LocalNode, 'summary'>;
  readonly #files: Pick<Authorization, 'policy'>;
  readonly #logged: () => Trust;

  constructor(
    node: Pick<LocalNode, 'summary'>,
    files: Pick<Authorization, 'policy'>,
    logged: () => Trust,
  ) {
    this.#logged = logged;
    this.#files = files;
    this.#node = node;
  }

  /** Changes identity whenever another certificate may have been revoked. */
  get version(): object {
    return this.#node.summary.subjects;
  }

  /** Returns the error for the certificate's holder, or undefined if it is not revoked. `user` may be empty. */
  check(user: string, certificate: Certificate): RejectedCredential | undefined {
    const { subjects } = this.#node.summary;
    const found =
      findRevocation(subjects, user, certificate) ??
      findRevocation({ byName: subjects.byName, trust: this.#logged() }, user, certificate);
    if (found === undefined) return undefined;
    const scope = found.serial
      ? ''
      : `, like all that were issued for this name before ${new Date(found.revokedMs).toISOString()}`;
    return new RejectedCredential(
      `${describeCertificateOf(user)} has been revoked${scope}`,
      { reason: 'revoked-certificate', ...(user && { user }), serial: certificate.serialNumber },
      { hint: `ask an administrator for a new one${user && `: ${this.#issueCommand(user)}`}` },
    );
  }

  #issueCommand(user: string): string {
    if (this.#node.summary.subjects.byName.has(user))
      return String(sh`mokv user issue ${user} --out=FILE`);
    return this.#files.policy.isInFile(user)
      ? String(sh`mokv cert client ${user} --force`)
      : String(sh`mokv user add ${user} --read=PREFIX/ --out=FILE`);
  }
}
