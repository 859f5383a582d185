import { MokvError } from '../../../shared/errors.ts';
import { count } from '../../../shared/text/quantity.ts';
import type { Subject, Subjects } from '../../kv/subjects.ts';
import { type RevokedCertificate, type Trust, withTrustChange } from '../../kv/trust.ts';
import { limits } from './revocation-changes.ts';

interface BackedUpAccess {
  readonly clusterId: string;
  readonly subjects: Subject[];
  readonly trust: Trust;
}

interface Cluster {
  readonly id: string | undefined;
  readonly subjects: Subjects;
}

/**
 * Removes from a backup the tokens and passwords that the cluster has withdrawn since, and counts them. A revocation
 * leaves no record, but the cluster once had everything in its own backup, so what it lacks now was withdrawn.
 * @throws CONDITION_FAILED if the users are from a related cluster, where the same credentials may simply be newer
 */
export function withoutWithdrawn<Backup extends BackedUpAccess>(
  backup: Backup,
  { id, subjects: { byName, trust } }: Cluster,
): { readonly backup: Backup; readonly withdrawn: number } {
  const currentOf = ({ name, createdMs }: Subject): Subject | undefined =>
    byName.get(name)?.createdMs === createdMs ? byName.get(name) : undefined;
  const isOwn = backup.clusterId === id;
  const isRelated =
    trust.formerClusterIds.includes(backup.clusterId) || backup.subjects.some(currentOf);
  if (!isOwn && !isRelated) return { backup, withdrawn: 0 };
  let withdrawn = 0;
  const subjects = backup.subjects.map((user) => {
    const { tokens: held = [], passwordHash = '' } = currentOf(user) ?? {};
    const tokens = user.tokens.filter(({ hash }) => held.some((token) => token.hash === hash));
    const isChanged = user.passwordHash !== '' && user.passwordHash !== passwordHash;
    withdrawn += user.tokens.length - tokens.length + Number(isChanged);
    return { ...user, tokens, ...(isChanged && { passwordHash }) };
  });
  if (!isOwn && withdrawn > 0) throw unknownCredentialsError(withdrawn);
  // `token disable` withdraws all of them at once.
  const acceptsTokens = backup.trust.acceptsTokens && trust.acceptsTokens;
  return { backup: { ...backup, subjects, trust: { ...backup.trust, acceptsTokens } }, withdrawn };
}

function unknownCredentialsError(total: number): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    `the backup has ${count(total, 'credential')} (tokens and passwords) that this cluster may have revoked`,
    { hint: 'nothing was changed; add --with-revoked to make them valid, or omit --with-users' },
  );
}

/**
 * Adds the certificates in a node's own CRL to the revocations that a new cluster starts with.
 * @throws CONDITION_FAILED if there are too many
 */
export function withListed(trust: Trust, listed: readonly RevokedCertificate[]): Trust {
  const known = new Set([...trust.revocations.values()].map(({ serial }) => serial));
  const revocations = listed.filter(({ serial }) => !known.has(serial));
  if (revocations.length === 0) return trust;
  if (trust.revocations.size + revocations.length <= limits.revocationsMax)
    return withTrustChange(trust, { revocations });
  throw new MokvError(
    'CONDITION_FAILED',
    `with those in crl.pem, the cluster would have more than ${limits.revocationsMax} revocations`,
    { hint: 'nothing was changed; set tls-crl-file on every node to enforce the file itself' },
  );
}
