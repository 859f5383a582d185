import { MokvError } from '../../../shared/errors.ts';
import { listSome } from '../../../shared/text/quantity.ts';
import type { Subject, Subjects, Token } from '../../kv/subjects.ts';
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
 * Finds the backup's tokens and passwords that the cluster has withdrawn since, and leaves them out unless
 * `withRevoked`. A revocation leaves no record, but the cluster once had everything in its own backup, so what it lacks
 * now was withdrawn.
 * @throws CONDITION_FAILED if they are from a related cluster, where they may simply be newer, and `withRevoked` is unset
 */
export function planCredentials<Backup extends BackedUpAccess>(
  backup: Backup,
  { id, subjects: { byName, trust } }: Cluster,
  withRevoked: boolean | undefined,
): { readonly backup: Backup; readonly revoked: string[] } {
  const currentOf = ({ name, createdMs }: Subject): Subject | undefined =>
    byName.get(name)?.createdMs === createdMs ? byName.get(name) : undefined;
  const isOwn = backup.clusterId === id;
  const isRelated =
    trust.formerClusterIds.includes(backup.clusterId) || backup.subjects.some(currentOf);
  const revoked: string[] = [];
  if (!isOwn && !isRelated) return { backup, revoked };
  const subjects = backup.subjects.map((user) => {
    const { tokens: held = [], passwordHash = '' } = currentOf(user) ?? {};
    const isHeld = ({ hash }: Token): boolean => held.some((token) => token.hash === hash);
    for (const token of user.tokens)
      if (!isHeld(token)) revoked.push(`token ${token.id} of ${user.name}`);
    const isChanged = user.passwordHash !== '' && user.passwordHash !== passwordHash;
    if (isChanged) revoked.push(`password of ${user.name}`);
    return { ...user, tokens: user.tokens.filter(isHeld), ...(isChanged && { passwordHash }) };
  });
  if (withRevoked) return { backup, revoked };
  if (!isOwn && withRevoked === undefined && revoked.length > 0)
    throw unknownCredentialsError(revoked);
  // `token disable` withdraws all of them at once.
  const acceptsTokens = backup.trust.acceptsTokens && trust.acceptsTokens;
  return { backup: { ...backup, subjects, trust: { ...backup.trust, acceptsTokens } }, revoked };
}

function unknownCredentialsError(revoked: readonly string[]): MokvError {
  return new MokvError(
    'CONDITION_FAILED',
    `the backup has credentials that this cluster may have revoked: ${listSome(revoked)}`,
    {
      hint: 'nothing was changed; add --without-revoked to leave them out, or --with-revoked to make them valid',
    },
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
