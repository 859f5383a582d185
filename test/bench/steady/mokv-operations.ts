import { existsSync } from 'node:fs';
import {
  encodeSnapshotFile,
  readSnapshotData,
  readSnapshotFile,
  writeSnapshotFile,
} from '../../../src/api/snapshot-file.ts';
import { connect, type KvClient } from '../../../src/client/index.ts';
import type { HostPort } from '../../../src/shared/net/host-port.ts';
import { until } from '../../support/poll.ts';
import { keyAt, keyPrefix } from '../load/key-source.ts';
import type { System } from '../systems/system.ts';
import { compaction } from './etcd-operations.ts';
import {
  expectCount,
  inParallel,
  largeValues,
  type Measure,
  type Operation,
  type Operations,
  type Store,
  scattered,
  valueBytes,
} from './operation.ts';

const call = { timeoutMs: 600_000 } as const;
const callers = 512;
/** The time budget for writing the expiring keys, and the margin before they expire. */
const writingMsPerKey = 0.1;
const marginMs = 1500;
const value = Buffer.alloc(valueBytes, 'v');
const all = { prefix: keyPrefix } as const;

/** Uses the client library, as the CLI does. */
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

  leases: withClient((client, { many }, measured) =>
    expiry(client, many, measured, (items) =>
      inParallel(items, callers, async ({ key, ttlMs }) => {
        const { id: leaseId } = await client.grantLease(ttlMs, call);
        await client.set(key, value, { ...call, leaseId });
      }),
    ),
  ),

  ttl: withClient((client, { many }, measured) =>
    expiry(client, many, measured, (items) => client.import(items, call)),
  ),

  revoke: revoke((at) => keyAt(at, 'held/')),

  'scattered-revoke': revoke((at, { keys, many }) => `${keyAt(Math.floor((at * keys) / many))}+`),

  large: withClient(async (client, _, measured) => {
    const large = Buffer.alloc(largeValues.bytes, 'v');
    const keys = Array.from({ length: largeValues.count }, (_, at) => keyAt(at, 'large/'));
    await measured(() => Promise.all(keys.map((key) => client.set(key, large, call))));
    await client.deleteRange({ prefix: 'large/' }, call);
  }),

  restore: withClient(async (client, store, measured) => {
    if (!existsSync(store.backupFile)) await saveBackup(client, store);
    const read = () => readSnapshotData(store.backupFile);
    await measured(async () => {
      const { digest } = await readSnapshotFile(store.backupFile);
      await client.cluster.restoreSnapshot({ read, digest }, call);
    });
    expectCount('restored', (await client.count(all, call)).count, store.keys);
  }),

  delete: withClient((client, store, measured) => measured(() => deleteAll(client, store))),

  'watched-delete': withClient(async (client, store, measured) => {
    const watch = client.watch(all, { signal: AbortSignal.timeout(call.timeoutMs) });
    await watch.next(); // the watch is now established
    const watched = async (): Promise<void> => {
      let events = 0;
      for await (const message of watch) {
        if (message.type === 'changes') events += message.events.length;
        if (events >= store.keys) break;
      }
      expectCount('reported as deleted', events, store.keys);
    };
    await measured(() => Promise.all([watched(), deleteAll(client, store)]));
  }),
};

/** Returns the longest event loop delay on any node since the Unix time `sinceMs`. */
export async function longestTurnMs(system: System, sinceMs: number): Promise<number> {
  const { host, port, tls } = await system.leader();
  await using client = await connect(`${host}:${port}`, tls ?? { tls: false });
  const untilSecond = Math.floor(Date.now() / 1000);
  const seconds = untilSecond - Math.floor(sinceMs / 1000);
  const ofNode = async (at: HostPort): Promise<number> => {
    let longestUs = 0;
    const buckets = client.cluster.stats({ seconds, follow: true }, { ...call, at });
    for await (const { second, loopDelayUs } of buckets) {
      longestUs = Math.max(longestUs, loopDelayUs);
      if (second >= untilSecond) break;
    }
    return longestUs / 1000;
  };
  return Math.max(...(await Promise.all(system.ports.map((each) => ofNode({ host, port: each })))));
}

function withClient(
  use: (client: KvClient, store: Store, measured: Measure) => Promise<void>,
): Operation {
  return async (store, measured) => {
    const { host, port, tls } = store.leader;
    await using client = await connect(`${host}:${port}`, tls ?? { tls: false });
    await use(client, store, measured);
  };
}

function revoke(keyOf: (at: number, store: Store) => string): Operation {
  return withClient(async (client, store, measured) => {
    const { id: leaseId } = await client.grantLease(call.timeoutMs, call);
    await inParallel(
      scattered(store.many, (at) => keyOf(at, store)),
      callers,
      (key) => client.set(key, value, { ...call, leaseId }),
    );
    await measured(async () =>
      expectCount('deleted', (await client.revokeLease(leaseId, call)).deleted, store.many),
    );
  });
}

async function deleteAll(client: KvClient, { keys }: Store): Promise<void> {
  expectCount('deleted', (await client.deleteRange(all, call)).deleted, keys);
}

async function saveBackup(client: KvClient, { backupFile }: Store): Promise<void> {
  const pieces = encodeSnapshotFile(client.cluster.saveSnapshot(call), () => undefined);
  await writeSnapshotFile(backupFile, pieces);
}

/** Uses `write` to store up to `wanted` keys that expire simultaneously, and measures until all are deleted. */
async function expiry(
  client: KvClient,
  wanted: number,
  measured: Measure,
  write: (items: Generator<{ key: string; value: Buffer; ttlMs: number }>) => Promise<unknown>,
): Promise<void> {
  const prefix = 'ends/';
  const atMs = Date.now() + Math.ceil(wanted * writingMsPerKey) + 2 * marginMs;
  let many = 0;
  function* items() {
    for (const key of scattered(wanted, (at) => keyAt(at, prefix))) {
      const ttlMs = atMs - Date.now();
      if (ttlMs < marginMs) return;
      many += 1;
      yield { key, value, ttlMs };
    }
  }
  await write(items());
  if (Date.now() > atMs) throw new Error('keys expired while others were still being written');
  const isGone = async () =>
    (await client.range({ prefix }, { ...call, limit: 1 })).entries.length === 0 || undefined;
  await measured(() => until('the keys to expire', isGone, call.timeoutMs), { atMs, many });
}
