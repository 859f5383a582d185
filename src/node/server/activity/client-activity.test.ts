import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { FakeNode } from '../../../../test/support/server/fake-node.ts';
import { mokv } from '../../../api/gen/messages.js';
import { clientReportMs } from '../../../shared/cluster/client-load.ts';
import type { ByteString } from '../../../shared/keys/byte-string.ts';
import { rangeOfPrefix } from '../../kv/key-range.ts';
import { allowAll } from '../access/insecure-access.ts';
import { buildReport } from '../administration/client-report.ts';
import { ClientActivity } from './client-activity.ts';
import { targetOf } from './key-target.ts';
import { LeaseHolders } from './lease-holders.ts';
import { ClientConnection, Origin } from './origin.ts';

let node: FakeNode;
let activity: ClientActivity;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  node = new FakeNode();
  activity = new ClientActivity(node);
});

afterEach(() => void vi.useRealTimers());

const bytes = (text: string) => text as ByteString;
const callOf = (host: string, port = 1) => ({
  origin: new Origin('app', `${host}:${port}`, 'curl'),
  method: '/api.KV/Get',
});

function get(call: ReturnType<typeof callOf>, key: string, cost = {}): void {
  const accesses = [{ operation: 'get', keys: bytes(key) }];
  activity.keysUsed(call, accesses);
  const request = { durationMs: 1, bytes: 10, failure: undefined, accessesOf: () => accesses };
  activity.requestEnded(call, { ...request, ...cost });
}

/** Returns the report of an interval in which `act` runs. */
async function measure(act: () => void = () => {}): Promise<mokv.v1.IClientsReport> {
  using observation = activity.observe();
  act();
  const next = observation.next();
  vi.advanceTimersByTime(clientReportMs);
  const viewer = { user: 'anonymous', policy: allowAll().policy };
  return await node.pacer.run(buildReport(await next, activity.costly.entries, viewer));
}

function connect(user: string, port: number) {
  const socket = { bytesRead: 0, bytesWritten: 0 };
  const connection = new ClientConnection(socket, user, `::ffff:10.0.0.1:${port}`);
  connection.noteCall('curl', '/etcdserverpb.KV/Range', false);
  activity.connected(connection);
  return { socket, connection };
}

describe('clients', () => {
  it('are measured only while someone observes them', async () => {
    const { socket } = connect('app', 1);
    socket.bytesRead = 500;
    get(callOf('10.0.0.1'), 'early');
    expect(activity.wants(1, 10)).toBe(false);
    const { clients } = await measure(() => expect(activity.wants(1, 10)).toBe(true));
    expect(clients).toMatchObject([{ connections: 1, requests: 0, receivedBytes: 0, used: [] }]);
    expect([activity.wants(1, 10), vi.getTimerCount()]).toEqual([false, 0]);
  });

  it('add up their closed connections, and name the busiest open one', async () => {
    const { clients } = await measure(() => {
      for (const [port, read] of [10, 3000, 20, 400].entries()) {
        const { socket, connection } = connect('app', port);
        socket.bytesRead = read;
        if (port === 1) activity.disconnected(connection);
      }
    });
    expect(clients).toMatchObject([
      {
        client: { user: 'app', host: '10.0.0.1', program: 'curl' },
        ...{ apis: ['etcd'], connections: 3, receivedBytes: 3430, busiestAddress: '10.0.0.1:3' },
      },
    ]);
  });

  it('keep their own traffic when they share a connection', async () => {
    const { clients } = await measure(() => {
      const { socket, connection } = connect('', 1);
      for (const user of ['ann', 'bob']) {
        activity.originOf(connection, user);
        socket.bytesWritten += 100;
      }
    });
    const sent = clients?.map(({ client, sentBytes }) => [client?.user, sentBytes]);
    expect(sent).toEqual([
      ['ann', 100],
      ['bob', 100],
    ]);
  });

  it('are limited in number, without losing requests or the busiest', async () => {
    const report = await measure(() => {
      for (let at = 0; at < 30_000; at += 1) {
        get(callOf(`10.1.${at >> 8}.${at & 255}`), `${'long'.repeat(500)}${at}`);
        if (at >= 1000 && at % 100 === 0) get(callOf('10.9.9.9', at), 'hot');
      }
    });
    const clients = report.clients ?? [];
    expect(clients).toHaveLength(501);
    expect(clients[0]).toMatchObject({ client: { host: '10.9.9.9' }, requests: 290 });
    expect(clients.reduce((sum, { requests }) => sum + (requests ?? 0), 0)).toBe(30_290);
    expect(mokv.v1.ClientsReport.encode(report).len).toBeLessThan(300_000);
  });

  it('count errors, but not missing keys or redirects', async () => {
    const { clients } = await measure(() => {
      for (const code of ['NOT_FOUND', 'NOT_LEADER', 'PERMISSION_DENIED', 'UNAVAILABLE'])
        get(callOf('10.0.0.1'), 'a', { failure: { code } });
    });
    expect(clients).toMatchObject([{ requests: 3, errors: 2 }]);
  });

  it('show the watches that they opened before anyone looked, until those close', async () => {
    const watch = activity.watchOpened(callOf('10.0.0.1'), rangeOfPrefix(bytes('jobs/')));
    const target = { operation: 'watch', kind: 'prefix', start: 'jobs/' };
    expect((await measure()).clients).toMatchObject([{ watches: 1, watched: [{ target }] }]);
    watch[Symbol.dispose]();
    expect((await measure()).clients).toEqual([]);
  });

  it.each([
    ['::1:80', '::1', '[::1]:80'],
    ['::ffff:10.0.0.1:80', '10.0.0.1', '10.0.0.1:80'],
  ])('at %s have the host %s', (peer, host, address) => {
    expect(new Origin('', peer, '')).toMatchObject({ host, address });
  });
});

describe('keys', () => {
  it('are sampled from the whole interval, and scaled to the total', async () => {
    const { clients } = await measure(() => {
      for (let at = 0; at < 10_000; at += 1)
        get(callOf('10.0.0.1'), at < 5000 ? 'first' : 'second');
    });
    const used = clients?.[0]?.used ?? [];
    expect(used.map(({ target }) => target?.start).sort()).toEqual(['first', 'second']);
    expect(used.reduce((sum, { count }) => sum + (count ?? 0), 0)).toBeCloseTo(10_000);
    expect(used.reduce((sum, { samples }) => sum + (samples ?? 0), 0)).toBe(64);
  });

  const long = 'x'.repeat(300);
  it.each([
    ['a', 'a\0', 'key', 'a'],
    ['a/', 'a0', 'prefix', 'a/'],
    ['\0', undefined, 'prefix', ''],
    ['a', 'c', 'range', 'a'],
    [long, `${long}\0`, 'prefix', long.slice(0, 200)],
    [`a/1${long}`, 'a/9', 'prefix', 'a/'],
  ])('of range %# are named by their kind', (from, to, kind, start) => {
    const keys = { start: bytes(from), end: to === undefined ? to : bytes(to) };
    expect(targetOf({ operation: 'list', keys })).toMatchObject({ kind, start });
  });
});

it('keeps slow and large requests from before anyone looked, and slow ones do not evict large ones', async () => {
  for (const size of [200_000, 900_000, 300_000])
    get(callOf('10.0.0.1', size), 'big', { bytes: size });
  get(callOf('10.0.0.1'), 'quick');
  for (let at = 0; at < 1000; at += 1) get(callOf('10.0.0.2'), `slow/${at}`, { durationMs: 100 });
  const costly = (await measure()).costly ?? [];
  expect(costly[0]).toMatchObject({ target: { start: 'big' }, count: 3, bytes: 900_000 });
  expect(costly.slice(1).every(({ target }) => target?.start?.startsWith('slow/'))).toBe(true);
  expect(costly).toHaveLength(51);
});

describe('lease holders', () => {
  const { origin } = callOf('10.0.0.1');

  function leases() {
    const expiries = new Map<number, number>();
    const lease = (id: number | string) =>
      expiries.has(Number(id)) ? ({ expiresAtMs: expiries.get(Number(id)) } as never) : undefined;
    return { expiries, holders: new LeaseHolders({ read: () => ({ lease }) as never }) };
  }

  it('are unknown once another leader has renewed the lease', () => {
    const { expiries, holders } = leases();
    expiries.set(1, 1000);
    holders.note(1, origin);
    expect(holders.of(1)).toBe(origin);
    expiries.set(1, 2000);
    expect(holders.of(1)).toBeUndefined();
  });

  it.each([
    ['are forgotten when their leases end', 10, 100],
    ['are limited in number', 50_000, 20_000],
  ])('%s', (_, live, sizeMax) => {
    const { expiries, holders } = leases();
    for (let id = 1; id <= 50_000; id += 1) {
      expiries.set(id, 1000).delete(id - live);
      holders.note(id, origin);
    }
    expect([...holders.leaseIds].length).toBeLessThanOrEqual(sizeMax);
  });
});
