import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { connect, type KvClient } from '../../../src/client/index.ts';
import { until } from '../../support/poll.ts';
import { keyAt, keyPrefix } from '../load/key-source.ts';
import { compaction } from './etcd-operations.ts';
import {
  expectCount,
  inParallel,
  leasesOf,
  type Operation,
  type Operations,
  type Store,
  scattered,
  valueBytes,
} from './operation.ts';

const call = { timeoutMs: 600_000 } as const;
const callers = 512;
const value = Buffer.alloc(valueBytes, 'v');
const all = { prefix: keyPrefix } as const;

type Measured = Parameters<Operation>[1];

/** Through the client library, as the commands do them. */
export const mokvOperations: Operations = {
  import: withClient((client, { keys }, measured) =>
    measured(async () => {
      const items = scattered(keys, (at) => ({ key: keyAt(at), value }));
      expectCount('written', (await client.import(items, call)).written, keys);
    }),
  ),

  list: withClient((client, { keys }, measured) =>
    measured(async () => {
      let listed = 0;
      for await (const _ of client.rangeAll(all, call)) listed += 1;
      expectCount('listed', listed, keys);
    }),
  ),

  snapshot: withClient((client, { leader: { host, port } }, measured) =>
    measured(() => client.cluster.compact({ ...call, at: { host, port } })),
  ),

  backup: withClient((client, store, measured) => measured(() => saveBackup(client, store))),

  compaction,

  leases: withClient(async (client, store, measured) => {
    const count = leasesOf(store);
    const end = endAfter(count * 0.25);
    await inParallel(scattered(count, endingKey), callers, async (key) => {
      const { id: leaseId } = await client.grantLease(end.remainingMs(), call);
      await client.set(key, value, { ...call, leaseId });
    });
    await expiry(client, end, measured);
  }),

  ttl: withClient(async (client, { many }, measured) => {
    const end = endAfter(many * 0.05);
    const itemAt = (at: number) => ({
      key: endingKey(at),
      value,
      ttlMs: end.remainingMs(),
    });
    await client.import(scattered(many, itemAt), call);
    await expiry(client, end, measured);
  }),

  revoke: withClient(async (client, { many }, measured) => {
    const { id: leaseId } = await client.grantLease(call.timeoutMs, call);
    await inParallel(
      scattered(many, (at) => keyAt(at, 'held/')),
      callers,
      (key) => client.set(key, value, { ...call, leaseId }),
    );
    await measured(async () =>
      expectCount('deleted', (await client.revokeLease(leaseId, call)).deleted, many),
    );
  }),

  restore: withClient(async (client, store, measured) => {
    if (!existsSync(store.backupFile)) await saveBackup(client, store);
    const read = () => createReadStream(store.backupFile);
    await measured(() => client.cluster.restoreSnapshot({ read }, call));
    expectCount('restored', (await client.count(all, call)).count, store.keys);
  }),

  delete: withClient((client, store, measured) => measured(() => deleteAll(client, store))),

  'watched-delete': withClient(async (client, store, measured) => {
    const watch = client.watch(all, { signal: AbortSignal.timeout(call.timeoutMs) });
    await watch.next(); // it stands
    const watched = async (): Promise<void> => {
      let events = 0;
      for await (const message of watch) {
        if (message.type === 'changes') events += message.events.length;
        if (events >= store.keys) break;
      }
      expectCount('seen to go', events, store.keys);
    };
    await measured(() => Promise.all([watched(), deleteAll(client, store)]));
  }),
};

function withClient(
  use: (client: KvClient, store: Store, measured: Measured) => Promise<void>,
): Operation {
  return async (store, measured) => {
    const { host, port, tls } = store.leader;
    await using client = await connect(`${host}:${port}`, tls ?? { tls: false });
    await use(client, store, measured);
  };
}

function endingKey(position: number): string {
  return keyAt(position, 'ends/');
}

async function deleteAll(client: KvClient, { keys }: Store): Promise<void> {
  expectCount('deleted', (await client.deleteRange(all, call)).deleted, keys);
}

async function saveBackup(client: KvClient, { backupFile }: Store): Promise<void> {
  await pipeline(async function* () {
    for await (const { data } of client.cluster.saveSnapshot(call)) if (data?.length) yield data;
  }, createWriteStream(backupFile));
}

interface End {
  /** @throws when the end is too near for anything to be given it. */
  remainingMs(): number;
}

/** One moment at which everything expires, far enough for all of it to be written before. */
function endAfter(writingMs: number): End {
  const endMs = Date.now() + Math.ceil(writingMs) + 4000;
  return {
    remainingMs: () => {
      const remainingMs = endMs - Date.now();
      if (remainingMs < 2000)
        throw new Error('the machine was too busy to write what expires in time');
      return remainingMs;
    },
  };
}

async function expiry(client: KvClient, end: End, measured: Measured): Promise<void> {
  const isGone = async () =>
    (await client.range({ prefix: 'ends/' }, { ...call, limit: 1 })).entries.length === 0 ||
    undefined;
  await measured(
    () => until('the keys to expire', isGone, call.timeoutMs),
    Date.now() + end.remainingMs(),
  );
}
