import type { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { isSameAuthority, issuerChain } from '../../../pki/certificate-chain.ts';
import { allowsPurpose, inspectCertificate } from '../../../pki/inspect-certificate.ts';
import { isUserName, userNameRule } from '../../../shared/cluster/names.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { parseCertificates } from '../../../shared/formats/pem.ts';
import { normalizeSerial, parseSerial } from '../../../shared/formats/serial-number.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { RevokedCertificate } from '../../kv/trust.ts';
import { nameInCertificate } from '../access/authentication.ts';
import { describeCertificateOf } from '../access/rejected-credential.ts';
import { invalid } from '../errors.ts';
import { userRevocations } from './revocation-changes.ts';
import type { AccessState } from './subject-changes.ts';

const limits = { serialDigitsMax: 40, chainCharsMax: 32 * 1024 } as const;

export interface TargetContext extends AccessState {
  /** The CAs trusted for client certificates. */
  readonly authorities: readonly X509Certificate[];
  readonly clusterId: string | undefined;
  /** Accept targets that are probably a mistake. */
  readonly force: boolean;
}

/** Returns the entries that revoke a target. Throws if they would not be enforced, or would probably miss. */
export function resolveTarget(
  context: TargetContext,
  target: mokv.v1.IRevocationTarget,
): RevokedCertificate[] {
  const { user, serial, certificate, clusterId } = target;
  if ([user, serial, certificate].filter(Boolean).length !== 1)
    throw invalid('a target requires exactly one of user, serial and certificate');
  if (user) return resolveUser(context, user);
  return serial
    ? resolveSerial(context, serial)
    : [resolveCertificate(context, certificate ?? '', clusterId ?? '')];
}

function resolveUser(context: TargetContext, user: string): RevokedCertificate[] {
  if (!isUserName(user)) throw invalid(`invalid user name: expected ${userNameRule}`);
  const { subjects, policy, force } = context;
  const subject = subjects.byName.get(user);
  if (subject?.isRole) throw invalid(`"${user}" is a role, and only users have certificates`);
  if (force || subject || policy.isInFile(user)) return userRevocations(context, user);
  throw new MokvError('NOT_FOUND', `user "${user}" not found in the cluster or the policy file`, {
    hint: "list users with 'mokv user list'; for a user who was already removed, add --force",
  });
}

function resolveSerial(context: TargetContext, text: string): RevokedCertificate[] {
  const serial = parseSerial(text);
  if (serial === undefined || serial.length > limits.serialDigitsMax)
    throw invalid(`a serial number must have 1 to ${limits.serialDigitsMax} hexadecimal digits`);
  const known = findKnown(context, serial);
  if (known.length > 0) return known;
  if (context.force) return [{ serial, user: '', revokedMs: context.timeMs, expiresMs: 0 }];
  throw new MokvError(
    'NOT_FOUND',
    `the cluster has no record of a certificate with serial ${serial}`,
    {
      hint: "compare it with 'mokv user show NAME'; for a client certificate issued offline, pass its file or --user NAME, or add --force",
    },
  );
}

/** Looks for a serial number among the revoked and the recorded certificates. */
function findKnown({ subjects, timeMs }: AccessState, serial: string): RevokedCertificate[] {
  const known = [...subjects.trust.revocations.values()].filter((one) => one.serial === serial);
  for (const { name: user, certificates } of subjects.byName.values()) {
    const record = certificates.find((one) => normalizeSerial(one.serial) === serial);
    if (record) known.push({ serial, user, revokedMs: timeMs, expiresMs: record.expiresMs });
  }
  return known;
}

function resolveCertificate(
  context: TargetContext,
  content: string,
  clusterId: string,
): RevokedCertificate {
  const { authorities, subjects, force, timeMs } = context;
  const [leaf, ...intermediates] = parseChain(content);
  const details = inspectCertificate(leaf, new Date(timeMs));
  const { serial, kind, commonNames } = details;
  const [name = ''] = commonNames;
  if (kind === 'ca' || kind === 'peer' || !allowsPurpose(details, 'clientAuth')) {
    throw new MokvError(
      'INVALID_ARGUMENT',
      `the certificate of ${quoted(name)} is not a user's, so only a CRL can revoke it`,
      {
        hint: "run 'mokv cert revoke --offline' where the CA key is, and set tls-crl-file on every node",
      },
    );
  }
  // A certificate that names no user can accompany a login, and is revoked by its serial number alone.
  const user = nameInCertificate(leaf.toLegacyObject()) ?? '';
  const entry = { serial, user, revokedMs: timeMs, expiresMs: details.notAfter.getTime() };
  const known = findKnown(context, serial).find(
    (one) => one.user === user && one.expiresMs === entry.expiresMs,
  );
  if (known || force) return known ?? entry;
  const hint = 'select its cluster with --context or --endpoints, or add --force to revoke it here';
  const issuers = issuerChain(leaf, [...intermediates, ...authorities]);
  if (!issuers.some((issuer) => authorities.some((one) => isSameAuthority(one, issuer))))
    throw new MokvError(
      'INVALID_ARGUMENT',
      `${describeCertificateOf(user)} was not issued by a CA of this cluster`,
      { hint },
    );
  if (['', context.clusterId, ...subjects.trust.formerClusterIds].includes(clusterId)) return entry;
  throw new MokvError(
    'INVALID_ARGUMENT',
    `the access file of "${user}" is for cluster ${quoted(clusterId)}, not this one`,
    { hint },
  );
}

function parseChain(content: string): [X509Certificate, ...X509Certificate[]] {
  if (content.length > limits.chainCharsMax)
    throw invalid(`the certificate chain exceeds the limit of ${limits.chainCharsMax} bytes`);
  try {
    const [leaf, ...others] = parseCertificates({ name: 'certificate', content });
    return [leaf.certificate, ...others.map(({ certificate }) => certificate)];
  } catch (error) {
    throw invalid(messageOf(error));
  }
}
