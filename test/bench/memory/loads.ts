import { once } from 'node:events';
import { keysService, kvService, type Method } from '../../../src/api/services.ts';
import type { KvClient } from '../../../src/client/index.ts';
import { RawClient } from '../../support/raw-client.ts';
import type { SmallCluster } from './small-cluster.ts';

const kibibyte = 1024;
const mebibyte = 1024 * kibibyte;

const storeIsFull = 'the store holds';

/** Resolves with a remark on how it went. */
type Load = (cluster: SmallCluster, kv: KvClient) => Promise<string>;

/** Each begins with the store as the one before has left it, and most with a store that is nearly full. */
export const loads: Readonly<Record<string, readonly [title: string, run: Load]>> = {
  small: ['values of 100 B until the store is full', (_, kv) => fillAnew(kv, 100)],
  medium: ['values of 3 KiB until it is full', (_, kv) => fillAnew(kv, 3 * kibibyte)],
  leases: [
    'leases with a key each until it is full',
    async (_, kv) => {
      await kv.deleteRange({ prefix: 'k/' });
      const ids: number[] = [];
      await untilRefused(storeIsFull, 256, async (n) => {
        const { id } = await kv.grantLease(3_600_000);
        ids.push(id);
        await kv.set(`k/${n}`, 'v', { leaseId: id });
      });
      await repeat(
        256,
        (n) => n < ids.length,
        (n) => kv.revokeLease(ids[n] ?? 0),
      );
      return `${ids.length} leases`;
    },
  ],
  overwrite: [
    '8 writers overwrite values of 100 KiB',
    async (_, kv) => overwrite(kv, await nearlyFill(kv, 100 * kibibyte), (n) => n < 6000),
  ],
  previous: [
    '300 clients get previous values of 1 MiB',
    async (cluster, kv) => {
      const { keys, value } = await nearlyFill(kv, mebibyte);
      await repeat(
        8,
        (n) => n < 300,
        async (n) => {
          await using client = await cluster.connect();
          await client.set(`k/${n % keys}`, value, { returnPrevious: true });
        },
      );
      return '';
    },
  ],
  sets: [
    '900 Sets of 1 MiB at once, at all nodes',
    async (cluster, kv) => {
      const { keys, value } = await nearlyFill(kv, mebibyte);
      return burst(cluster, 900, kvService.set, (n) => ({ key: `k/${n % keys}`, value }));
    },
  ],
  gets: [
    '3,000 Gets of 1 MiB at once, at all nodes',
    async (cluster, kv) => {
      const { keys } = await nearlyFill(kv, mebibyte);
      return burst(cluster, 3000, kvService.get, (n) => ({ key: `k/${n % keys}` }));
    },
  ],
  tiny: [
    '30,000 Gets of a small value at once, at all nodes',
    async (cluster, kv) => {
      await nearlyFill(kv, mebibyte);
      await kv.set('k/small', 'v');
      return burst(cluster, 30_000, kvService.get, () => ({ key: 'k/small' }));
    },
  ],
  readers: [
    'those 8 writers, and 300 watches and 300 lists that read nothing',
    async (cluster, kv) => overwriteUnread(cluster, kv, await nearlyFill(kv, 100 * kibibyte), 1500),
  ],
  together: [
    'a fleet with all the watches that it gets, beside such writers, readers, 150 Sets and 1,000 Gets of 1 MiB',
    async (cluster, kv) => {
      const store = await nearlyFill(kv, mebibyte);
      const { keys, value } = store;
      const clients = Math.floor(0.75 * cluster.connectionsMax);
      using fleet = rawClients(cluster, clients);
      const watches: ReturnType<typeof openStream>[] = [];
      await untilRefused('RESOURCE_EXHAUSTED', 64, async (n) => {
        const watch = openStream(fleet.at(n), keysService.watch, 'settings/');
        await once(watch, 'data');
        watches.push(watch);
      });
      // The other clients of this load need room, too.
      for (const watch of watches.splice(-900)) watch.cancel();
      const remarks = await Promise.all([
        overwriteUnread(cluster, kv, store, 300),
        burst(cluster, 150, kvService.set, (n) => ({ key: `k/${n % keys}`, value })),
        burst(cluster, 1000, kvService.get, (n) => ({ key: `k/${n % keys}` })),
      ]);
      const watchesOfNode = Math.round(watches.length / cluster.nodes.length);
      return [`${clients} clients and ${watchesOfNode} watches a node`, ...remarks].join('; ');
    },
  ],
  member: [
    'those 8 writers, and a new member',
    async (cluster, kv) => {
      const store = await nearlyFill(kv, 100 * kibibyte);
      const started = performance.now();
      let isJoining = true;
      const joined = cluster.addMember().finally(() => {
        isJoining = false;
      });
      const [rate] = await Promise.all([overwrite(kv, store, () => isJoining), joined]);
      return `${rate}; it votes after ${secondsSince(started)} s`;
    },
  ],
};

interface Filled {
  readonly keys: number;
  readonly value: Buffer;
}

async function fillAnew(kv: KvClient, valueBytes: number): Promise<string> {
  await kv.deleteRange({ prefix: 'k/' });
  const value = Buffer.alloc(valueBytes, 'v');
  await untilRefused(storeIsFull, Math.min(512, Math.ceil(mebibyte / valueBytes)), (n) =>
    kv.set(`k/${n}`, value),
  );
  const { keys, storeBytes } = await kv.cluster.leaderStatus({});
  return `${keys} keys, ${Math.round(storeBytes / mebibyte)} MiB`;
}

async function nearlyFill(kv: KvClient, valueBytes: number): Promise<Filled> {
  await fillAnew(kv, valueBytes);
  const { keys: most } = await kv.cluster.leaderStatus({});
  const keys = Math.floor(0.9 * most);
  for (let n = keys; n < most; n += 1) await kv.delete(`k/${n}`);
  return { keys, value: Buffer.alloc(valueBytes, 'w') };
}

async function untilRefused(
  reason: string,
  callers: number,
  call: (n: number) => Promise<unknown>,
): Promise<void> {
  let isFull = false;
  const failed = (error: Error): void => {
    if (!error.message.includes(reason)) throw error;
    isFull = true;
  };
  await repeat(
    callers,
    () => !isFull,
    (n) => call(n).catch(failed),
  );
}

async function overwrite(
  kv: KvClient,
  { keys, value }: Filled,
  goesOn: (n: number) => boolean,
): Promise<string> {
  const started = performance.now();
  const writes = await repeat(8, goesOn, (n) => kv.set(`k/${n % keys}`, value));
  const seconds = (performance.now() - started) / 1000;
  return `${Math.round((writes * value.length) / mebibyte / seconds)} MiB/s`;
}

/** Opens 300 watches and 300 lists on the way, so that each list holds the store as it was at another time. */
async function overwriteUnread(
  cluster: SmallCluster,
  kv: KvClient,
  store: Filled,
  writes: number,
): Promise<string> {
  using clients = rawClients(cluster);
  return await overwrite(kv, store, (n) => {
    if (n >= writes) return false;
    const reader = (300 * n) / writes;
    for (const method of Number.isInteger(reader) ? [keysService.watch, keysService.range] : [])
      openStream(clients.at(reader), method, 'k/');
    return true;
  });
}

function openStream(
  { channel }: RawClient,
  method: typeof keysService.watch | typeof keysService.range,
  prefix: string,
) {
  const request = method.requestSerialize({ range: { prefix } });
  const same = (bytes: Buffer): Buffer => bytes;
  return channel.makeServerStreamRequest(method.path, same, same, request).on('error', () => {});
}

async function burst<Shape>(
  cluster: SmallCluster,
  count: number,
  method: Method<Shape, unknown, unknown, unknown>,
  requestOf: (n: number) => Shape,
): Promise<string> {
  using clients = rawClients(cluster);
  const failures: string[] = [];
  const started = performance.now();
  await repeat(
    count,
    (n) => n < count,
    (n) =>
      clients
        .at(n)
        .unary(method, requestOf(n), 600_000)
        .catch((error: Error) => failures.push(error.message)),
  );
  return failures.length === 0
    ? `answered in ${secondsSince(started)} s`
    : `${failures.length} failed, such as: ${failures[0]}`;
}

function secondsSince(startedMs: number): number {
  return Math.round((performance.now() - startedMs) / 1000);
}

/** Connections to each node. They repeat no call. */
function rawClients({ nodes, home }: SmallCluster, perNode = 10) {
  const clients = Array.from({ length: perNode }, () =>
    nodes.map(({ endpoint }) => new RawClient(endpoint, home)),
  ).flat();
  return {
    at: (n: number) => clients[n % clients.length] as RawClient,
    [Symbol.dispose]: () => {
      for (const client of clients) client.close();
    },
  };
}

async function repeat(
  callers: number,
  goesOn: (n: number) => boolean,
  call: (n: number) => Promise<unknown>,
): Promise<number> {
  let next = 0;
  const caller = async (): Promise<void> => {
    while (goesOn(next)) await call(next++);
  };
  await Promise.all(Array.from({ length: callers }, caller));
  return next;
}
