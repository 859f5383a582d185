import { LeanConnection } from '../load/lean-connection.ts';
import { messagesOfPieces } from '../load/message-pieces.ts';
import type { Target } from '../load/plan.ts';

/** For all calls of a connection: an import of millions of keys takes minutes. */
const timeLimitMs = 600_000;

interface Method<Request, Response> {
  readonly path: string;
  requestSerialize(request: Request): Buffer;
  responseDeserialize(bytes: Buffer): Response;
}

/** Makes a call, and gives the last message of the answer, without the contents of its bytes. `take` sees every message whole. */
export type Ask = <Request, Response>(
  method: Method<Request, Response>,
  request: Request,
  take?: (response: Response) => void,
) => Promise<Response>;

/** A connection to etcd's API, on etcd or on mokv, for as long as `use` needs it. */
export async function withEtcdApi<Result>(
  target: Target,
  use: (ask: Ask) => Promise<Result>,
): Promise<Result> {
  const lost = Promise.withResolvers<never>();
  setTimeout(() => lost.reject(new Error('no answer')), timeLimitMs).unref();
  const connection = await Promise.race([LeanConnection.open(target, lost.reject), lost.promise]);
  const ask: Ask = (method, request, take) =>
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
