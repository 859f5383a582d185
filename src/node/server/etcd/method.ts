import { type MessageType, type Method, method } from '../../../api/services.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { withBoundedRequest } from '../grpc/bounded-decoding.ts';
import type { Dialect } from '../grpc/transport-call.ts';
import { etcdError, translate } from './errors.ts';

export const messageLimits = {
  /** etcd's default of `--max-request-bytes`, with room for a value of that size. */
  requestBytesMax: 1536 * 1024 + 8 * 1024,
  /** A range is one message, however many keys it has. */
  responseBytesMax: 256 * 1024 * 1024,
} as const;

const dialect: Dialect = { responseBytesMax: messageLimits.responseBytesMax, translate };

/** A method of etcd's API. Its handler may answer with a message that is encoded already. */
export function etcdMethod<RequestShape, Request, ResponseShape, Response>(
  path: string,
  request: MessageType<RequestShape, Request>,
  response: MessageType<ResponseShape, Response>,
): Method<RequestShape, Request, ResponseShape | Uint8Array, Response> & {
  readonly dialect: Dialect;
} {
  const plain = withBoundedRequest(method(path, request, response), request);
  return {
    ...plain,
    dialect,
    requestDeserialize: (bytes) =>
      bytes.length > messageLimits.requestBytesMax
        ? etcdError('INVALID_ARGUMENT', 'request is too large')
        : plain.requestDeserialize(bytes),
    responseSerialize: (message) =>
      message instanceof Uint8Array ? bufferOf(message) : plain.responseSerialize(message),
  };
}

/** The release of etcd whose API is served. Clients choose paths and features by it. */
export const etcdVersion = '3.7.0';
