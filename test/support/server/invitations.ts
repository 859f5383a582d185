import type { mokv } from '../../../src/api/gen/messages.js';
import {
  type InvitationToken,
  invitationIdOf,
  parseInvitation,
} from '../../../src/api/invitation-token.ts';
import { invitationService } from '../../../src/api/services.ts';
import { clusterVersions } from '../../../src/shared/cluster/cluster-identity.ts';
import { call, type TestServer } from './test-server.ts';
import type { ClientIdentity } from './tls-identities.ts';

export interface TestInvitation {
  readonly id: string;
  readonly text: string;
  readonly token: InvitationToken;
  readonly identity: ClientIdentity;
}

export async function invite(
  server: TestServer,
  request: mokv.v1.ICreateInvitationRequest = {},
  creator = 'admin',
): Promise<TestInvitation> {
  const addrs = [`127.0.0.1:${server.port}`];
  const { response, details } = await call(
    await server.connectAs(creator),
    invitationService.create,
    { addrs, ...request },
  );
  if (response === undefined) throw new Error(details);
  const token = parseInvitation(response.token, 'the token');
  const { ca, certificate, key } = token;
  const identity = {
    ca: `${ca}`,
    cert: `${certificate}`,
    key: `${key.export({ type: 'pkcs8', format: 'pem' })}`,
  };
  return { id: invitationIdOf(certificate.serialNumber), text: response.token, token, identity };
}

/** Expires the record but not the certificate, as on a connection that was opened in time. */
export function expire({ node }: TestServer, { token }: TestInvitation): void {
  const { version, trust } = node.subjects;
  const invitations = [...trust.invitations.values()]
    .filter(({ serial }) => serial === token.certificate.serialNumber)
    .map((one) => ({ ...one, expiresMs: Date.now() }));
  node.apply({
    type: 'setSubject',
    version,
    name: '',
    subject: undefined,
    loginKey: '',
    trust: { invitations },
  });
}

/** A valid request. `machine` determines the attempt secret. */
export function joinerRequest(name: string, machine = name): mokv.v1.IRedeemInvitationRequest {
  return {
    name,
    attempt: machine.padEnd(32, '.'),
    rpcAddr: '127.0.0.1:8410',
    gossipAddr: '127.0.0.1:8411',
    clusterVersion: clusterVersions.current,
    timeMs: Date.now(),
  };
}
