import { rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { freePorts } from '../../test/support/free-port.ts';
import { createIdentities, FakeServer } from '../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../test/support/stall-proof-clock.ts';
import { MokvError } from '../shared/errors.ts';
import { parseEndpoint } from '../shared/net/host-port.ts';
import { type Credentials, readCredentials } from './connection/credentials.ts';
import { KvClient } from './kv-client.ts';

stallProofClockForFile();

let home: string;
let otherHome: string;
let a: FakeServer;
let b: FakeServer;
const clients: KvClient[] = [];

beforeAll(async () => {
  [home, otherHome] = await Promise.all([createIdentities(), createIdentities()]);
});

beforeEach(async () => {
  [a, b] = await Promise.all([new FakeServer({ home }).start(), new FakeServer({ home }).start()]);
  a.isMoekv = true;
  b.isMoekv = true;
});

afterEach(() => {
  for (const client of clients.splice(0)) void client.close();
  a.stop();
  b.stop();
});

afterAll(() => Promise.all([home, otherHome].map((path) => rm(path, { recursive: true }))));

describe('KvClient', () => {
  it('sets, gets, lists and deletes', async () => {
    const client = await clientOf([a.endpoint]);
    await client.set('k', Buffer.from([0, 255]), within(5000));
    await client.set('empty', Buffer.alloc(0), within(5000));
    expect([...(await client.get('k', within(5000))).value]).toEqual([0, 255]);
    expect([...(await client.get('empty', within(5000))).value]).toEqual([]);
    await client.delete('k', within(5000));
    expect(await keysOf(client)).toEqual(['empty']);
    await expect(client.get('k', within(5000))).rejects.toMatchObject({ code: 'NOT_FOUND' });
  });

  it('returns the servers and the status', async () => {
    a.servers = [
      { id: 'n1', rpcAddr: 'h:1', isLeader: true },
      { id: 'n2', rpcAddr: 'h:2' },
    ];
    a.status = { nodeId: 'n1', term: 7 };
    const client = await clientOf([a.endpoint]);
    expect(await client.getServers(within(5000))).toEqual([
      { id: 'n1', address: 'h:1', isLeader: true },
      { id: 'n2', address: 'h:2', isLeader: false },
    ]);
    expect(await client.cluster.status(within(5000))).toMatchObject({ nodeId: 'n1', term: 7 });
  });

  it('follows NOT_LEADER to the leader, and starts there the next time', async () => {
    a.behavior = () => notLeader(b.endpoint);
    const client = await clientOf([a.endpoint]);
    await client.set('k', Buffer.from('1'), within(5000));
    await client.set('k', Buffer.from('2'), within(5000));
    expect(a.calls).toEqual(['set']);
    expect(b.calls).toEqual(['set', 'set']);
  });

  it('tries the next endpoint when a connection is refused', async () => {
    const [port] = await freePorts(1);
    const client = await clientOf([`127.0.0.1:${port}`, b.endpoint]);
    await client.set('k', Buffer.from('1'), within(5000));
    expect(b.calls).toEqual(['set']);
  });

  it('reads from another server when the connection is lost', async () => {
    a.behavior = () => 'hang';
    b.store.put('k', 'v');
    const client = await clientOf([a.endpoint, b.endpoint]);
    const answer = client.get('k', within(5000));
    await expect.poll(() => a.calls).toEqual(['get']);
    a.stop();
    expect(Buffer.from((await answer).value).toString()).toBe('v');
  });

  it('lists from another server when the first one fails before the first item', async () => {
    a.behavior = () => new MokvError('NO_LEADER', 'no leader');
    b.store.put('k', 'v');
    expect(await keysOf(await clientOf([a.endpoint, b.endpoint]))).toEqual(['k']);
  });

  it('does not send a write again when its connection was lost', async () => {
    a.behavior = () => 'hang';
    const client = await clientOf([a.endpoint, b.endpoint]);
    const written = client.set('k', Buffer.from('1'), within(5000));
    const outcome = expect(written).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      message: 'the connection was lost; the write may have been applied',
    });
    await expect.poll(() => a.calls).toEqual(['set']);
    a.stop();
    await outcome;
    expect(b.calls).toEqual([]);
  });

  it('fails a write with OUTCOME_UNKNOWN when its deadline passes', async () => {
    a.behavior = () => 'hang';
    const client = await clientOf([a.endpoint]);
    await expect(client.delete('k', within(300))).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      message: 'no response before the deadline; the write may have been applied',
    });
    await expect(client.get('k', within(300))).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  it.each(['NO_LEADER', 'UNAVAILABLE', 'RESOURCE_EXHAUSTED', 'PERMISSION_DENIED'] as const)(
    'passes through %s from a server for a write',
    async (code) => {
      a.behavior = () => new MokvError(code, 'as it is', { hint: 'wait' });
      const client = await clientOf([a.endpoint]);
      await expect(client.set('k', Buffer.from('1'), within(300))).rejects.toMatchObject({
        code,
        message: 'as it is',
        hint: 'wait',
      });
    },
  );

  it('fails a write with OUTCOME_UNKNOWN on an internal server error', async () => {
    a.behavior = () => new MokvError('INTERNAL', 'internal error, see the log');
    const client = await clientOf([a.endpoint]);
    await expect(client.set('k', Buffer.from('1'), within(300))).rejects.toMatchObject({
      code: 'OUTCOME_UNKNOWN',
      message: 'internal error, see the log; the write may have been applied',
    });
  });

  it("cancels the call when a list's reader stops", async () => {
    a.store.putAll(Array.from({ length: 2000 }, (_, index) => [`k${index}`, Buffer.alloc(1000)]));
    a.behavior = () => 'stayOpen';
    const client = await clientOf([a.endpoint]);
    for await (const { key } of client.list(within(5000))) {
      expect(key).toBe('k0');
      break;
    }
    await expect.poll(() => a.calls).toEqual(['list', 'list cancelled']);
  });

  it('can be aborted while connecting and while waiting', async () => {
    a.behavior = () => 'hang';
    const interruption = new AbortController();
    const call = { deadline: Date.now() + 5000, signal: interruption.signal };
    const client = await clientOf([a.endpoint]);
    const waiting = client.get('k', call);
    await expect.poll(() => a.calls).toEqual(['get']);
    interruption.abort();
    await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
    await expect(client.get('k', call)).rejects.toMatchObject({ code: 'CANCELLED' });
  });
});

describe('a connection that fails', () => {
  it('reports the endpoint that refused it', async () => {
    const [port] = await freePorts(1);
    // Use failFast, because on a busy machine the deadline could otherwise cut off the last retry.
    await using client = new KvClient(
      [parseEndpoint(`127.0.0.1:${port}`)],
      await readCredentials(filesOf(home)),
      { failFast: true },
    );
    await expect(client.get('k')).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: `cannot connect to 127.0.0.1:${port}: connection refused`,
    });
  });

  it('reports an unknown host', async () => {
    await using client = new KvClient(
      [parseEndpoint('no-such-host.invalid:1')],
      await readCredentials(filesOf(home)),
      { failFast: true },
    );
    await expect(client.get('k', within(5000))).rejects.toMatchObject({
      code: 'UNAVAILABLE',
      message: 'cannot connect to no-such-host.invalid:1: cannot resolve the host name',
    });
  });

  it('reports an untrusted server', async () => {
    const files = filesOf(home);
    const credentials = await readCredentials({ ...files, cacert: filesOf(otherHome).cacert });
    const failure = await failureOf([a.endpoint], credentials);
    expect(failure).toMatchObject({ code: 'UNAVAILABLE' });
    expect(failure.message).toMatch(
      /: the certificate for ".*" was issued by a CA named ".*" that is not trusted$/,
    );
  });

  it('lists the names in the server certificate', async () => {
    const credentials = await readCredentials(filesOf(home), 'kv.example.com');
    const failure = await failureOf([a.endpoint], credentials);
    expect(failure).toMatchObject({ code: 'UNAVAILABLE' });
    expect(failure.message).toContain('the server certificate does not match the host name');
    expect(failure.message).toContain('DNS:localhost');
  });

  it('reports a rejected client certificate', async () => {
    const strict = await new FakeServer({ home, clientHome: otherHome }).start();
    try {
      const failure = await failureOf([strict.endpoint], await readCredentials(filesOf(home)));
      expect(failure).toMatchObject({ code: 'UNAUTHENTICATED' });
      expect(failure.message).toContain(`${strict.endpoint} rejected ${filesOf(home).cert}`);
    } finally {
      strict.stop();
    }
  });

  it('reports a peer that does not speak TLS', async () => {
    const { server, endpoint } = await plainServer();
    try {
      const failure = await failureOf([endpoint], await readCredentials(filesOf(home)));
      expect(failure).toMatchObject({ code: 'UNAVAILABLE' });
      expect(failure.message).toContain('the server does not speak TLS');
    } finally {
      server.close();
    }
  });

  it('verifies --server-name instead of the host', async () => {
    const client = await clientOf([a.endpoint], await readCredentials(filesOf(home), 'localhost'));
    await client.set('k', Buffer.from('1'), within(5000));
    expect(a.calls).toEqual(['set']);
  });
});

async function clientOf(endpoints: string[], credentials?: Credentials): Promise<KvClient> {
  const own = credentials ?? (await readCredentials(filesOf(home)));
  const client = new KvClient(endpoints.map(parseEndpoint), own);
  clients.push(client);
  return client;
}

function filesOf(of: string): { cacert: string; cert: string; key: string } {
  const file = (name: string): string => join(of, '.mokv', name);
  return {
    cacert: file('ca.pem'),
    cert: file('root-client.pem'),
    key: file('root-client-key.pem'),
  };
}

function within(ms: number): { deadline: number } {
  return { deadline: Date.now() + ms };
}

async function keysOf(client: KvClient): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of client.list(within(5000))) keys.push(key);
  return keys;
}

async function failureOf(endpoints: string[], credentials: Credentials): Promise<MokvError> {
  const client = await clientOf(endpoints, credentials);
  const failure: unknown = await client.get('k', within(5000)).catch((error: unknown) => error);
  if (failure instanceof MokvError) return failure;
  throw new Error('there was no failure', { cause: failure });
}

function notLeader(address: string): MokvError {
  return new MokvError('NOT_LEADER', 'another server leads', {
    metadata: { leader_addr: address },
  });
}

async function plainServer(): Promise<{ server: Server; endpoint: string }> {
  const server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
  });
  const port = await new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => {
      const address = server.address();
      resolve(typeof address === 'object' && address !== null ? address.port : 0);
    });
  });
  return { server, endpoint: `127.0.0.1:${port}` };
}
