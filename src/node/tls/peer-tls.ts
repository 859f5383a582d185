import type { Duplex } from 'node:stream';
import { nodeIdOfCertificate } from '../../pki/certificate-names.ts';
import { inspectCertificate, mayServe } from '../../pki/inspect-certificate.ts';
import { messageOf } from '../../shared/errors.ts';
import { retireConnection } from '../runtime/retired-connection.ts';
import { userOfCertificate } from '../server/access/authentication.ts';
import type { Authorization } from '../server/access/authorization.ts';
import type { TlsCredentials } from '../server/access/tls-credentials.ts';
import type { TransportSecurity } from '../transport/transport-security.ts';
import type { Certificates } from './certificates.ts';
import type { Revocations } from './revocations.ts';

/**
 * A peer needs a certificate that names a node (`mokv://peer/<id>`), or one of a user with the right `peer` on the
 * cluster, as mökv nodes have. The right to read keys is not enough.
 */
export function peerSecurity(
  certificates: Certificates,
  authorization: Authorization,
  revocations: Revocations | undefined,
): TransportSecurity {
  const { server, peer } = certificates;
  const dialled = new Set<Duplex>();
  let listening = listenerCredentials(certificates);
  for (const certificate of [server, peer]) {
    certificate.onChange(() => {
      listening = listenerCredentials(certificates);
    });
  }
  // Otherwise the peers would close these connections when the old certificate ends, in the middle of a call.
  peer.onChange(() => {
    for (const socket of dialled) retireConnection(socket, 'this node has a new certificate');
  });
  return {
    options: () => peer.content.credentials,
    listenerOptions: () => listening,
    nodeIdOf: nodeIdOfCertificate,
    refusalOf: (certificate) => {
      if (nodeIdOfCertificate(certificate) !== undefined) return undefined;
      try {
        const user = userOfCertificate(certificate.toLegacyObject(), Date.now());
        if (authorization.policy.mayCluster(user, 'peer')) return undefined;
        return `its certificate names no node, and user "${user}" has no right to be a peer`;
      } catch (error) {
        return messageOf(error);
      }
    },
    revocationOf: (socket) => revocations?.refusalOf(socket),
    opened: (socket, certificate, direction) => {
      peer.follow(socket, certificate);
      if (direction === 'accepted') return;
      dialled.add(socket);
      socket.once('close', () => dialled.delete(socket));
    },
  };
}

/**
 * mökv's configuration has a client's certificate as that of the peer, which nobody accepts from a server. Then peers
 * that dial are shown the server certificate, as mökv does it.
 */
function listenerCredentials({ server, peer }: Certificates): TlsCredentials {
  const { certificate, credentials } = peer.content;
  if (mayServe(inspectCertificate(certificate, new Date()), 'serverAuth')) return credentials;
  return { ...server.content.credentials, ca: credentials.ca };
}
