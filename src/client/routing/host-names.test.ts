import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { fakeDns } from '../../../test/support/fake-dns.ts';
import { until } from '../../../test/support/poll.ts';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import { FakeServer } from '../../../test/support/server/fake-server.ts';
import { notLeaderError } from '../../shared/cluster/leader-errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { KvClient } from '../kv-client.ts';
import type { AttemptTrace } from './routing-options.ts';
import { ServerTable } from './server-table.ts';

const fixture = clusterForEachTest(3);
const ips = ['127.0.0.2', '127.0.0.3', '127.0.0.4'];

/** Creates a name with one address for each server. */
async function nameFor(servers: readonly FakeServer[] = fixture.cluster.servers) {
  const forwards: PortForward[] = [];
  let port = 0;
  for (const [index, { endpoint }] of servers.entries()) {
    const forward = await PortForward.to(parseEndpoint(endpoint), ips[index], port);
    onTestFinished(() => forward.close());
    ({ port } = parseEndpoint(forward.endpoint));
    forwards.push(forward);
  }
  const dns = fakeDns();
  const host = dns.add(ips.slice(0, servers.length));
  return { dns, host, name: `${host}:${port}`, forwards, first: forwards[0] ?? expect.fail() };
}

function cutOff(server: FakeServer): void {
  server.behavior = (method) => (method === 'getServers' ? 'respond' : notLeaderError(undefined));
}

const faults: Record<string, (first: PortForward) => unknown> = {
  hangs: (first) => Object.assign(first, { isHung: true }),
  'refuses connections': (first) => first.close(),
  'has no leader': () => cutOff(fixture.server(0)),
  'belongs to another cluster': async (first) => {
    const other = await new FakeServer({ home: fixture.home }).start();
    onTestFinished(() => other.stop());
    other.store.clusterId = 'fedcba9876543210';
    first.target = parseEndpoint(other.endpoint);
  },
};

const calls: Record<string, (client: KvClient) => Promise<unknown>> = {
  read: (client) => client.count({}),
  write: (client) => client.set('a', '1'),
  pipeline: (client) => Promise.all(Array.from({ length: 50 }, () => client.increment('n'))),
  'lease renewal': async (client) => client.keepLease((await client.grantLease(60_000)).id),
  watch: (client) => client.watch({}).next(),
};

describe('a name with several addresses', () => {
  const cases = Object.keys(faults).flatMap((fault) =>
    Object.keys(calls).map((call) => [call, fault] as const),
  );
  it.for(cases)('completes a %s if the first address %s', async ([call, fault]) => {
    const clusterId = '0123456789abcdef';
    fixture.cluster.store.clusterId = clusterId;
    fixture.cluster.leader = fixture.server(1);
    const { name, first } = await nameFor();
    await faults[fault]?.(first);
    const attempts: AttemptTrace[] = [];
    const trace = (attempt: AttemptTrace) => void attempts.push(attempt);
    await calls[call]?.(fixture.clientAt(name, { clusterId, failFast: true, trace }));
    const shown = attempts.map(({ server, failure }) => `${server} ${failure?.message}`).join();
    expect(shown).not.toMatch(/127\.0\.0\.[234]/);
  });

  it('reaches a node directly if the first address hangs', async () => {
    const server = await new FakeServer({ home: fixture.home }).start();
    onTestFinished(() => server.stop());
    const { name, first } = await nameFor([server, server]);
    first.isHung = true;
    server.status = { nodeId: 'n1' };
    expect(await fixture.clientAt(name).cluster.statusAt(name, {})).toMatchObject(server.status);
  });

  it('finds the leader if the first address has none', async () => {
    const start = () => new FakeServer({ home: fixture.home }).start();
    const [alone, leader] = [await start(), await start()];
    onTestFinished(() => [alone, leader].forEach((server) => void server.stop()));
    alone.status = { nodeId: 'n1', role: 'candidate' };
    leader.status = { nodeId: 'n2', role: 'leader', leaderId: 'n2' };
    const { cluster } = fixture.clientAt((await nameFor([alone, leader])).name);
    expect(await cluster.leaderStatus({})).toMatchObject({ nodeId: 'n2' });
    leader.status = alone.status;
    await expect(cluster.leaderStatus({ timeoutMs: 600_000 })).rejects.toMatchObject({
      code: 'NO_LEADER',
      hint: expect.stringContaining('data recover'),
    });
  });

  it('uses only one of them while it works', async () => {
    const { name, forwards } = await nameFor();
    await fixture.clientAt(name).set('a', '1');
    await until('discovery', () => fixture.server(2).calls.includes('getServers') || undefined);
    expect(forwards.map(({ connections }) => connections)).toEqual([1, 0, 0]);
  });

  it('suggests data recover only after trying all of them', async () => {
    fixture.cluster.servers.forEach(cutOff);
    const { name, forwards } = await nameFor();
    const client = fixture.clientAt(name);
    const failure = (timeoutMs: number) => client.count({}, { timeoutMs }).catch((error) => error);
    // Each hung address takes 300 ms, so the first call cannot try both.
    for (const forward of forwards.slice(1)) forward.isHung = true;
    const untried = expect.stringContaining('not every server could be tried');
    expect(await failure(290)).toMatchObject({ code: 'NO_LEADER', hint: untried });
    const recover = expect.stringContaining('data recover');
    expect(await failure(1000)).toMatchObject({ code: 'NO_LEADER', hint: recover });
  });
});

it('resumes a watch at another address if the only reachable one freezes', async () => {
  const server = await new FakeServer({ home: fixture.home }).start();
  onTestFinished(() => server.stop());
  const { name, first } = await nameFor([server, server]);
  const watch = fixture.clientAt(name).watch({});
  await watch.next();
  first.isHung = true;
  first.freeze();
  server.store.put('a', '');
  expect((await watch.next()).value).toMatchObject({ type: 'changes' });
});

it('reconnects to the last address of a known cluster while lookups fail, and follows a changed record', async () => {
  const server = await new FakeServer({ home: fixture.home }).start();
  const clusterId = '0123456789abcdef';
  server.store.clusterId = clusterId;
  onTestFinished(() => server.stop());
  const { dns, host, name, first, forwards } = await nameFor([server, server]);
  // Close each client, or its server discovery would connect to the new address too.
  const setOnce = async (value: string) => {
    await using client = fixture.clientAt(name, { clusterId });
    await client.set('a', value);
  };
  dns.records.set(host, ips.slice(0, 1));
  await setOnce('1');
  dns.records.set(host, []);
  await setOnce('2');
  dns.records.set(host, ips.slice(1, 2));
  first.close();
  await setOnce('3');
  expect(forwards[1]?.connections).toBe(1);
});

it.for([[[]], ['silent']] as const)(
  'does not use the last address for an unknown cluster if the lookup gives %j',
  async ([record]) => {
    const { dns, host, name, first } = await nameFor([fixture.server(0)]);
    await fixture.clientAt(name).set('a', '1');
    dns.records.set(host, record);
    await expect(fixture.clientAt(name).set('a', '2', { timeoutMs: 500 })).rejects.toMatchObject({
      message: `cannot connect to ${name}: cannot resolve the host name`,
    });
    expect(first.connections).toBe(1);
  },
);

it('blames a silent lookup instead of the firewall', async () => {
  const name = `${fakeDns().add('silent')}:1`;
  await expect(fixture.clientAt(name).count({}, { timeoutMs: 100 })).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: `cannot connect to ${name}: cannot resolve the host name`,
  });
});

it("replaces a name's addresses, and counts a dual-stack host as one server", () => {
  const seed = { host: 'kv', port: 1 };
  const table = new ServerTable([seed], () => 0);
  const set = (...addresses: string[]) => {
    table.setAddresses(
      seed,
      addresses.map((address) => ({ address, family: address.includes(':') ? 6 : 4 })),
    );
    return [table.size, ...table.addresses];
  };
  expect(set('::1', '127.0.0.1')).toEqual([1, 'kv:1', 'kv:1/127.0.0.1', 'kv:1/::1']);
  expect(set('10.0.0.1', '10.0.0.2')).toEqual([3, 'kv:1', 'kv:1/10.0.0.2', 'kv:1/10.0.0.1']);
  expect(set('10.0.0.3')).toEqual([1, 'kv:1']);
});
