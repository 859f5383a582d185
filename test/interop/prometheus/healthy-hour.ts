import { join } from 'node:path';
import { Metadata } from '@grpc/grpc-js';
import { clusterHeader } from '../../../src/api/cluster-header.ts';
import { kvService } from '../../../src/api/services.ts';
import { type Stage, writeAndRead } from './fault.ts';
import { lastBackup } from './node-faults.ts';
import type { ClusterPlan, WatchedCluster } from './watched-cluster.ts';

/** Enables every feature that exports a metric. */
export const healthyCluster: ClusterPlan = {
  size: 3,
  flags: (home, name) => [
    ...['--store-bytes-max', '1000000'],
    ...['--backup-dir', join(home, `${name}-backups`), '--backup-every', '1h'],
  ],
};

/**
 * An hour of normal activity that must not fire alerts. Each node is restarted while leader, with two minutes of
 * downtime.
 */
export const healthyHour: readonly Stage[] = [
  {
    act: async (cluster) => {
      await cluster.client.guards.set('team/', { quotaBytes: 1000 });
      await cluster.until('n1', lastBackup, (seconds) => seconds > 0);
    },
    load: mixedLoad,
    minutes: 25,
    firing: [],
  },
  ...['n1', 'n2', 'n3'].flatMap((name): Stage[] => [
    {
      act: async (cluster) => {
        await cluster.lead(name);
        await cluster.node(name).end('SIGTERM');
      },
      minutes: 2,
      firing: [],
    },
    { act: (cluster) => cluster.node(name).start(), load: mixedLoad, minutes: 1, firing: [] },
  ]),
  { load: mixedLoad, minutes: 26, firing: [] },
];

/** Sends each node a write to forward, a write to redirect, a read of a missing key and an invalid request. */
async function mixedLoad(cluster: WatchedCluster): Promise<void> {
  await writeAndRead(cluster);
  const findsLeader = new Metadata();
  findsLeader.set(clusterHeader.name, clusterHeader.unknown);
  const { path, requestSerialize, responseDeserialize } = kvService.set;
  for (const name of cluster.nodes.keys()) {
    const client = cluster.rawClient(name);
    await client.set('passed on', 'value');
    await Promise.allSettled([
      new Promise((done) =>
        client.channel.makeUnaryRequest(
          path,
          requestSerialize,
          responseDeserialize,
          { key: 'redirected' },
          findsLeader,
          done,
        ),
      ),
      client.unary(kvService.get, { key: 'absent' }),
      client.set('', 'value'),
    ]);
  }
}
