import type { LoadedAuthority } from '../../../pki/authority.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { UserSigner } from '../../server/administration/user-certificates.ts';

export interface AuthoritySource extends Pick<UserSigner, 'caBundle'> {
  /** Rejects if the node is unmanaged. */
  requireAuthority(): Promise<LoadedAuthority>;
}

export function createUserSigner({ requireAuthority, caBundle }: AuthoritySource): UserSigner {
  const sign: UserSigner['sign'] = async (request) => {
    const { noAuthorityReason, signUserCertificate } = await import(
      '../../../pki/user-certificate.ts'
    );
    const authority = await requireAuthority().catch((cause: unknown) => {
      if (!(cause instanceof MokvError)) throw cause;
      const metadata = { reason: noAuthorityReason } as const;
      throw new MokvError('CONDITION_FAILED', cause.message, { hint: cause.hint, metadata, cause });
    });
    return signUserCertificate(authority, request);
  };
  return { sign, caBundle };
}
