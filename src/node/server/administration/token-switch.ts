import type { mokv } from '../../../api/gen/messages.js';
import { MokvError } from '../../../shared/errors.ts';
import { sh } from '../../../shared/text/hint.ts';
import type { ServedCall } from '../grpc/served-call.ts';
import type { AccessWriter } from './access-writer.ts';

/** Sets whether the nodes without a `client-auth` setting accept tokens and passwords. */
export async function setTokenAuth(
  writer: AccessWriter,
  { enabled, force }: mokv.v1.SetTokenAuthRequest,
  call: ServedCall,
): Promise<mokv.v1.ISetTokenAuthResponse> {
  const { warnings } = await writer.write(call, ({ subjects }) => {
    if (subjects.trust.acceptsTokens === enabled) return {};
    if (!enabled && !force && call.caller.auth.token !== undefined) {
      throw new MokvError(
        'CONDITION_FAILED',
        `disabling tokens would lock out the current user "${call.caller.user}", who is using one`,
        {
          hint: `switch to a certificate ('${sh`mokv user issue ${call.caller.user} --credential=certificate --out=FILE`}'), or pass --force`,
        },
      );
    }
    return { trust: { acceptsTokens: enabled } };
  });
  return { warnings };
}
