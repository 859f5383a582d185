import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { clusterForEachTest } from '../../../test/support/client/client-cluster.ts';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import { MokvError } from '../../shared/errors.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import type { KvClient } from '../kv-client.ts';
import type { ClientState } from './client-state.ts';
import type { AttemptTrace } from './routing-options.ts';

const context = clusterForEachTest(3);

describe('a client that was given one address', () => {
  it('learns the other servers, and spreads linearizable reads over the followers', async () => {
    const client = await knowingClient();
    const reads = context.cluster.servers.map((server) => countOf(server.calls, 'get'));
    for (let count = 0; count < 20; count += 1) await client.get('k');
    const after = context.cluster.servers.map((server) => countOf(server.calls, 'get'));
    expect(after[0]).toBe(reads[0]);
    expect(
      Math.min((after[1] ?? 0) - (reads[1] ?? 0), (after[2] ?? 0) - (reads[2] ?? 0)),
    ).toBeGreaterThan(0);
  });

  it('reads from the leader when there is no follower', async () => {
    const client = await knowingClient();
    context.server(1).stop();
    context.server(2).stop();
    expect(await client.get('k')).toMatchObject({ key: 'k' });
  });

  it('keeps working after all addresses change one by one', async () => {
    const client = await knowingClient();
    context.cluster.leader = context.server(1);
    context.server(0).stop();
    expect(await client.set('k', Buffer.from('2'))).toMatchObject({ created: false });
    expect(await client.get('k')).toMatchObject({ version: 2 });
  });

  it("retries a lease renewal if the leader's response is lost", async () => {
    const client = await knowingClient();
    const { id: leaseId } = await client.grantLease(60_000);
    const behaviors = [new MokvError('OUTCOME_UNKNOWN', 'the connection to the leader was lost')];
    context.server(0).behavior = (method) =>
      (method === 'keepLease' && behaviors.pop()) || 'respond';
    await client.keepLease(leaseId);
    expect(countOf(context.server(0).calls, 'keepLease')).toBeGreaterThanOrEqual(2);
  });

  it('tries another server if a read gets no response in half its timeout', async () => {
    const client = await knowingClient();
    for (const server of [1, 2]) context.server(server).behavior = () => 'hang';
    const item = await client.get('k', { deadline: Date.now() + 4500 });
    expect(item).toMatchObject({ key: 'k' });
  });

  it('traces each attempt', async () => {
    const attempts: AttemptTrace[] = [];
    context.cluster.leader = context.server(1);
    const client = context.client([0], { trace: (attempt) => attempts.push(attempt) });
    await client.set('k', Buffer.from('1'));
    expect(attempts).toMatchObject([
      {
        method: '/api.KV/Set',
        server: context.server(0).endpoint,
        failure: { code: 'NOT_LEADER' },
      },
      { server: context.server(1).endpoint, failure: undefined },
    ]);
  });

  it('traces a call for one particular node', async () => {
    const attempts: AttemptTrace[] = [];
    const client = context.client([0], { trace: (attempt) => attempts.push(attempt) });
    const { endpoint } = context.server(1);
    const failure = { code: 'UNIMPLEMENTED' };
    await expect(client.cluster.statusAt(endpoint, {})).rejects.toMatchObject(failure);
    expect(attempts).toMatchObject([{ server: endpoint, failure }]);
  });

  it('waits for servers that start later than the program', async () => {
    for (const server of context.cluster.servers) server.stop();
    const set = context.client([0]).set('k', 'v');
    context.cluster.leader = context.server(0);
    await context.server(0).start();
    expect(await set).toMatchObject({ created: true });
  });

  it('fails immediately with failFast if no server was ever reached', async () => {
    context.cluster.stop();
    const client = context.client([0, 1], { failFast: true });
    const refused = client.get('k', { timeoutMs: 60_000 });
    await expect(refused).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('reports earlier errors if the deadline cuts off the last connection attempt', async () => {
    context.server(0).stop();
    const port = Number(context.server(0).endpoint.split(':')[1]);
    const silent = createServer((socket) => socket.resume());
    onTestFinished(() => void silent.close());
    const trace = () => void (silent.listening || silent.listen(port, '127.0.0.1'));
    const refused = context.client([0], { trace }).get('k', { timeoutMs: 900 });
    await expect(refused).rejects.toThrow('connection refused');
  });

  it("reports a server's refusal if another hangs while connecting", async () => {
    context.server(0).behavior = () => new MokvError('UNAVAILABLE', 'cannot verify the user');
    context.server(1).stop();
    const silent = createServer((socket) => socket.resume());
    onTestFinished(() => void silent.close());
    const { port } = parseEndpoint(context.server(1).endpoint);
    await once(silent.listen(port, '127.0.0.1'), 'listening');
    const refused = context.client([0, 1]).get('k', { timeoutMs: 1500 });
    await expect(refused).rejects.toThrow('cannot verify the user');
    await expect(refused).rejects.toThrow(`cannot connect to 127.0.0.1:${port}`);
  });

  it('reports the state of the cluster', async () => {
    const states: ClientState[] = [];
    const client = context.client([0, 1], { onState: (state) => states.push(state) });
    expect(client.state).toBe('idle');
    await client.set('k', 'v');
    context.cluster.leader = undefined;
    // Poll, because on a busy machine a call can time out before any server responds.
    const stateAfter = (call: Promise<unknown>) => call.then(String, () => client.state);
    await expect
      .poll(() => stateAfter(client.set('k', 'v', { timeoutMs: 200 })))
      .toBe('leaderless');
    for (const server of context.cluster.servers) server.stop();
    await expect(client.get('k', { timeoutMs: 200 })).rejects.toThrow();
    await expect.poll(() => client.state).toBe('unreachable');
    context.cluster.leader = context.server(0);
    await context.server(0).start();
    await client.get('k');
    await client.close();
    await expect.poll(() => states.at(-1)).toBe('closed');
    expect(states).toEqual(['ready', 'leaderless', 'unreachable', 'ready', 'closed']);
  });
});

it('waits patienceMs for a leader, even with a later deadline', async () => {
  context.server(0).behavior = () => new MokvError('NO_LEADER', 'no leader');
  const options = { deadline: Date.now() + 60_000, patienceMs: 300 };
  const message = 'no leader';
  const client = context.client();
  await expect(client.get('k', options)).rejects.toMatchObject({ code: 'NO_LEADER', message });
  const early = client.get('k', { timeoutMs: 300, patienceMs: 60_000 });
  await expect(early).rejects.toMatchObject({ code: 'NO_LEADER', message: 'no leader' });
  const all = client.rangeAll({ prefix: '' }, { patienceMs: 300 });
  await expect(all.next()).rejects.toMatchObject({ code: 'NO_LEADER', message });
});

it.each(['connects', 'answers'])(
  'reports a lost quorum rather than a server that never %s',
  async (what) => {
    context.server(0).behavior = () => new MokvError('NO_LEADER', 'no leader');
    context.server(1).behavior = () => 'hang';
    if (what === 'connects') {
      context.server(1).stop();
      const port = Number(context.server(1).endpoint.split(':')[1]);
      const silent = createServer((socket) => socket.resume()).listen(port, '127.0.0.1');
      onTestFinished(() => void silent.close());
    }
    const refused = context.client([0, 1]).get('k', { timeoutMs: 1200 });
    await expect(refused).rejects.toMatchObject({ code: 'NO_LEADER' });
  },
);

it('sends a write to another server if one has no room for its connection', async () => {
  const metadata = { reason: 'overload', limit: 'connections' } as const;
  context.cluster.leader = context.server(1);
  context.server(0).behavior = () => new MokvError('RESOURCE_EXHAUSTED', 'full', { metadata });
  expect(await context.client([0, 1]).set('k', 'v')).toMatchObject({ revision: 1 });
});

describe('a read whose last attempt is cut off by the deadline', () => {
  const unverified = new MokvError('UNAVAILABLE', 'cannot verify the user', { hint: 'wait' });
  const busy = new MokvError('RESOURCE_EXHAUSTED', 'too many lists', { hint: 'wait' });

  it.each([unverified, busy])('reports the $code errors that used up its time', async (refusal) => {
    context.server(1).stop();
    // Occupy its port without listening, so that another test's server cannot get it.
    const local = {
      localAddress: '127.0.0.1',
      localPort: parseEndpoint(context.server(1).endpoint).port,
    };
    const holder = connect({ ...parseEndpoint(context.server(0).endpoint), ...local });
    onTestFinished(() => void holder.destroy());
    await once(holder, 'connect');
    holder.on('error', () => {}); // the server resets it when it stops
    const deadline = Date.now() + 2000;
    // The backoff between passes is shorter than this, so the last attempt gets no response.
    const silentFrom = deadline - 650;
    context.server(0).behavior = () => (Date.now() < silentFrom ? refusal : 'hang');
    await expect(context.client([0, 1]).get('k', { deadline })).rejects.toMatchObject({
      code: refusal.code,
      message: expect.stringContaining(refusal.message),
      hint: 'wait',
    });
  });

  it('reports the timeout if that attempt used most of its time', async () => {
    const refusals = [unverified];
    context.server(0).behavior = () => refusals.pop() ?? 'hang';
    const read = context.client([0]).get('k', { timeoutMs: 950 });
    await expect(read).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  it('reports the timeout if earlier attempts also timed out', async () => {
    for (const index of [0, 1]) context.server(index).behavior = () => 'hang';
    const read = context.client([0, 1]).get('k', { timeoutMs: 3200 });
    await expect(read).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });
});

it('reconnects until a load balancer picks the leader, if no follower forwards', async () => {
  const targets = [1, 2, 0].map((index) => parseEndpoint(context.server(index).endpoint));
  const balancer = await PortForward.to(targets);
  onTestFinished(() => balancer.close());
  const refusal = new MokvError('NOT_LEADER', 'n1 leads', {
    metadata: { leader_addr: balancer.endpoint },
  });
  for (const index of [1, 2]) context.server(index).behavior = () => refusal;
  const client = context.clientAt(balancer.endpoint);
  expect(await client.set('k', 'v')).toMatchObject({ created: true });
  expect(balancer.connections).toBe(3);
});

describe('close', () => {
  it('cancels in-flight and later calls', async () => {
    const client = context.client();
    context.server(0).behavior = () => new MokvError('NO_LEADER', 'no leader');
    const waiting = client.get('k', { consistency: 'stale' });
    const outcome = expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
    await expect.poll(() => context.server(0).calls.length).toBeGreaterThan(1);
    await client.close();
    await outcome;
    await expect(client.get('k')).rejects.toMatchObject({ code: 'CANCELLED' });
  });

  it('does not keep the process alive', async () => {
    const program = fileURLToPath(
      new URL('../../../test/support/client/closing-program.ts', import.meta.url),
    );
    const { endpoint, home } = { endpoint: context.server(0).endpoint, home: context.home };
    const child = spawn(process.execPath, ['--no-warnings', program, endpoint, home], {
      stdio: ['ignore', 'inherit', 'inherit'],
    });
    const [code] = (await once(child, 'close')) as [number | null];
    expect(code).toBe(0);
  });
});

/** Returns a client that has discovered all servers. */
async function knowingClient(): Promise<KvClient> {
  const client = context.client([0], { pipeline: false });
  await client.set('k', Buffer.from('1'));
  await expect
    .poll(() => context.cluster.servers.every(({ calls }) => calls.includes('getServers')))
    .toBe(true);
  await client.get('k', { consistency: 'stale' });
  return client;
}

function countOf(calls: readonly string[], method: string): number {
  return calls.filter((call) => call === method).length;
}
