import { mokv } from './gen/messages.js';
import { method } from './services.ts';

/** Declared apart from `invitationService`, which keeps its codecs out of the client library. */
export const redeemMethod = method(
  '/mokv.v1.Invitations/RedeemInvitation',
  mokv.v1.RedeemInvitationRequest,
  mokv.v1.RedeemInvitationResponse,
);
