import type { Duplex } from 'node:stream';
import { nodeIdOfCertificate } from '../../../pki/certificate-names.ts';
import { allowsPurpose, inspectCertificate } from '../../../pki/inspect-certificate.ts';
import { messageOf } from '../../../shared/errors.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import type { TransportSecurity } from '../../replica/transport/transport-security.ts';
import { retireConnection } from '../../runtime/retired-connection.ts';
import { userOfCertificate } from '../../server/access/authentication.ts';
import type { Authorization } from '../../server/access/authorization.ts';
import type { TlsCredentials } from '../../server/access/tls-credentials.ts';
import type { Certificates } from './certificates.ts';
import type { Revocations } from './revocations.ts';

/**
 * A peer needs either a node certificate (`mokv://peer/<id>`) or, as Go mökv nodes use, a user certificate with the
 * `peer` permission on the cluster. Read access to keys is not enough.
 */
export function peerSecurity(
  certificates: Certificates,
  authorization: Authorization,
  revocations: Revocations | undefined,
): TransportSecurity {
  const { server, peer } = certificates;
  const dialed = new Set<Duplex>();
  let listening = listenerCredentials(certificates);
  for (const certificate of [server, peer]) {
    certificate.onChange(() => {
      listening = listenerCredentials(certificates);
    });
  }
  // Reconnect with the new certificate, or peers would close these connections mid-call when the old one expires.
  peer.onChange(() => {
    for (const socket of dialed) retireConnection(socket, 'this node has a new certificate');
  });
  return {
    options: () => peer.content.credentials,
    listenerOptions: () => listening,
    nodeIdOf: nodeIdOfCertificate,
    rejectionReason: (certificate) => {
      if (nodeIdOfCertificate(certificate) !== undefined) return undefined;
      try {
        const user = userOfCertificate(certificate.toLegacyObject(), unixTimeMs());
        if (authorization.policy.allowsCluster(user, 'peer')) return undefined;
        return `the certificate contains no node name, and user "${user}" lacks the peer permission`;
      } catch (error) {
        return messageOf(error);
      }
    },
    revocationReason: (socket) => revocations?.checkConnection(socket),
    opened: (socket, certificate, direction) => {
      peer.follow(socket, certificate);
      if (direction === 'accepted') return;
      dialed.add(socket);
      socket.once('close', () => dialed.delete(socket));
    },
  };
}

/**
 * Returns the credentials for accepting peer connections. Go mökv configs use a client-only peer certificate, which a
 * TLS server cannot present. In that case, falls back to the server certificate, as the Go implementation does.
 */
function listenerCredentials({ server, peer }: Certificates): TlsCredentials {
  const { certificate, credentials } = peer.content;
  if (allowsPurpose(inspectCertificate(certificate, new Date()), 'serverAuth')) return credentials;
  return { ...server.content.credentials, ca: credentials.ca };
}
