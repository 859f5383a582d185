import { cp, mkdtemp, open, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { createServer, Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pino } from 'pino';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../test/support/poll.ts';
import { connect } from '../client/index.ts';
import { freePorts, listenOn } from '../shared/net/listen.ts';
import { type EmbeddedNodeOptions, type LogRecord, startNode } from './embed.ts';

const one = Buffer.from('1');
let directory: string;
let temporary: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'mokv-embed-'));
  temporary = await mkdtemp(join(directory, 'tmp-'));
  vi.stubEnv('TMPDIR', temporary);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(directory, { recursive: true });
});

describe('a node without options', () => {
  it('serves requests once started and leaves nothing behind', async () => {
    {
      await using node = await startNode();
      const kv = await node.connect();
      await kv.set('a', one);
      expect(await kv.get('a', { consistency: 'stale' })).toMatchObject({ value: one });
      expect(await readdir(temporary)).toHaveLength(1);
    }
    expect(await readdir(temporary)).toEqual([]);
  });

  it('runs alongside other nodes, each with its own keys', async () => {
    const nodes = await Promise.all(Array.from({ length: 4 }, () => startNode({ port: 0 })));
    const clients = await Promise.all(nodes.map((node) => node.connect()));
    await Promise.all(clients.map((kv, index) => kv.set(`k${index}`, one)));
    const counts = clients.map((kv) => kv.count({ prefix: '' }));
    expect(await Promise.all(counts)).toMatchObject(nodes.map(() => ({ count: 1 })));
    await Promise.all(nodes.map((node) => node.stop()));
    expect(await readdir(temporary)).toEqual([]);
  });

  it('exposes connection details for other processes', async () => {
    await using node = await startNode();
    const { host, port } = node.address;
    const kv = await connect(`mokv:///${host}:${port}`, node.certificates);
    expect(await kv.set('a', one)).toMatchObject({ created: true });
    kv.close();
  });

  it('releases its metrics port when it stops', async () => {
    const [gossip = 0, metrics = 0] = await freePorts(2);
    const node = await startNode({
      config: {
        insecure: true,
        'bind-addr': `127.0.0.1:${gossip}`,
        'metrics-port': `${metrics}`,
        'log-level': 'error',
      },
      port: 0,
      home: directory,
    });
    expect((await fetch(`http://127.0.0.1:${metrics}/livez`)).status).toBe(200);
    await node.stop();
    const server = createServer();
    expect(await listenOn(server, { host: '127.0.0.1', port: metrics })).toBe(metrics);
    server.close();
  });

  it('is not ready after a restart until its RPC port is open, even if it leads', async () => {
    const [port = 0, gossip = 0, metrics = 0] = await freePorts(3);
    const get = (path: string) => fetch(`http://127.0.0.1:${metrics}${path}`);
    const config = {
      bootstrap: true,
      insecure: true,
      'bind-addr': `127.0.0.1:${gossip}`,
      'metrics-port': `${metrics}`,
      'log-level': 'error',
    };
    {
      await using node = await startNode({ config, port, home: directory });
      await (await node.connect()).set('a', one);
    }
    const held = Promise.withResolvers<() => void>();
    const { listen } = Server.prototype;
    const spy = vi.spyOn(Server.prototype, 'listen');
    onTestFinished(() => spy.mockRestore());
    spy.mockImplementation(function (this: Server, options, listener) {
      const open = () => listen.call(this, options, listener);
      if (options.port === port) held.resolve(open);
      else open();
      return this;
    });
    const starting = startNode({ config, port, home: directory });

    const open = await held.promise;
    await until('the node to lead', async () => {
      return /^mokv_raft_current 1$/m.test(await (await get('/metrics')).text()) || undefined;
    });
    const early = await (await get('/readyz')).text();
    open();
    await using _node = await starting;
    expect(early).toContain('the node is starting');
    expect((await get('/readyz')).status).toBe(200);
  });

  it("keeps its metrics separate from the application's", async () => {
    await using node = await startNode();
    const names = [...(await node.metrics()).matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name);
    expect(names).toContain('mokv_store_keys');
    expect(names.filter((name) => !name?.startsWith('mokv_'))).toEqual([]);
  });

  it('stops promptly and idempotently with calls and a watch in flight', async () => {
    const node = await startNode();
    const kv = await node.connect();
    const watch = kv.watch({ prefix: 'nothing/' });
    await watch.next();
    const seen = expect(watch.next()).rejects.toMatchObject({ code: 'CANCELLED' });
    const writes = Promise.allSettled(Array.from({ length: 50 }, () => kv.set('a', one)));
    await Promise.all([node.stop(), node.stop()]);
    await seen;
    expect(await writes).toHaveLength(50);
    await expect(kv.get('a')).rejects.toMatchObject({ code: 'CANCELLED' });
    await expect(node.connect()).rejects.toMatchObject({ code: 'UNAVAILABLE' });
  });

  it('adds no process listeners with any log target', async () => {
    const count = () => process.eventNames().map((name) => [name, process.listenerCount(name)]);
    const before = count();
    await using node = await startNode();
    expect(count()).toEqual(before);
    await node.stop();
    const path = join(directory, 'log');
    const file = await open(path, 'w');
    await using written = await startNode({ logFileDescriptor: file.fd });
    expect(count()).toEqual(before);
    expect(await readFile(path, 'utf8')).toContain('"msg":"serving"');
    await written.stop();
    await file.close();
  });
});

describe('a node with a dataDir', () => {
  const data = () => ({ dataDir: join(directory, 'data') });

  it('restarts with the same data and port', async () => {
    const first = await startNode(data());
    await (await first.connect()).set('a', one);
    await first.stop();
    await using second = await startNode(data());
    expect(second.address).toEqual(first.address);
    expect(await (await second.connect()).get('a')).toMatchObject({ value: one });
    expect(await readdir(temporary)).toEqual([]);
  });

  it('moves to the port that it is given', async () => {
    const first = await startNode(data());
    await (await first.connect()).set('a', one);
    await first.stop();
    const port = await freePort();
    await using second = await startNode({ ...data(), port });
    expect(second.address.port).toBe(port);
    expect(await (await second.connect()).get('a')).toMatchObject({ value: one });
  });

  it("cannot start on a running node's directory or a copy of it", async () => {
    // The original logs a warning when its copy probes it.
    await using node = await startNode({ ...data(), logger: () => {} });
    await (await node.connect()).set('a', one);
    await expect(startNode(data())).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining('another mokv is running'),
    });
    const dataDir = join(directory, 'copy');
    await cp(join(directory, 'data'), dataDir, { recursive: true });
    await expect(startNode({ dataDir })).rejects.toMatchObject({
      code: 'CONFIG',
      message: expect.stringContaining('has a copy of its data'),
    });
  });

  it('reports a fatal error once', async () => {
    const failures: unknown[] = [];
    const onFailure = (error: unknown) => failures.push(error);
    const node = await startNode({ ...data(), onFailure, logger: () => {} });
    const kv = await node.connect({ timeoutMs: 1000 });
    // Rename the directory, because deleting files one by one could fail while the node is writing.
    await rename(join(directory, 'data'), join(directory, 'gone'));
    // After a few of these values, the log tries to start a new segment in the missing directory.
    const value = Buffer.alloc(1_000_000);
    await until('the failure', async () => {
      await kv.set('a', value).catch(() => undefined);
      return failures.length > 0 || undefined;
    });
    await node.stop();
    expect(failures).toMatchObject([{ code: 'DISK' }]);
  });
});

describe('a node that cannot start', () => {
  it('reports a port conflict and leaves nothing behind', async () => {
    const server = createServer();
    const port = await listenOn(server, { host: '127.0.0.1', port: 0 });
    await expect(startNode({ port })).rejects.toMatchObject({
      code: 'CONFIG',
      message: `cannot listen on 127.0.0.1:${port}: address already in use`,
    });
    server.close();
    expect(await readdir(temporary)).toEqual([]);
  });
});

describe("the node's log", () => {
  const run = async (logger: EmbeddedNodeOptions['logger']) => {
    await using _node = await startNode({ logger });
  };

  it('is passed to a function one record at a time', async () => {
    const records: LogRecord[] = [];
    await run((record) => records.push(record));
    expect(records).toContainEqual({
      level: 'info',
      time: expect.stringMatching(/^\d{4}-.*Z$/),
      node: 'embedded',
      message: 'serving',
      facts: { host: '127.0.0.1', port: expect.any(Number) },
    });
  });

  it('is passed to an object in the form that console and winston expect', async () => {
    const calls: unknown[][] = [];
    const take = (...args: unknown[]) => calls.push(args);
    await run({ debug: take, info: take, warn: take, error: take });
    expect(calls).toContainEqual(['serving', { host: '127.0.0.1', port: expect.any(Number) }]);
  });

  it('is passed to a pino logger with its fields', async () => {
    const lines: unknown[] = [];
    await run(pino({}, { write: (line) => lines.push(JSON.parse(line)) }));
    expect(lines).toContainEqual(expect.objectContaining({ msg: 'serving', host: '127.0.0.1' }));
  });
});

describe('a node with config', () => {
  const config = { 'bind-addr': '127.0.0.1:8401', 'metrics-port': '0', 'log-level': 'error' };

  it('stores its files under home, where mokv serve expects them', async () => {
    const [rpc, gossip] = [await freePort(), await freePort()];
    const bind = { 'bind-addr': `127.0.0.1:${gossip}`, 'rpc-port': `${rpc}` };
    await using node = await startNode({ home: directory, config: { ...config, ...bind } });
    expect(node.address).toEqual({ host: '127.0.0.1', port: rpc });
    await (await node.connect()).set('a', one);
    expect((await stat(join(directory, '.mokv', 'data'))).isDirectory()).toBe(true);
    expect(await readFile(node.certificates.key, 'utf8')).toContain('PRIVATE KEY');
  });

  it('warns of a key that it ignores', async () => {
    const bind = { 'bind-addr': `127.0.0.1:${await freePort()}`, insecure: true };
    const records: unknown[] = [];
    await using _node = await startNode({
      port: 0,
      home: directory,
      logger: (record) => records.push(record),
      config: { ...config, ...bind, 'log-level': 'warn', region: 'eu' },
    });
    expect(records).toContainEqual(
      expect.objectContaining({ level: 'warn', facts: { key: 'region' } }),
    );
  });

  it('uses a free port if port is 0, and has no certificates without TLS', async () => {
    const bind = { 'bind-addr': `127.0.0.1:${await freePort()}`, insecure: true };
    await using node = await startNode({
      port: 0,
      home: directory,
      config: { ...config, ...bind },
    });
    await (await node.connect()).set('a', one);
    expect(() => node.certificates).toThrow('runs without TLS');
  });
});

async function freePort(): Promise<number> {
  const [port = 0] = await freePorts(1);
  return port;
}
