import { type MessageType, type Method, method } from '../../../api/services.ts';
import { bufferOf } from '../../../shared/keys/byte-string.ts';
import { withBoundedRequest } from '../grpc/bounded-decoding.ts';
import type { Dialect } from '../grpc/transport-call.ts';
import { etcdError, toEtcdStatus, toEtcdWriteStatus } from './errors.ts';

export const messageLimits = {
  /** etcd's default `--max-request-bytes`, plus overhead so that a value of that size fits. */
  requestBytesMax: 1536 * 1024 + 8 * 1024,
  /**
   * Maximum response size. It is large because a Range response is a single message, regardless of the number of keys.
   */
  responseBytesMax: 256 * 1024 * 1024,
} as const;

const writeMethod = /\.KV\/(Put|DeleteRange|Txn)$/;

/** Defines an etcd API method. Its handler may return a pre-encoded response. */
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
    dialect: {
      responseBytesMax: messageLimits.responseBytesMax,
      translate: writeMethod.test(path) ? toEtcdWriteStatus : toEtcdStatus,
    },
    requestDeserialize: (bytes) =>
      bytes.length > messageLimits.requestBytesMax
        ? etcdError('INVALID_ARGUMENT', 'request is too large')
        : plain.requestDeserialize(bytes),
    responseSerialize: (message) =>
      message instanceof Uint8Array ? bufferOf(message) : plain.responseSerialize(message),
  };
}

/** The etcd version reported to clients, which use it to select URL paths and features. */
export const etcdVersion = '3.7.0';
