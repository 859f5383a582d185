import type { TLSSocket } from 'node:tls';
import { nodeIdOfCertificate } from '../../../pki/certificate-names.ts';
import { MokvError } from '../../../shared/errors.ts';
import { parsePem } from '../../../shared/formats/pem.ts';
import type { TlsContent } from '../../config/read-tls-files.ts';
import { nameInCertificate } from '../../server/access/authentication.ts';
import { RejectedCredential } from '../../server/access/rejected-credential.ts';
import type { TlsCredentials } from '../../server/access/tls-credentials.ts';
import {
  type GrpcServer,
  type PlainGrpcServerOptions,
  startGrpcServer,
} from '../../server/grpc/grpc-server.ts';
import type { ClientChain } from '../../server/grpc/listener/client-chain-cache.ts';
import type { WatchedCertificate } from './certificates.ts';
import type { Revocations } from './revocations.ts';

/** Serves clients with the active server certificate. */
export function startTlsGrpcServer(
  served: PlainGrpcServerOptions,
  certificate: WatchedCertificate,
  revocations: Revocations | undefined,
): GrpcServer {
  const grpc = startGrpcServer({
    ...served,
    credentials: credentialsWithChain(certificate.content),
    checkCertificate: (socket, presented) => {
      certificate.follow(socket, presented.certificate, presented.intermediates);
      return (
        peerCertificateError(nodeIdOfCertificate(presented.certificate)) ??
        revokedCertificateError(socket, presented, revocations)
      );
    },
  });
  certificate.onChange(() => grpc.replaceCredentials(credentialsWithChain(certificate.content)));
  return grpc;
}

/**
 * Appends the CA to a certificate that has no chain. Otherwise OpenSSL builds and verifies that same chain in every
 * handshake. With several CAs the choice is left to OpenSSL, because it depends on which are valid at the time.
 */
function credentialsWithChain({
  credentials,
  files,
  authorities,
  trustedChain: [issuer],
}: TlsContent): TlsCredentials {
  const hasChain = parsePem({ name: files.certFile, content: credentials.cert }).length > 1;
  if (hasChain || issuer === undefined || authorities.length > 1) return credentials;
  return { ...credentials, cert: Buffer.from(`${credentials.cert}${issuer}`) };
}

function peerCertificateError(nodeId: string | undefined): MokvError | undefined {
  if (nodeId === undefined) return undefined;
  return new MokvError('UNAUTHENTICATED', `the certificate identifies node ${nodeId}, not a user`, {
    hint: "use a client certificate; to issue one, run 'mokv cert client NAME' on the machine with the CA key",
  });
}

function revokedCertificateError(
  socket: TLSSocket,
  { certificate, fields }: ClientChain,
  revocations: Revocations | undefined,
): MokvError | undefined {
  const revocation = revocations?.checkConnection(socket, certificate);
  if (revocation === undefined) return undefined;
  const [user, serial] = [nameInCertificate(fields), fields.serialNumber];
  const attempt = { reason: 'revoked-certificate', ...(user && { user }), serial } as const;
  return new RejectedCredential(revocation, attempt, {
    hint: 'ask your cluster administrator for a new certificate',
  });
}
