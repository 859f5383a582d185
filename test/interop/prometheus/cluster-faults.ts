import { appendFile, copyFile, writeFile } from 'node:fs/promises';
import { kvService } from '../../../src/api/services.ts';
import { until } from '../../support/poll.ts';
import { untilReady } from '../../support/processes/node-clusters.ts';
import { canSlowDisks, slowDisk } from '../../support/processes/slow-disk.ts';
import type { Fault } from './fault.ts';
import type { WatchedCluster } from './watched-cluster.ts';

/** Member failures and inconsistencies between members. */
export const clusterFaults: readonly Fault[] = [
  {
    name: 'a team that fills its quota and keeps sending rejected writes',
    cluster: { size: 3 },
    stages: [
      {
        act: async ({ client }) => {
          await client.guards.set('pay/', { quotaBytes: 10_000 });
          await client.guards.set('*/port', { schema: { type: 'integer' } });
          await client.set('pay/much', Buffer.alloc(9500));
        },
        load: ({ client }) =>
          Promise.allSettled([
            client.set('pay/more', Buffer.alloc(1000)),
            client.set('pay/port', 'banana'),
          ]),
        minutes: 17,
        firing: ['MokvQuotaNearlyFull'],
      },
      { act: ({ client }) => client.guards.remove('pay/'), minutes: 1, firing: [] },
    ],
  },
  {
    name: 'five nodes that fail one by one',
    cluster: { size: 5 },
    stages: [
      {
        act: async (cluster) => {
          await cluster.node('n5').end('SIGKILL');
          await untilLeaderHas(cluster, 'mokv_raft_peer_reachable{peer="n5"}', 0);
          await untilTolerance(cluster, 1);
        },
        minutes: 12,
        firing: ['MokvNodeDown n5', 'MokvMemberUnreachable'],
      },
      {
        act: async (cluster) => {
          cluster.signal('n4', 'SIGSTOP');
          await untilTolerance(cluster, 0);
        },
        minutes: 12,
        firing: ['MokvNodeDown n5', 'MokvNodeDown n4', 'MokvMemberUnreachable', 'MokvQuorumAtRisk'],
      },
      {
        act: async (cluster) => {
          cluster.signal('n3', 'SIGSTOP');
          for (const name of ['n1', 'n2']) await cluster.until(name, 'mokv_raft_leader_known', 0);
        },
        minutes: 12,
        load: writeWithoutLeader,
        firing: [
          ...['MokvNodeDown n5', 'MokvNodeDown n4', 'MokvNodeDown n3'],
          ...['MokvQuorumLost', 'MokvOperationsFailing'],
        ],
      },
      {
        act: async (cluster) => {
          cluster.signal('n3', 'SIGCONT');
          cluster.signal('n4', 'SIGCONT');
          await cluster.node('n5').start();
          await untilReady([...cluster.nodes.values()]);
          await untilTolerance(cluster, 2);
        },
        minutes: 6,
        firing: [],
      },
    ],
  },
  {
    name: 'three nodes with repeated leader crashes',
    cluster: { size: 3 },
    stages: [
      { act: (cluster) => crashLeader(cluster, 'n1'), minutes: 2, firing: [] },
      { act: (cluster) => crashLeader(cluster, 'n1'), minutes: 2, firing: [] },
      {
        act: (cluster) => crashLeader(cluster, 'n1'),
        minutes: 3,
        firing: ['MokvFrequentFailovers'],
      },
      { minutes: 15, firing: [] },
    ],
  },
  {
    name: 'three nodes, where one hangs, gets different access rules and is removed',
    cluster: { size: 3 },
    stages: [
      {
        act: async (cluster) => {
          cluster.signal('n3', 'SIGSTOP');
          await untilLeaderHas(cluster, 'mokv_raft_peer_reachable{peer="n3"}', 0);
          await untilTolerance(cluster, 0);
        },
        minutes: 12,
        firing: ['MokvNodeDown n3', 'MokvMemberUnreachable', 'MokvQuorumAtRisk'],
      },
      {
        act: async (cluster) => {
          cluster.signal('n3', 'SIGCONT');
          await untilTolerance(cluster, 1);
          const hash = (await cluster.scrape('n1'))?.get('mokv_acl_rules_hash');
          await appendFile(cluster.file('nodes/n3/policy.csv'), 'p, alice, *, consume\n');
          cluster.signal('n3', 'SIGHUP');
          await cluster.until('n3', 'mokv_acl_rules_hash', (value) => value !== hash);
        },
        minutes: 12,
        firing: ['MokvAccessRulesDiffer'],
      },
      {
        act: async (cluster) => {
          await writeFile(cluster.file('nodes/n3/policy.csv'), 'this is no rule\n');
          cluster.signal('n3', 'SIGHUP');
          await cluster.until('n3', 'mokv_acl_files_refused', 1);
        },
        minutes: 6,
        firing: ['MokvAccessRulesDiffer', 'MokvAccessRulesRefused n3'],
      },
      {
        act: async (cluster) => {
          await copyFile(cluster.file('policy.csv'), cluster.file('nodes/n3/policy.csv'));
          cluster.signal('n3', 'SIGHUP');
          await cluster.until('n3', 'mokv_acl_files_refused', 0);
          await cluster.client.cluster.removeMember('n3', {});
          await cluster.until('n3', 'mokv_raft_leader_known', 0);
        },
        minutes: 12,
        // Only write. Simulated minutes pass before the client rediscovers the members, so its reads could still reach
        // n3 and fail there.
        load: ({ client }) => client.set('key', 'value'),
        firing: ['MokvNoLeader n3'],
      },
      {
        act: async (cluster) => {
          const member = { id: 'n3', addr: cluster.node('n3').endpoint };
          await cluster.client.cluster.addMember(member, { timeoutMs: 30_000 });
          await untilTolerance(cluster, 1);
        },
        minutes: 2,
        firing: [],
      },
    ],
  },
  slowFollower(),
];

function untilTolerance(cluster: WatchedCluster, voters: number): Promise<void> {
  return untilLeaderHas(cluster, 'mokv_raft_failure_tolerance', voters);
}

/** Polls all nodes, because leadership can move on a busy machine. */
async function untilLeaderHas(
  cluster: WatchedCluster,
  metric: string,
  value: number,
): Promise<void> {
  await until(`a leader with ${metric} ${value}`, async () =>
    [...(await cluster.scrapeAll()).values()].find((samples) => samples?.get(metric) === value),
  );
}

/** Writes until the node reports that there is no leader, which it does 100 ms before the deadline. */
async function writeWithoutLeader(cluster: WatchedCluster): Promise<void> {
  const client = cluster.rawClient('n2');
  await until('a write to fail with no leader', () =>
    client.unary(kvService.set, { key: 'key' }, 150).then(
      () => undefined,
      (error: Error) => error.message.includes('no leader') || undefined,
    ),
  );
}

async function crashLeader(cluster: WatchedCluster, name: string): Promise<void> {
  await cluster.lead(name);
  await cluster.node(name).end('SIGKILL');
  await cluster.client.set('key', 'value', { timeoutMs: 30_000 });
  await cluster.node(name).start();
}

function slowFollower(): Fault {
  const mends: (() => Promise<void>)[] = [];
  const mend = () => Promise.all(mends.splice(0).map((one) => one()));
  const slowDown = async (cluster: WatchedCluster, name: string, ms: number): Promise<void> => {
    mends.push(await slowDisk(cluster.node(name).pid, ms));
    cluster.defer(() => void mend());
  };
  const hangs = 'mokv_alarms{kind="disk-hangs",severity="critical"}';
  let minute = 0;
  return {
    name: 'three nodes with one hung follower disk, then two slow ones',
    cluster: { size: 3 },
    isPossible: canSlowDisks,
    stages: [
      {
        act: async (cluster) => {
          await slowDown(cluster, 'n3', 600_000);
          await cluster.client.set('key', 'value');
          await cluster.until('n3', 'mokv_raft_current', 0);
          await cluster.until('n3', hangs, 1);
        },
        minutes: 13,
        firing: ['MokvMemberLagging n3', 'MokvNoProgress n3', 'MokvQuorumAtRisk'],
      },
      {
        act: async (cluster) => {
          await mend();
          await cluster.until('n3', hangs, 0);
          for (const name of ['n2', 'n3']) await slowDown(cluster, name, 600);
        },
        // Writing every four minutes keeps the test short without leaving a rate window empty.
        load: async (cluster) => {
          minute += 1;
          if (minute % 4 !== 1) return;
          await cluster.client.set('key', 'value');
          for (const name of ['n2', 'n3'])
            await cluster.until(name, 'mokv_log_sync_waiting_seconds', 0);
        },
        minutes: 12,
        firing: ['MokvDiskSlow n2', 'MokvDiskSlow n3', 'MokvOperationsSlow n1'],
      },
      { act: mend, minutes: 6, firing: [] },
    ],
  };
}
