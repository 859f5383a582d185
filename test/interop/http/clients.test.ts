// Real HTTP libraries, nginx and Deno against one cluster. The tests run in order and build on each other.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { limits } from '../../../src/shared/keys/size-limits.ts';
import { MarkedSamples } from '../../support/manual/samples.ts';
import { until } from '../../support/poll.ts';
import { canRun, hasProgram } from '../../support/prerequisites.ts';
import type { NodeProcess } from '../../support/processes/mokv-process.ts';
import {
  createThreeNodes,
  startThreeNodes,
  untilReady,
} from '../../support/processes/node-clusters.ts';
import { HttpClient } from '../../support/server/http-client.ts';
import {
  ClientProcess,
  generateClient,
  installEventSources,
  installPythonClients,
  type WatchState,
} from './client-process.ts';
import { nginx, type RunningProxy, startProxy } from './nginx.ts';

const what = 'the tests of HTTP clients';
const [eventSources, python] = await Promise.all([
  installEventSources(what),
  installPythonClients(what),
]);
const hasPrograms = eventSources && python && canRun('nginx', what, [nginx, '-v']);
const hasDeno = hasProgram('deno', 'the test of the library under Deno', '--version');

const samples = new MarkedSamples('http-clients');
const [recipe = ''] = samples.take('docs/using/http.md', 'Behind a reverse proxy');
const watched = 'app/größe/';

describe.runIf(hasPrograms)('HTTP clients', () => {
  const changes: WatchState['changes'] = [];
  const writers: ClientProcess[] = [];
  const watchers: ClientProcess[] = [];
  let home: string;
  let nodes: readonly NodeProcess[] = [];
  /** The clients are connected to n2. */
  let n1: NodeProcess, n2: NodeProcess, n3: NodeProcess;
  let proxy: RunningProxy | undefined;
  let token: string;

  const file = (name: string): string => join(home, '.mokv', `${name}.pem`);

  beforeAll(async () => {
    home = mkdtempSync(join(tmpdir(), 'mokv-http-'));
    const generated = generateClient(`${python}`, home);
    nodes = await startThreeNodes(home, undefined, ['--client-auth', 'certificate,token']);
    [n1, n2, n3] = nodes as [NodeProcess, NodeProcess, NodeProcess];
    const added = await n1.run([
      'user',
      'add',
      'app',
      '--read',
      '*',
      '--write',
      '*',
      '--timeout',
      '30s',
    ]);
    if (added.code !== 0) throw new Error(added.stderr);
    token = (await n1.run(['token', 'create', 'app'])).stdout.trim();
    proxy = await startProxy(
      recipe,
      home,
      nodes.map(({ endpoint }) => endpoint),
    );
    await generated;
    const url = `https://${n2.endpoint}`;
    for (const library of ['requests', 'httpx', 'generated'])
      writers.push(start(library, ['python3', '-B', source('client.py'), library, url]));
    const eventSource = (name: string, at: string) =>
      start(`${name} at ${at}`, [
        process.execPath,
        source('event-source.ts'),
        join(`${eventSources}`, name),
        at,
      ]);
    watchers.push(
      ...writers,
      eventSource('eventsource-4', url),
      eventSource('eventsource-5', url),
      eventSource('eventsource-5', proxy.url),
    );
  });

  afterAll(async () => {
    await Promise.all(watchers.map((client) => client.kill()));
    await proxy?.[Symbol.asyncDispose]();
    await Promise.all(nodes.map((node) => node.end('SIGKILL')));
    rmSync(home, { recursive: true, force: true });
  });

  function start(name: string, words: readonly string[]): ClientProcess {
    const variables = [
      ...['MOKV_CACERT', 'NODE_EXTRA_CA_CERTS'].map((variable) => `${variable}=${file('ca')}`),
      `MOKV_TOKEN=${token}`,
      `PYTHONPATH=${python}:${home}`,
    ];
    const client = new ClientProcess(name, { command: 'env', args: [...variables, ...words] });
    client.spawn([]);
    return client;
  }

  /** Sends one request without normalizing the path. */
  async function request(url: string | undefined, line: string, value?: string | Buffer) {
    const [method = '', path = ''] = line.split(' ');
    using client = new HttpClient('HTTP/1.1', `${url}`, { ca: readFileSync(file('ca')) });
    const opened = client.open(method, path, { authorization: `Bearer ${token}` });
    opened.request.end(value);
    const { status, headers, body } = await opened.response;
    return { status, headers, body: await text(body) };
  }

  async function change(node: NodeProcess, name: string): Promise<void> {
    const [key, value] = [watched + name, `${name} ✓`];
    expect(await node.run(['set', key, value, '--timeout', '30s'])).toMatchObject({ code: 0 });
    changes.push([key, value]);
  }

  async function untilAll(
    clients: readonly ClientProcess[],
    holds: (state: WatchState, at: number) => boolean,
  ) {
    for (const [at, client] of clients.entries())
      await until(
        `the watch of ${client.id}`,
        async () => holds(await client.state(), at) || undefined,
      );
  }

  /** Injects a fault and waits for two retries: one when the stream closes, and one when reopening it fails. */
  async function untilRetried(clients: readonly ClientProcess[], fault: () => Promise<unknown>) {
    const before = await Promise.all(clients.map((client) => client.state()));
    await fault();
    await untilAll(clients, ({ retries }, at) => retries >= (before[at]?.retries ?? 0) + 2);
  }

  async function expectAllChanges(): Promise<void> {
    await untilAll(watchers, (state) => state.changes.length >= changes.length);
    for (const client of watchers)
      expect((await client.state()).changes, client.id).toEqual(changes);
  }

  async function exerciseAll(): Promise<void> {
    const results = await Promise.all(writers.map((client) => client.exercise(`${client.id}/`)));
    expect(results).toEqual([true, true, true]);
  }

  it('read, write, list and delete, with conditions and non-ASCII data', async () => {
    const { headers } = await until('n2 to know the token', async () => {
      const answer = await request(`https://${n2.endpoint}`, 'GET /v1/list');
      return answer.status === 200 ? answer : undefined;
    });
    await Promise.all(
      watchers.map((client) => client.watch(watched, `${headers['mokv-revision']}`)),
    );
    await exerciseAll();
  });

  it.runIf(hasDeno)(
    'under Deno, the library connects to an IP address and verifies the server',
    async () => {
      const run = async (options: object): Promise<string> => {
        const all = JSON.stringify({ ca: file('ca'), token, ...options });
        const args = [
          'run',
          '--allow-all',
          '--no-config',
          source('deno-client.ts'),
          n1.endpoint,
          all,
        ];
        const env = { PATH: process.env.PATH, HOME: home, DENO_NO_UPDATE_CHECK: '1' };
        return (await promisify(execFile)('deno', args, { env })).stdout;
      };
      await createThreeNodes(join(home, 'other'));
      expect(await run({})).toBe('größe');
      expect(await run({ serverName: '192.0.2.1' })).toContain('certificate');
      expect(await run({ ca: join(home, 'other/.mokv/ca.pem') })).toContain('certificate');
    },
  );

  it('nginx leaves keys unchanged, and accepts the largest value', async () => {
    for (const path of [
      '/a',
      'a//b',
      'c%2F%2Fd',
      'a/../../../b',
      'a%252Fb',
      '%E9%8D%B5+%3F.html',
    ]) {
      expect((await request(proxy?.url, `PUT /v1/keys/${path}`, path)).status).toBe(201);
      const query = new URLSearchParams({ key: decodeURIComponent(path) });
      expect((await request(`https://${n1.endpoint}`, `GET /v1/value?${query}`)).body).toBe(path);
      expect((await request(proxy?.url, `GET /v1/keys/${path}`)).body).toBe(path);
    }
    const largest = Buffer.alloc(limits.valueBytesMax);
    expect((await request(proxy?.url, 'PUT /v1/value?key=../../../%00', largest)).status).toBe(201);
  });

  it('nginx does not resend a write that a node has received', async () => {
    const received: string[] = [];
    const tls = { cert: readFileSync(file('server')), key: readFileSync(file('server-key')) };
    const endpoints = await Promise.all(
      nodes.map(async () => {
        const crashing = createServer(tls, ({ method, socket }) => {
          received.push(`${method}`);
          socket.destroy();
        }).listen(0, '127.0.0.1');
        onTestFinished(() => void crashing.close());
        await once(crashing, 'listening');
        return `127.0.0.1:${(crashing.address() as AddressInfo).port}`;
      }),
    );
    for (const method of ['PUT', 'DELETE', 'GET']) {
      await using fresh = await startProxy(recipe, home, endpoints);
      expect((await request(fresh.url, `${method} /v1/keys/a`)).status).toBe(502);
    }
    expect(received).toEqual(['PUT', 'DELETE', 'GET', 'GET', 'GET']);
  });

  it('keep a quiet watch for longer than the default timeout of httpx', async () => {
    // Skip the generated client, which buffers the whole response. It uses the same timeout.
    const streaming = watchers.filter(({ id }) => id !== 'generated');
    await untilAll(streaming, ({ keepAlives }) => keepAlives >= 3);
    await expectAllChanges();
  });

  it('miss no change while their node restarts, even if their watch had none before', async () => {
    await n2.end('SIGTERM');
    await change(n1, 'während des Neustarts');
    // With round robin, one of these three requests hits the stopped node.
    for (const number of [1, 2, 3]) {
      const value = `${number}`.repeat(100_000);
      expect((await request(proxy?.url, 'PUT /v1/keys//a//restart', value)).status).toBeLessThan(
        300,
      );
      expect((await request(`https://${n1.endpoint}`, 'GET /v1/keys//a//restart')).body).toBe(
        value,
      );
    }
    await n2.start();
    await expectAllChanges();
    await exerciseAll();
  });

  it('get 503 for writes without a quorum, and their watches resume afterwards', async () => {
    await untilRetried(watchers, () => Promise.all([n1.end('SIGKILL'), n3.end('SIGKILL')]));
    expect(await Promise.all(writers.map((client) => client.write('lost')))).toEqual([
      503, 503, 503,
    ]);
    // Now nginx has no upstream at all.
    await untilRetried(watchers.slice(-1), () => n2.end('SIGKILL'));
    n1.spawn();
    await n3.start();
    await change(n3, '法定人数');
    await n2.start();
    await untilReady(nodes);
    await change(n2, 'danach');
    await expectAllChanges();
    await exerciseAll();
    expect(samples.left).toEqual([]);
  });
});

function source(name: string): string {
  return join(import.meta.dirname, name);
}
