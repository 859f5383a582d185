import { LeanConnection } from '../load/lean-connection.ts';
import { messagesOfPieces } from '../load/message-pieces.ts';
import type { Target } from '../load/plan.ts';

/** Total time limit for a connection's calls. Importing millions of keys takes minutes. */
const timeLimitMs = 600_000;

interface Method<Request, Response> {
  readonly path: string;
  requestSerialize(request: Request): Buffer;
  responseDeserialize(bytes: Buffer): Response;
}

/**
 * Makes a call and returns the last response message, whose byte fields are no longer valid. `take` receives every
 * message intact.
 */
export type EtcdCall = <Request, Response>(
  method: Method<Request, Response>,
  request: Request,
  take?: (response: Response) => void,
) => Promise<Response>;

/** Connects to the etcd API of either system for the duration of `use`. */
export async function withEtcdApi<Result>(
  target: Target,
  use: (ask: EtcdCall) => Promise<Result>,
): Promise<Result> {
  const lost = Promise.withResolvers<never>();
  setTimeout(() => lost.reject(new Error('no response')), timeLimitMs).unref();
  const connection = await Promise.race([LeanConnection.open(target, lost.reject), lost.promise]);
  const ask: EtcdCall = (method, request, take) =>
    new Promise((resolve, reject) => {
      let last: ReturnType<typeof method.responseDeserialize> | undefined;
      connection.call(method.path, method.requestSerialize(request), {
        data: messagesOfPieces((message) => {
          last = method.responseDeserialize(message);
          take?.(last);
        }),
        ended: () =>
          last === undefined ? reject(new Error(`${method.path} failed`)) : resolve(last),
      });
      connection.flush();
    });
  try {
    return await Promise.race([use(ask), lost.promise]);
  } finally {
    connection.close();
  }
}
