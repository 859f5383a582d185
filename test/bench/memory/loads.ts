import { until } from '../../support/poll.ts';
import { restoreElsewhere, saveBackup } from './backups.ts';
import { ClientProcess } from './client-process.ts';
import { readGrowingRanges } from './etcd-ranges.ts';
import { isStoreFull, KeySet } from './filled-store.ts';
import { repeat } from './repeat.ts';
import {
  type Bench,
  burst,
  concurrently,
  findRoles,
  measureOverwrites,
  mebibyte,
  overwrite,
  overwriteUnread,
  secondsSince,
  underWrites,
  withFleets,
} from './traffic.ts';

export interface Load {
  readonly title: string;
  /** The load is skipped on nodes with less memory. */
  readonly bytesMin?: number;
  /** Resolves with a short summary for the report. */
  readonly run: (bench: Bench) => Promise<string>;
}

/** Loads that use the same store shape are adjacent, so the store is filled only once for them. */
export const loads: Readonly<Record<string, Load>> = {
  fleet: {
    title: '2,048 connections and 20,000 watches at the leader of a small store',
    bytesMin: 1024 * mebibyte,
    run: holdReleasedFleet,
  },
  small: {
    title: 'keys of 23 B + 100 B until the store is full',
    run: async ({ store }) => {
      const { most } = await store.fill('small');
      return `${most.keys} keys, ${Math.round(most.bytes / mebibyte)} MiB${cappedNote(most)}`;
    },
  },
  random: {
    title: 'random overwrites of these keys',
    run: async (bench) =>
      measureOverwrites(bench, (await bench.store.fill('small')).keys, scaled(bench, 400_000)),
  },
  backup: {
    title: 'such overwrites, and a backup by a slow reader',
    run: async (bench) => {
      const { keys } = await bench.store.fill('small');
      return underWrites(bench, keys, saveBackup(bench, 15_000 * bench.scale));
    },
  },
  lagging: { title: 'such overwrites, and a member that needs a snapshot', run: freezeFollower },
  flood: {
    title: '600 unauthenticated clients that keep reconnecting to the leader',
    run: async (bench) => {
      await bench.store.fill('small');
      const { endpoint } = (await findRoles(bench)).leader;
      await using child = new ClientProcess(bench.cluster.home);
      const plan = { endpoint, clients: 600, ms: 10_000 * bench.scale };
      return `${await child.ask('flood', plan)} connections`;
    },
  },
  mixed: {
    title: 'such overwrites, a full fleet, stalled readers, writers of 100 KiB, 50 Sets of 1 MiB',
    run: mixWithSmallKeys,
  },
  restart: {
    title: 'such overwrites, and a member that restarts after `kill -9`',
    run: async (bench) => {
      const { keys } = await bench.store.fill('small');
      const { follower } = await findRoles(bench);
      return underWrites(bench, keys, timed('ready', bench.cluster.restart(follower)));
    },
  },
  restore: {
    title: 'a restore of the backup into an empty cluster',
    run: async (bench) => {
      await bench.store.fill('small');
      return restoreElsewhere(bench);
    },
  },
  retention: {
    title: 'overwrites and deletes under a retention rule, then such a restore',
    run: deleteUnderRetention,
  },
  medium: {
    title: 'values of 4 KiB until the store is full',
    run: async ({ store, cluster }) => {
      const { most } = await store.fill('medium');
      const percent = ((100 * most.bytes) / cluster.settings.bytes).toFixed(1);
      return `${Math.round(most.bytes / mebibyte)} MiB, ${percent}% of the memory${cappedNote(most)}`;
    },
  },
  overwrite: {
    title: '8 writers overwrite values of 100 KiB',
    run: async (bench) =>
      measureOverwrites(bench, (await bench.store.fill('large')).keys, scaled(bench, 4000)),
  },
  previous: {
    title: '300 clients get previous values of 1 MiB',
    run: async ({ cluster, store, scale }) => {
      const { huge } = await store.fill('large');
      const swap = async (): Promise<void> => {
        await using client = await cluster.connect();
        await client.set(huge.randomKey(), huge.value, { returnPrevious: true });
      };
      await repeat(8, (n) => n < 300 * scale, swap);
      return '';
    },
  },
  sets: {
    title: 'concurrent Sets of 1 MiB, at all nodes',
    run: async (bench) =>
      burst(bench, 'set', (await bench.store.fill('large')).huge, 400 * sizeOf(bench)),
  },
  gets: {
    title: 'concurrent Gets of 1 MiB, at all nodes',
    run: async (bench) => burst(bench, 'get', (await bench.store.fill('large')).huge, 3000),
  },
  tiny: {
    title: 'concurrent Gets of a small value, at all nodes',
    run: async (bench) => {
      await bench.store.fill('large');
      const keys = new KeySet('k/tiny/', 1);
      await bench.store.import(keys, 1);
      return burst(bench, 'get', keys, 30_000);
    },
  },
  readers: {
    title: 'those 8 writers, and 300 watches and 300 lists that read nothing',
    run: async (bench) =>
      overwriteUnread(bench, (await bench.store.fill('large')).keys, scaled(bench, 1200)),
  },
  together: {
    title: 'those writers and readers, a full fleet, and Sets and Gets of 1 MiB',
    run: async (bench) => {
      const { keys, huge } = await bench.store.fill('large');
      return withFullFleet(bench, () =>
        concurrently(
          overwriteUnread(bench, keys, scaled(bench, 300)),
          burst(bench, 'set', huge, 150),
          burst(bench, 'get', huge, 1000),
        ),
      );
    },
  },
  ranges: {
    title: 'those 8 writers, a full fleet, and ever larger etcd ranges in gRPC and JSON',
    run: async (bench) => {
      const { keys } = await bench.store.fill('large');
      return withFullFleet(bench, () => underWrites(bench, keys, readGrowingRanges(bench, keys)));
    },
  },
  member: {
    title: 'those 8 writers, and a new member',
    run: async (bench) => {
      const { keys } = await bench.store.fill('large');
      const joined = bench.cluster.addMember();
      const remark = await underWrites(bench, keys, timed('it votes', joined));
      await bench.cluster.kill(await joined);
      await bench.kv.cluster.removeMember('n4', {});
      return remark;
    },
  },
  // Runs last to skip cleanup: revoking the leases would take as long as granting them.
  leases: { title: 'leases with a key each until the store is full', run: fillWithLeases },
};

/** The memory of a node, as a multiple of 512 MiB. */
function sizeOf({ cluster }: Bench): number {
  return cluster.settings.bytes / (512 * mebibyte);
}

/** A larger node needs more writes to fill its log and to save snapshots. */
function scaled(bench: Bench, count: number): number {
  return Math.ceil(count * sizeOf(bench) * bench.scale);
}

function cappedNote({ isFull }: { readonly isFull: boolean }): string {
  return isFull ? '' : ' (capped)';
}

async function timed(what: string, work: Promise<unknown>): Promise<string> {
  const startedMs = performance.now();
  await work;
  return `${what} after ${secondsSince(startedMs)} s`;
}

/** Holds as many connections and watches as 0.2.0 accepted on a node of any size. */
async function holdReleasedFleet(bench: Bench): Promise<string> {
  const keys = new KeySet('k/', 100);
  await bench.store.clear();
  await bench.store.import(keys, Math.min(12 * mebibyte, bench.store.capBytes));
  const { endpoint } = (await findRoles(bench)).leader;
  // The benchmark, its probe and the two other nodes have a connection each.
  const plan = { endpoint, connections: 2048 - 4, watches: 20_000, spareConnections: 0 };
  return withFleets(bench, [plan], async ([size]) => {
    if (size?.connections !== plan.connections || size.watches !== plan.watches) {
      throw new Error(`admitted only ${size?.connections} connections, ${size?.watches} watches`);
    }
    return overwrite(bench, keys, (n) => n < 100_000 * bench.scale);
  });
}

/** Fills every node with connections and watches, leaving room for the load's other clients. */
function withFullFleet(bench: Bench, work: () => Promise<string>): Promise<string> {
  const plans = bench.cluster.nodes.map(({ endpoint }) => ({
    endpoint,
    connections: Number.MAX_SAFE_INTEGER,
    watches: Number.MAX_SAFE_INTEGER,
    spareConnections: 64,
  }));
  return withFleets(bench, plans, work);
}

async function mixWithSmallKeys(bench: Bench): Promise<string> {
  const { keys } = await bench.store.fill('small');
  const large = new KeySet('k/extra/large/', 100 * 1024, 8);
  const huge = new KeySet('k/extra/huge/', mebibyte, 1);
  await using _ = {
    [Symbol.asyncDispose]: async () => void (await bench.kv.deleteRange({ prefix: 'k/extra/' })),
  };
  return await withFullFleet(bench, () => {
    const others = concurrently(
      overwriteUnread(bench, keys, scaled(bench, 40_000)),
      burst(bench, 'set', huge, 50),
    );
    return underWrites(bench, large, others);
  });
}

/** The follower still holds its full store when the snapshot arrives. */
async function freezeFollower(bench: Bench): Promise<string> {
  const { cluster, kv, store } = bench;
  const { keys } = await store.fill('small');
  const { leader, follower } = await findRoles(bench);
  const countSnapshots = (): number => follower.log.split('"snapshot restored"').length;
  const before = countSnapshots();
  follower.signal('SIGSTOP');
  try {
    // Write more than the leader's log and the socket buffers can hold for an unresponsive follower.
    const filler = new KeySet('k/extra/', 100 * 1024, 1);
    await overwrite(bench, filler, (n) => n < 300);
    await kv.deleteRange({ prefix: filler.prefix });
    // Retry, because compaction is rejected while another snapshot is being written.
    const at = { host: '127.0.0.1', port: leader.ports.rpc };
    const compact = () => kv.cluster.compact({ at }).catch(() => undefined);
    await until('the leader to cut its log', compact, 120_000);
  } finally {
    follower.signal('SIGCONT');
  }
  const caughtUp = timed('caught up', cluster.untilCaughtUp(follower, kv));
  const remark = await underWrites(bench, keys, caughtUp);
  await until('the follower to log a snapshot', () => countSnapshots() > before || undefined);
  return remark;
}

/**
 * Overwrites fill the remaining tenth of the store with retained versions. Deleted keys then retain their values too.
 */
async function deleteUnderRetention(bench: Bench): Promise<string> {
  const { kv, store } = bench;
  const { keys } = await store.fill('small');
  await kv.retention.set(keys.prefix, { versions: 3 });
  try {
    await overwrite(bench, keys, (n) => n < keys.count / 4).catch(ignoreStoreFull);
    // A single command can delete at most 10,000 keys under a retention rule.
    for (let n = 0; n < keys.count; n += 5000) {
      await kv.deleteRange({ start: keys.key(n), end: keys.key(n + 5000) });
    }
    const { storeBytes, storeBytesMax } = await kv.cluster.leaderStatus({});
    const size = `${Math.round(storeBytes / mebibyte)} of ${Math.round(storeBytesMax / mebibyte)} MiB`;
    return `${size} after the deletes; ${await restoreElsewhere(bench)}`;
  } finally {
    await kv.retention.remove(keys.prefix);
    await store.clear();
  }
}

async function fillWithLeases({ kv, store }: Bench): Promise<string> {
  await store.clear();
  const keys = new KeySet('k/', 1);
  const addLease = async (n: number): Promise<void> => {
    const { id } = await kv.grantLease(3_600_000);
    await kv.set(keys.key(n), keys.value, { leaseId: id });
    keys.count += 1;
  };
  // With a size cap, create about as many leases as there would be small keys (123 bytes each).
  await repeat(256, (n) => n < store.capBytes / 123, addLease).catch(ignoreStoreFull);
  return `${keys.count} leases`;
}

function ignoreStoreFull(error: unknown): void {
  if (!isStoreFull(error)) throw error;
}
