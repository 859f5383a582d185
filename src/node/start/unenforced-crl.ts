import { dirname, join } from 'node:path';
import { crlName, readRevocationFile } from '../../pki/revocation-list.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import type { NodeConfig } from '../config/node-config.ts';
import { readCaCertificates } from '../config/read-tls-files.ts';
import type { RevokedCertificate } from '../kv/trust.ts';
import { exists } from '../storage/directory.ts';

/**
 * Reads the crl.pem that `mokv cert revoke` keeps beside the CA certificate, unless the node enforces that file. It
 * outlasts the data directory, so it knows of revocations that a backup or a recovered node lacks.
 */
export async function readUnenforcedCrl({
  security,
}: Pick<NodeConfig, 'security'>): Promise<RevokedCertificate[]> {
  if (security === undefined) return [];
  const { caFile } = security.serverTls;
  const path = join(dirname(caFile), crlName);
  if (path === security.crlFile || !(await exists(path))) return [];
  const lists = await readCaCertificates(caFile)
    .then((authorities) => readRevocationFile(path, authorities))
    .catch((cause: unknown) => {
      throw new MokvError(
        'CONDITION_FAILED',
        `cannot read the revoked certificates: ${messageOf(cause)}`,
        {
          hint: `nothing was changed; to go on without its revocations, move ${path} elsewhere`,
          cause,
        },
      );
    });
  return lists.flatMap(({ revoked }) =>
    [...revoked].map(([serial, { revokedAt }]) => ({
      serial,
      user: '',
      revokedMs: revokedAt.getTime(),
      expiresMs: 0,
    })),
  );
}
