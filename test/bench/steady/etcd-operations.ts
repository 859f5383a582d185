import { createHash } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { finished } from 'node:stream/promises';
import { kvMethods } from '../../../src/node/server/etcd/kv-service.ts';
import { leaseMethods } from '../../../src/node/server/etcd/lease-service.ts';
import { maintenanceMethods } from '../../../src/node/server/etcd/maintenance-service.ts';
import { keyAt, keyPrefix } from '../load/key-source.ts';
import { allKeys } from '../scenarios/calls.ts';
import { type EtcdCall, withEtcdApi } from '../systems/etcd-api.ts';
import {
  expectCount,
  inParallel,
  type Operation,
  type Operations,
  scattered,
  valueBytes,
} from './operation.ts';

/** etcd's limit on operations per transaction. */
const putsPerTxn = 128;
const value = Buffer.alloc(valueBytes, 'v');

/** Shared by both systems, because mokv offers this operation only through the etcd API. */
export const compaction: Operation = ({ leader, keys, many }, measured) =>
  withEtcdApi(leader, async (ask) => {
    await put(ask, Math.min(many, keys), keyPrefix);
    const { header } = await ask(kvMethods.range, { key: allKeys.key });
    const request = { revision: header?.revision ?? 0, physical: true };
    await measured(() => ask(kvMethods.compact, request));
  });

/**
 * Some operations are omitted: etcd restores only offline, has no per-key TTL, and expires only 1,000 leases per
 * second.
 */
export const etcdOperations: Operations = {
  import: ({ leader, keys }, measured) =>
    withEtcdApi(leader, (ask) => measured(() => put(ask, keys, keyPrefix))),

  list: ({ leader, keys }, measured) =>
    withEtcdApi(leader, async (ask) => {
      let listed = 0;
      await measured(() =>
        ask(kvMethods.rangeStream, allKeys, ({ rangeResponse }) => {
          listed += rangeResponse?.kvs?.length ?? 0;
        }),
      );
      expectCount('listed', listed, keys);
    }),

  backup: ({ leader, backupFile }, measured) =>
    withEtcdApi(leader, (ask) => measured(() => saveBackup(ask, `${backupFile}.etcd`))),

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
        expectCount('deleted', Number((await ask(kvMethods.deleteRange, allKeys)).deleted), keys),
      ),
    ),
};

/** Writes the backup and syncs it once, as etcdctl does. Also verifies the trailing SHA-256, as mokv's client does. */
async function saveBackup(ask: EtcdCall, path: string): Promise<void> {
  const file = createWriteStream(path, { flush: true });
  const hash = createHash('sha256');
  let last = Buffer.alloc(0);
  const received = ask(maintenanceMethods.snapshot, {}, ({ blob }) => {
    hash.update(last);
    last = Buffer.from(blob);
    file.write(last);
  });
  await Promise.all([received.finally(() => file.end()), finished(file)]);
  if (!hash.digest().equals(last)) throw new Error('backup checksum mismatch');
}

function put(ask: EtcdCall, count: number, prefix: string, lease = 0n): Promise<void> {
  const puts = scattered(count, (at) => ({
    requestPut: { key: Buffer.from(keyAt(at, prefix)), value, lease },
  }));
  function* transactions() {
    for (let left = count; left > 0; left -= putsPerTxn) {
      const length = Math.min(left, putsPerTxn);
      yield { success: Array.from({ length }, () => puts.next().value ?? {}) };
    }
  }
  // etcd needs several transactions in flight to share its fsyncs. This is twice as many keys as in a mokv import.
  return inParallel(transactions(), 8, (txn) => ask(kvMethods.txn, txn));
}
