import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startNode } from '../../src/node/embed.ts';
import { issueIdentity } from '../../src/pki/authority.ts';
import { readAuthority, writeCertificateAndKey } from '../../src/pki/certificate-files.ts';
import { builtInProfiles } from '../../src/pki/profiles.ts';
import { freePorts } from '../support/free-port.ts';
import { until } from '../support/poll.ts';
import { issuePeerCertificate } from '../support/processes/node-clusters.ts';
import { type Activity, perYear, times } from './activity.ts';
import { call, type Lab } from './lab.ts';

export const clusterActivities: readonly Activity[] = [
  {
    name: 'short-lived writers',
    count: 300,
    perYear: perYear.everySecond,
    writes: true,
    capped: { name: 'saved request results', bytesPerEvent: 700, events: 12_288 },
    start: async ({ kv }) => ({
      // The cluster saves the result for each new client, such as each `mokv set`.
      repeat: (count) =>
        times(
          count,
          (id) => kv.set('beat', 'x', { requestId: { client: `job-${id}`, sequence: 1 } }),
          32,
        ),
    }),
  },
  {
    name: 'users added and removed',
    count: 6,
    perYear: perYear.daily,
    writes: true,
    capped: { name: 'revocations', bytesPerEvent: 1000, events: 20_000 },
    start: async ({ kv: { access } }) => {
      const change = async (id: number): Promise<void> => {
        const name = `user-${id}`;
        await access.changeSubject({
          name,
          add: true,
          grant: [{ action: 'read', object: `${name}/*` }],
        });
        await access.createToken({ user: name, ttlMs: 60_000 });
        await access.explain({ user: name, action: 'consume', object: `${name}/a` });
        await access.removeSubject({ name });
      };
      return { repeat: (count) => times(count, change) };
    },
  },
  {
    name: 'leader changes',
    count: 9,
    perYear: perYear.daily,
    writes: true,
    start: async (lab) => {
      const transfer = async (id: number): Promise<void> => {
        await lab.electNext();
        await lab.kv.set('config/leader', `${id}`);
      };
      return { repeat: (count) => times(count, transfer, 1) };
    },
  },
  {
    name: 'peers reconnecting',
    count: 8,
    perYear: perYear.hourly,
    writes: true,
    start: async (lab) => {
      const { kv, link } = lab;
      const reconnect = async (): Promise<void> => {
        link.drop();
        await kv.set('config/link', 'dropped');
        await lab.untilApplied(lab.nodes);
      };
      return { repeat: (count) => lab.elect(lab.first).then(() => times(count, reconnect, 1)) };
    },
  },
  {
    name: 'certificate reloads',
    count: 8,
    perYear: perYear.daily,
    start: async (lab) => {
      const directory = join(lab.home, '.mokv');
      const authority = await readAuthority(directory);
      const renew = async (): Promise<void> => {
        const options = { profile: builtInProfiles.server, now: new Date() };
        const renewed = await issueIdentity(authority, { type: 'server', hosts: [] }, options);
        await writeCertificateAndKey({ directory, base: 'server' }, renewed, 'replace');
        await lab.kv.cluster.reload({ at: lab.first.at });
      };
      return { probes: [lab.first], repeat: (count) => times(count, renew, 1) };
    },
  },
  {
    name: 'snapshot transfers',
    count: 1,
    perYear: perYear.weekly,
    writes: true,
    start: async (lab) => ({
      repeat: (count) => lab.elect(lab.first).then(() => times(count, () => forceSnapshot(lab), 1)),
    }),
  },
  {
    name: 'members joining and leaving',
    count: 2,
    perYear: perYear.weekly,
    writes: true,
    capped: { name: 'former members', bytesPerEvent: 4000, events: Number.POSITIVE_INFINITY },
    start: async (lab) => ({
      repeat: (count) => times(count, (id) => joinAndLeave(lab, `guest-${id}`), 2),
    }),
  },
];

/** Disconnects n3 until the leader has discarded the entries that it needs. */
async function forceSnapshot(lab: Lab): Promise<void> {
  const { kv, link, first } = lab;
  const { name, at } = lab.node(2);
  const lastInstalled = async (): Promise<number | undefined> => {
    let last: number | undefined;
    for await (const { fields, cursor } of kv.cluster.events({ last: 50 }, { at }))
      if (fields.code === 'snapshot-installed') last = cursor;
    return last;
  };
  const before = await lastInstalled();
  link.target = [];
  link.drop();
  try {
    // The leader keeps entries for a follower that has responded recently.
    await until('the leader to miss the follower', async () => {
      const { peers } = await kv.cluster.status({ at: first.at });
      return peers.find(({ id, lastContactMs }) => id === name && (lastContactMs ?? 0) > 500);
    });
    await lab.truncateLogs([first]);
  } finally {
    link.target = at;
  }
  await until('a snapshot', async () => (await lastInstalled()) !== before || undefined);
}

/** The guest runs in this process, which is much faster than starting another. */
async function joinAndLeave(lab: Lab, name: string): Promise<void> {
  await issuePeerCertificate(lab.home, name);
  const [rpc, gossip] = await freePorts(2);
  const certificate = join(lab.home, '.mokv', `${name}-peer`);
  const dataDir = join(lab.home, name);
  const guest = await startNode({
    home: lab.home,
    logger: () => undefined,
    config: {
      'node-name': name,
      'data-dir': dataDir,
      'rpc-port': `${rpc}`,
      'bind-addr': `127.0.0.1:${gossip}`,
      'metrics-port': '0',
      'start-join-addrs': `127.0.0.1:${lab.first.process.ports.gossip}`,
      'peer-tls-cert-file': `${certificate}.pem`,
      'peer-tls-key-file': `${certificate}-key.pem`,
      'non-voter': true,
    },
  });
  await until(`${name} to catch up`, async () => {
    return (await lab.kv.cluster.status({ at: guest.address })).ready || undefined;
  });
  await lab.kv.cluster.removeMember(name, call);
  await guest.stop();
  await rm(dataDir, { recursive: true });
}
