import { X509Certificate } from 'node:crypto';
import type { mokv } from '../../../api/gen/messages.js';
import { authorityId } from '../../../shared/cluster/rotation-steps.ts';
import { withClient } from '../../arguments/connection-options.ts';
import type { Run } from '../../command-context.ts';

const limits = { namesShownMax: 20 } as const;

/**
 * Lists the users whose valid certificates, or whose valid tokens, all predate the new CA, so that their access files
 * lack it. `rotation` is undefined if there is no new CA yet.
 */
export async function readOutdatedUsers(
  run: Run,
  rotation: mokv.v1.RotationStatus | undefined,
): Promise<string[]> {
  const { subjects } = await withClient(run, ({ access }, call) => access.listSubjects(call));
  const newIssuer =
    rotation && authorityId(new X509Certificate(rotation.certificate).fingerprint256);
  const trustedMs = rotation?.trustedMs ?? Number.POSITIVE_INFINITY;
  return subjects
    .filter(
      ({ certificates, tokens }) =>
        areOutdated(certificates ?? [], ({ issuer }) => issuer !== newIssuer) ||
        areOutdated(tokens ?? [], ({ createdMs }) => (createdMs ?? 0) < trustedMs),
    )
    .map(({ name }) => name ?? '');
}

function areOutdated<Credential extends Pick<mokv.v1.IToken, 'expiresMs'>>(
  credentials: readonly Credential[],
  isOld: (credential: Credential) => boolean,
): boolean {
  const valid = credentials.filter(({ expiresMs }) => !expiresMs || expiresMs > Date.now());
  return valid.length > 0 && valid.every(isOld);
}

export function formatUsers(users: readonly string[]): string {
  const hidden = users.length - limits.namesShownMax;
  return (
    users.slice(0, limits.namesShownMax).join(', ') + (hidden > 0 ? ` and ${hidden} more` : '')
  );
}

export const reissueCommand =
  "'mokv user issue NAME --out FILE' (for a token, add --credential token)";
