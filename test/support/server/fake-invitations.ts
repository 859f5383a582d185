import { invitationRpcs } from '../../../src/node/membership/invitations/invitation-rpcs.ts';
import type { InvitationParts } from '../../../src/node/membership/invitations/invitation-service.ts';
import type { ClusterUsers } from '../../../src/node/server/access/users/cluster-users.ts';
import { AccessWriter } from '../../../src/node/server/administration/access-writer.ts';
import type { Rpc } from '../../../src/node/server/grpc/rpc.ts';
import { loadAuthority } from '../../../src/pki/authority.ts';
import { noMembers } from './fake-ports.ts';
import type { TestAuthority } from './tls-identities.ts';

interface ServerParts extends Pick<InvitationParts, 'node' | 'gossip' | 'audit'> {
  readonly authority: TestAuthority;
  readonly users: ClusterUsers;
}

/** The real invitation service, with a test CA in place of a managed node's files. */
export function fakeInvitationRpcs({ node, gossip, audit, authority, users }: ServerParts): Rpc[] {
  const { ca, key } = authority.self;
  const managed = {
    directory: '/certs',
    requireAuthority: () =>
      loadAuthority({ name: 'ca', content: ca }, { name: 'key', content: key }),
    remember: async () => undefined,
  };
  const files = {
    ca: Buffer.from(ca),
    caKey: Buffer.from(key),
    settings: { 'election-timeout': '3s' },
  };
  return invitationRpcs(
    {
      node,
      gossip,
      audit,
      managed,
      readMemberFiles: async () => files,
      describePolicyDifference: () => undefined,
    },
    new AccessWriter(node, users, noMembers),
  );
}
