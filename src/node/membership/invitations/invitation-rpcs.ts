import { isInvitationId } from '../../../api/invitation-token.ts';
import { redeemMethod } from '../../../api/redeem-method.ts';
import { invitationService } from '../../../api/services.ts';
import { isNodeName } from '../../../shared/cluster/names.ts';
import { MokvError } from '../../../shared/errors.ts';
import type { AccessWriter } from '../../server/administration/access-writer.ts';
import { publicUnary, type Rpc, unary } from '../../server/grpc/rpc.ts';
import { type InvitationParts, InvitationService } from './invitation-service.ts';

/** The mokv.v1.Invitations methods. `writer` is undefined on a node without TLS. */
export function invitationRpcs(parts: InvitationParts, writer: AccessWriter | undefined): Rpc[] {
  const service = writer && new InvitationService(parts, writer);
  const requireService = (): InvitationService => {
    if (service !== undefined) return service;
    throw new MokvError('CONDITION_FAILED', 'a cluster without TLS does not use invitations', {
      hint: "start the new node with --insecure, and a member's gossip address in --start-join-addrs",
    });
  };
  const requires = { type: 'cluster', actions: ['admin'] } as const;
  return [
    unary({
      method: invitationService.create,
      requires,
      onLeader: true,
      audit: {
        type: 'admin',
        objectOf: ({ replaces }) => (isNodeName(replaces) ? { replaces } : {}),
      },
      handle: (request, call) => requireService().create(request, call),
    }),
    unary({
      method: invitationService.list,
      requires,
      awaitsLog: () => true,
      audit: { type: 'unaudited' },
      handle: (_, { caller }) => requireService().list(caller),
    }),
    unary({
      method: invitationService.revoke,
      requires,
      onLeader: true,
      audit: {
        type: 'admin',
        objectOf: ({ id }) => (isInvitationId(id) ? { invitation: id } : {}),
      },
      handle: (request, call) => requireService().revoke(request, call),
    }),
    // The service audits this method itself, because unauthenticated clients could otherwise flood the audit log.
    publicUnary({
      method: redeemMethod,
      requires: { type: 'invitation' },
      handle: (request, call) => requireService().redeem(request, call),
    }),
  ];
}
