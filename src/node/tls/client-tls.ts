import type { TLSSocket } from 'node:tls';
import { nodeIdOfCertificate } from '../../pki/certificate-names.ts';
import { MokvError } from '../../shared/errors.ts';
import { RejectedCredential } from '../server/access/rejected-credential.ts';
import {
  type GrpcServer,
  type PlainGrpcServerOptions,
  startGrpcServer,
} from '../server/grpc/grpc-server.ts';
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
    credentials: certificate.content.credentials,
    checkCertificate: (socket, presented) => {
      certificate.follow(socket, presented.certificate, presented.intermediates);
      return (
        peerCertificateError(nodeIdOfCertificate(presented.certificate)) ??
        revokedCertificateError(socket, revocations)
      );
    },
  });
  certificate.onChange(() => grpc.replaceCredentials(certificate.content.credentials));
  return grpc;
}

function peerCertificateError(nodeId: string | undefined): MokvError | undefined {
  if (nodeId === undefined) return undefined;
  return new MokvError('UNAUTHENTICATED', `the certificate identifies node ${nodeId}, not a user`, {
    hint: "use a client certificate; to issue one, run 'mokv cert client NAME' on the machine with the CA key",
  });
}

function revokedCertificateError(
  socket: TLSSocket,
  revocations: Revocations | undefined,
): MokvError | undefined {
  const revocation = revocations?.checkConnection(socket);
  if (revocation === undefined) return undefined;
  const { subject, serialNumber: serial } = socket.getPeerCertificate();
  const attempt = { reason: 'revoked-certificate', user: `${subject.CN}`, serial } as const;
  return new RejectedCredential(revocation, attempt, {
    hint: 'ask your cluster administrator for a new certificate',
  });
}
