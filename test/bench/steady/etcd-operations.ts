import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { leaseMethods } from '../../../src/node/server/etcd/lease-service.ts';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { keyAt, keyPrefix } from '../load/key-source.ts';
import { messagesOfPieces } from '../load/message-pieces.ts';
import { openConnection } from '../load/open-connection.ts';
import type { Target } from '../load/plan.ts';
import {
  expectCount,
  inParallel,
  type Operation,
  type Operations,
  scattered,
  valueBytes,
} from './operation.ts';

/** The most that etcd takes in one transaction. */
const putsPerTxn = 128;
const value = Buffer.alloc(valueBytes, 'v');
const all = { key: Buffer.from(keyPrefix), rangeEnd: Buffer.from(`${keyPrefix}~`) };

interface Method<Request, Response> {
  readonly path: string;
  requestSerialize(request: Request): Buffer;
  responseDeserialize(bytes: Buffer): Response;
}

/** Makes a call of etcd's API, and gives the last message of the answer. `take` sees all of them. */
type Ask = <Request, Response>(
  method: Method<Request, Response>,
  request: Request,
  take?: (response: Response) => void,
) => Promise<Response>;

/** mokv has this operation in etcd's API only. */
export const compaction: Operation = ({ leader, keys, many }, measured) =>
  withEtcdApi(leader, async (ask) => {
    await put(ask, Math.min(many, keys), keyPrefix);
    const { header } = await ask(kvMethods.range, { key: all.key });
    const request = { revision: header?.revision ?? 0, physical: true };
    await measured(() => ask(kvMethods.compact, request));
  });

/** etcd restores only offline, has no keys with a time to live, and lets 1,000 leases expire in a second. */
export const etcdOperations: Operations = {
  import: ({ leader, keys }, measured) =>
    withEtcdApi(leader, (ask) => measured(() => put(ask, keys, keyPrefix))),

  list: ({ leader, keys }, measured) =>
    withEtcdApi(leader, async (ask) => {
      let listed = 0;
      await measured(() =>
        ask(kvMethods.rangeStream, all, ({ rangeResponse }) => {
          listed += rangeResponse?.kvs?.length ?? 0;
        }),
      );
      expectCount('listed', listed, keys);
    }),

  backup: ({ leader }, measured) =>
    withEtcdApi(leader, (ask) => measured(() => ask(maintenanceMethods.snapshot, {}))),

  compaction,

  revoke: ({ leader, many }, measured) =>
    withEtcdApi(leader, async (ask) => {
      const { ID } = await ask(leaseMethods.grant, { TTL: 600 });
      await put(ask, many, 'held/', ID);
      await measured(() => ask(leaseMethods.revoke, { ID }));
    }),

  delete: ({ leader, keys }, measured) =>
    withEtcdApi(leader, (ask) =>
      measured(async () =>
        expectCount('deleted', Number((await ask(kvMethods.deleteRange, all)).deleted), keys),
      ),
    ),
};

function put(ask: Ask, count: number, prefix: string, lease = 0n): Promise<void> {
  const puts = scattered(count, (at) => ({
    requestPut: { key: Buffer.from(keyAt(at, prefix)), value, lease },
  }));
  function* transactions() {
    for (let left = count; left > 0; left -= putsPerTxn) {
      const length = Math.min(left, putsPerTxn);
      yield { success: Array.from({ length }, () => puts.next().value ?? {}) };
    }
  }
  // As many keys at a time as an import of mokv has.
  return inParallel(transactions(), 8, (txn) => ask(kvMethods.txn, txn));
}

export async function withEtcdApi<Result>(
  target: Target,
  use: (ask: Ask) => Promise<Result>,
): Promise<Result> {
  const lost = Promise.withResolvers<never>();
  lost.promise.catch(() => undefined); // it is also lost by being closed
  const opening = openConnection(target, (reason) => lost.reject(new Error(reason)));
  const connection = await Promise.race([opening, lost.promise]);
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
