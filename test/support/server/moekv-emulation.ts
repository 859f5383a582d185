import { api } from '../../../src/api/gen/messages.js';
import { kvService } from '../../../src/api/services.ts';
import type { Handler } from '../../../src/node/server/grpc/call-server.ts';
import type { UnaryCall } from '../../../src/node/server/grpc/interceptor.ts';
import { MokvError } from '../../../src/shared/errors.ts';
import { withOverrides } from './with-overrides.ts';

type HandleUnary = Extract<Handler<unknown, unknown>, { type: 'unary' }>['handle'];

/** mökv reads only the key and value of a write, and its responses have no metadata. */
export function emulateMoekv(path: string, handle: HandleUnary): HandleUnary {
  return (call, message) => {
    if (path === kvService.get.path) {
      const sendOnly: UnaryCall['sendOnly'] = (parts) =>
        call.sendOnly([stripItem(Buffer.concat(parts), true)]);
      return handle(withOverrides(call, { sendOnly }), message);
    }
    const isWrite = path === kvService.set.path || path === kvService.delete.path;
    if (!isWrite || message instanceof MokvError) return handle(call, message);
    const { key, value = Buffer.alloc(0) }: { key: string; value?: Uint8Array } =
      path === kvService.set.path
        ? api.SetRequest.decode(message)
        : api.DeleteRequest.decode(message);
    const sendOnly = () => call.sendOnly([kvService.set.responseSerialize({ ok: true })]);
    return handle(
      withOverrides(call, { sendOnly }),
      kvService.set.requestSerialize({ key, value }),
    );
  };
}

/** Removes all metadata from a GetResponse, except the age of a stale read. */
export function stripItem(response: Buffer, keepsKey: boolean): Buffer {
  const { key, value, ageMs = null } = api.GetResponse.decode(response);
  return kvService.get.responseSerialize({ key: keepsKey ? key : '', value, ageMs });
}
