import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { Agent, request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { dashboardSchema } from '../../../src/cli/commands/top/top-schema.ts';
import { schemaParts } from '../../../src/cli/framework/output/schema-parts.ts';
import { connect } from '../../../src/client/connect.ts';
import { lock } from '../../../src/client/locks/lock.ts';
import { LiveSource } from '../../../src/tui/source/live-source.ts';
import { initialState } from '../../../src/tui/state/state.ts';
import { createDashboardStore } from '../../../src/tui/state/store.ts';
import { subscriptionsOf } from '../../../src/tui/state/subscriptions.ts';
import { until } from '../../support/poll.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import { startThreeNodes } from '../../support/processes/node-clusters.ts';

let home: string;
let nodes: readonly NodeProcess[];
let tls: Record<'ca' | 'cert' | 'key', Buffer>;
let follower: NodeProcess;
const endpoints = (): string => nodes.map(({ endpoint }) => endpoint).join();

beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'mokv-clients-test-'));
  nodes = await startThreeNodes(home);
  const pem = (name: string) => readFile(join(home, '.mokv', `${name}.pem`));
  tls = { ca: await pem('ca'), cert: await pem('root-client'), key: await pem('root-client-key') };
  follower = nodes[1] as NodeProcess;
});

afterAll(async () => {
  await Promise.all(nodes.map((node) => node.end('SIGKILL')));
  await rm(home, { recursive: true });
});

async function top() {
  const { stdout } = await follower.run(['top', '--once', '--view', 'clients', '-o', 'json']);
  return dashboardSchema(schemaParts).strict().parse(JSON.parse(stdout));
}

/** Sends an HTTP request to the follower. Without an agent, it uses a connection of its own. */
function send(
  program: string,
  path: string,
  body?: string,
  agent: Agent | false = false,
): Promise<void> {
  const method = body === undefined ? 'GET' : path.startsWith('/v3') ? 'POST' : 'PUT';
  const options = { ...tls, agent, method, headers: { 'user-agent': program } };
  return new Promise((resolve, reject) => {
    request(`https://${follower.endpoint}${path}`, options, (reply) =>
      reply.resume().on('end', resolve),
    )
      .on('error', reject)
      .end(body);
  });
}

/** Repeats actions until it is disposed. */
class Load implements AsyncDisposable {
  readonly #loops: Promise<void>[] = [];
  #isStopped = false;

  repeat(pauseMs: number, act: () => Promise<void>): void {
    const loop = async (): Promise<void> => {
      while (!this.#isStopped) await act().then(() => delay(pauseMs));
    };
    this.#loops.push(loop());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }
}

it('ranks four kinds of culprit above 200 other clients, and names their keys', async () => {
  await using leaker = await connect(endpoints(), { ...tls, program: 'leak' });
  await leaker.import(
    Array.from({ length: 2000 }, (_, at) => ({ key: `users/${at}`, value: 'x'.repeat(100) })),
  );
  for (let at = 0; at < 500; at += 1) await leaker.watch({ prefix: `jobs/${at}/` }).next();
  using agents = new DisposableStack();
  await using load = new Load();
  for (let at = 0; at < 200; at += 1) {
    const agent = agents.adopt(new Agent({ keepAlive: true }), (own) => own.destroy());
    const read = () => send(`web-${at}`, '/v1/keys/users/1', undefined, agent);
    await read();
    load.repeat(2000, read);
  }
  load.repeat(0, () => send('poll', '/v1/keys/flag'));
  load.repeat(300, () => send('scan', '/v3/kv/range', '{"key":"AA==","range_end":"AA=="}'));
  load.repeat(300, () => send('upload', '/v1/keys/report', 'x'.repeat(300_000)));

  const culprits = ['leak', 'poll', 'scan', 'upload'];
  const summarize = async () => {
    const report = await top();
    const clients = report.clients?.filter(({ program }) => program !== 'mokv top') ?? [];
    const [leak, poll, scan, upload] = culprits.map((name) =>
      clients.filter(({ program }) => program === name),
    );
    const [rates] = upload ?? [];
    return {
      leaders: clients
        .slice(0, 4)
        .map(({ program }) => program)
        .sort(),
      others: clients.filter(({ program }) => program?.startsWith('web-')).length,
      ...{ leak, poll, scan, upload },
      leakedKeys: leak?.[0]?.hot_keys[0],
      uploadBytes: Number(rates?.received_bytes_per_second) / Number(rates?.requests_per_second),
      slowRequests: report.slow_requests,
    };
  };
  const caller = { user: 'root', address: '127.0.0.1' };
  // A report covers only a few seconds, in which a client may not complete a request on a busy machine.
  await expect.poll(summarize, { timeout: 90_000 }).toMatchObject({
    leaders: culprits,
    others: 200,
    leak: [{ ...caller, apis: ['mokv'], watches: 500 }],
    leakedKeys: { start: 'jobs/', open_watches: 500 },
    poll: [{ ...caller, apis: ['http'], hot_keys: [{ operation: 'get', start: 'flag' }] }],
    scan: [{ hot_keys: [{ operation: 'list', kind: 'prefix', start: '' }] }],
    // The follower counted the bytes, and the leader the requests and keys.
    upload: [{ hot_keys: [{ operation: 'set', start: 'report' }] }],
    uploadBytes: expect.toSatisfy((bytes: number) => bytes > 10_000),
    slowRequests: expect.arrayContaining([
      expect.objectContaining({
        ...caller,
        program: 'upload',
        keys: expect.objectContaining({ start: 'report' }),
      }),
    ]),
  });
}, 120_000);

it("knows a lock's holder, and dates the lock from the handover", async () => {
  await using first = await connect(endpoints(), { ...tls, program: 'first' });
  await using second = await connect(endpoints(), { ...tls, program: 'zweiter Läufer' });
  const held = await lock(first, 'deploy');
  const waiting = lock(second, 'deploy');
  const setup = { clusterName: '', isProduction: false, charset: 'unicode' } as const;
  const store = createDashboardStore(
    initialState({ setup, nowMs: Date.now(), intervalMs: 100, writes: 'off' }),
  );
  store.dispatch({ type: 'viewChosen', view: 'locks' });
  const ending = new AbortController();
  const running = new LiveSource({ client: first, store, subscriptionsOf }).run(ending.signal);
  const locks = (length: number) =>
    until('the queue', () => {
      const rows = store.getState().leases.latest?.value.locks;
      return rows?.length === length ? rows : undefined;
    });
  const queued = (program: string) => ({
    since: { isExact: true },
    lease: { holder: { address: expect.stringMatching(/^127\.0\.0\.1:\d+$/), program } },
  });
  try {
    expect(await locks(2)).toMatchObject([queued('first'), queued('zweiter Läufer')]);
    const releasedAtMs = Date.now();
    await held.release();
    await using _next = await waiting;
    const [holder] = await locks(1);
    expect(holder).toMatchObject(queued('zweiter Läufer'));
    expect(holder?.since?.atMs).toBeGreaterThanOrEqual(releasedAtMs);
  } finally {
    ending.abort();
    await running;
  }
});

it('prints only the Clients view, and says which node it leaves out', async () => {
  const other = await follower.run(['top', '--once', '--view', 'keys']);
  expect(other).toMatchObject({ code: 2, stdout: '' });
  await nodes[2]?.end('SIGKILL');
  const { stdout } = await follower.run(['top', '--once', '--view', 'clients']);
  expect(stdout).toMatch(/^root +127\.0\.0\.1 +mokv top +mokv/m);
  expect(stdout).toContain('! without n3: unreachable');
});
