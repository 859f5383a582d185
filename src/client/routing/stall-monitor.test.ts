import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { ClientOptions } from '../kv-client.ts';

const context = clusterForEachTest(3);
/** Long enough that no per-attempt timeout fires during a test. */
const timeoutMs = 3_600_000;

it.each([1, 50])('moves %i writes from a frozen leader, and applies each once', async (count) => {
  const { client, failures } = await connected();
  freeze(0);
  const sums = Promise.all(Array.from({ length: count }, () => client.increment('n')));
  await expect.poll(() => callsTo(1, 'getServers')).toBeGreaterThan(1);
  expect(failures).toEqual([]);
  context.cluster.leader = context.server(1);
  await sums;
  expect(await client.increment('n')).toMatchObject({ counter: BigInt(count + 1) });
  expect(failures[0]).toContain(context.server(0).endpoint);
});

it('moves a write from a leader that answers probes but has been replaced', async () => {
  const { client, failures } = await connected();
  context.server(0).behavior = (method) => (method === 'set' ? 'hang' : 'respond');
  const written = client.set('k', 'new');
  await expect.poll(() => callsTo(0, 'set')).toBe(2);
  context.cluster.leader = context.server(2);
  expect(await written).toMatchObject({ created: false });
  expect(failures).toEqual([
    `${context.server(0).endpoint} is not the leader; the write may have been applied`,
  ]);
});

it('moves reads from frozen followers, without an election', async () => {
  const { client, failures } = await connected({ pipeline: false });
  freeze(1);
  freeze(2);
  expect(await client.get('k')).toMatchObject({ key: 'k' });
  expect(failures).toContain(`${context.server(1).endpoint} is not responding`);
});

it.each([1, 50])(
  'sends %i writes to a slow leader once, and leaves the others alone',
  async (count) => {
    const { client, failures } = await connected();
    const [probes, atFollower] = [callsTo(0, 'getServers'), callsTo(1, 'getServers')];
    context.server(0).behavior = (method) => (method === 'getServers' ? 'respond' : 'hang');
    const giveUp = new AbortController();
    const writes = Promise.allSettled(
      Array.from({ length: count }, (_, at) => client.set(`${at}`, 'v', { signal: giveUp.signal })),
    );
    // Wait longer than the failover threshold for a silent server.
    await expect.poll(() => callsTo(0, 'getServers'), { timeout: 20_000 }).toBe(probes + 4);
    expect(failures).toEqual([]);
    expect(callsTo(1, 'getServers') - atFollower).toBeLessThan(4);
    giveUp.abort();
    await writes;
  },
);

it('never resends a change that has no request ID', async () => {
  const { client } = await connected();
  freeze(0);
  context.cluster.leader = context.server(1);
  const purged = client.retention.purge({ prefix: 'k' }, { timeoutMs: 1500 });
  await expect(purged).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
  expect([callsTo(0, 'purge'), callsTo(1, 'purge')]).toEqual([1, 0]);
});

it('fails over from a first endpoint whose handshake hangs', async () => {
  const port = parseEndpoint(context.server(0).endpoint).port;
  context.server(0).stop();
  const frozen = createServer((socket) => socket.resume()).listen(port, '127.0.0.1');
  onTestFinished(() => void frozen.close());
  context.cluster.leader = context.server(1);
  expect(await context.client([0, 1], { timeoutMs }).set('k', 'v')).toMatchObject({
    created: true,
  });
  expect(context.server(1).calls[0]).toBe('getServers');
});

it('reconnects a pipeline whose only connection has gone silent', async () => {
  const balancer = await PortForward.to(parseEndpoint(context.server(0).endpoint));
  onTestFinished(() => balancer.close());
  context.cluster.servers.length = 1;
  const client = context.clientAt(balancer.endpoint);
  const writeTwo = () =>
    Promise.all(['a', 'b'].map((key) => client.increment(key, 1, { timeoutMs })));
  await writeTwo();
  balancer.freeze();
  expect(await writeTwo()).toMatchObject([{ counter: 2n }, { counter: 2n }]);
});

it('moves a call from a silent session that was replaced while it waited', async () => {
  const balancer = await PortForward.to(parseEndpoint(context.server(0).endpoint));
  onTestFinished(() => balancer.close());
  context.cluster.servers.length = 1;
  const client = context.clientAt(balancer.endpoint);
  await Promise.all(['a', 'b'].map((key) => client.set(key, 'v')));
  // A rejected read makes the client dial again, while the pipeline stays on the first session.
  const rejections = [new MokvError('NO_LEADER', 'no leader')];
  context.server(0).behavior = (method) => (method === 'range' && rejections.pop()) || 'respond';
  await expect
    .poll(async () => {
      rejections.push(new MokvError('NO_LEADER', 'no leader'));
      await client.range({ prefix: '' });
      return balancer.connections;
    })
    .toBeGreaterThan(1);
  balancer.freeze(1);
  const written = ['a', 'b'].map((key) => client.set(key, 'new', { timeoutMs: 12_000 }));
  expect(await Promise.all(written)).toMatchObject([{ created: false }, { created: false }]);
});

it('lets a slow lease renewal use all of its time', async () => {
  const { client, failures } = await connected();
  const { id } = await client.grantLease(60_000);
  context.server(0).behavior = (method) => (method === 'keepLease' ? 'hang' : 'respond');
  await expect(client.keepLease(id, { timeoutMs: 1500 })).rejects.toMatchObject({
    code: 'DEADLINE_EXCEEDED',
  });
  expect(failures).toHaveLength(1);
});

/** Returns a client that is connected to all servers, and a log of its failed attempts. */
async function connected(options: ClientOptions = {}) {
  const failures: string[] = [];
  const client = context.client([0], {
    ...options,
    timeoutMs,
    trace: ({ failure }) => failure && failures.push(failure.message),
  });
  await client.set('k', 'v');
  await expect.poll(() => Math.min(callsTo(1, 'getServers'), callsTo(2, 'getServers'))).toBe(1);
  await client.get('k', { consistency: 'stale' });
  return { client, failures };
}

function freeze(index: number): void {
  context.server(index).behavior = () => 'hang';
}

function callsTo(index: number, method: string): number {
  return context.server(index).calls.filter((call) => call === method).length;
}
