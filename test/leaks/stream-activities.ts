import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import type { ClientDuplexStream } from '@grpc/grpc-js';
import { etcdserverpb as pb } from '../../src/api/gen/etcd.js';
import { type Method, method } from '../../src/api/services.ts';
import { lock } from '../../src/client/index.ts';
import { until } from '../support/poll.ts';
import { RawClient } from '../support/raw-client.ts';
import { type Activity, perYear, times } from './activity.ts';
import { asRoot } from './connection-activities.ts';
import { call, type Lab } from './lab.ts';

const etcd = {
  put: method('/etcdserverpb.KV/Put', pb.PutRequest, pb.PutResponse),
  watch: method('/etcdserverpb.Watch/Watch', pb.WatchRequest, pb.WatchResponse),
  keepAlive: method(
    '/etcdserverpb.Lease/LeaseKeepAlive',
    pb.LeaseKeepAliveRequest,
    pb.LeaseKeepAliveResponse,
  ),
};

/** No lease expires because the machine is busy. */
const ttlMs = 86_400_000;
const feedCount = 100;

export const streamActivities: readonly Activity[] = [
  {
    name: 'items sent to open feeds',
    count: 1000,
    // One dashboard receives the statistics of each second.
    perYear: perYear.everySecond,
    start: async (lab, stack) => {
      const { cluster } = lab.kv;
      const { at } = lab.first;
      let received = 0;
      const onItem = (): void => {
        received += 1;
      };
      for (let left = feedCount; left > 0; left -= 1)
        follow(
          stack,
          (signal) => cluster.events({ last: 1, follow: true }, { at, signal }),
          onItem,
        );
      follow(stack, (signal) => cluster.stats({ seconds: 1, follow: true }, { at, signal }));
      await until('the feeds to open', () => received >= feedCount || undefined);
      const send = async (): Promise<void> => {
        const wanted = received + feedCount;
        await cluster.setLogLevel('info', { at });
        await until('an event on each feed', () => received >= wanted || undefined);
      };
      return { probes: [lab.first], repeat: (count) => times(count / feedCount, send, 1) };
    },
  },
  {
    name: 'feeds and watches opened and closed',
    count: 250,
    perYear: perYear.everyMinute,
    start: async (lab, stack) => {
      const { kv } = lab;
      const { at } = lab.first;
      const origin = `https://${lab.first.process.endpoint}`;
      const http = stack.adopt(connectHttp2(origin, asRoot(lab)), (one) => one.destroy());
      const kinds: readonly ((id: number) => Promise<unknown>)[] = [
        () => first(kv.cluster.stats({ seconds: 1, follow: true }, { at })),
        () => first(kv.cluster.events({ last: 1, follow: true }, { at })),
        (id) => first(kv.watch({ prefix: `tenant-${id}/` })),
        async (id) => {
          const watch = openDuplex(lab.raw, etcd.watch);
          watch.write({ createRequest: { key: Buffer.from(`tenant-${id}`) } });
          await once(watch, 'data');
          watch.cancel();
        },
        async (id) => {
          const stream = http.request({ ':path': `/v1/keys/tenant-${id}?watch` });
          const [headers] = await once(stream, 'response');
          assert.equal(headers[':status'], 200);
          stream.close(8);
        },
      ];
      return {
        probes: [lab.first],
        repeat: (count) => times(count, async (id) => kinds[id % kinds.length]?.(id)),
      };
    },
  },
  {
    name: 'watches added to and removed from one etcd stream',
    count: 150,
    perYear: perYear.everyMinute,
    start: async (lab, stack) => {
      const stream = stack.adopt(openDuplex(lab.raw, etcd.watch), (one) => one.cancel());
      const addAndRemove = async (id: number): Promise<void> => {
        stream.write({ createRequest: { key: Buffer.from(`tenant-${id}`) } });
        const [{ watchId }] = await once(stream, 'data');
        stream.write({ cancelRequest: { watchId } });
        assert.ok((await once(stream, 'data'))[0].canceled);
      };
      return { probes: [lab.first], repeat: (count) => times(count, addAndRemove, 1) };
    },
  },
  {
    name: 'writes and reads under open watches',
    count: 300,
    perYear: 10 * perYear.everySecond,
    writes: true,
    start: async (lab, stack) => {
      const { kv } = lab;
      // Unlike a plain watch, this survives if the history is compacted while its node lags.
      stack.use(await kv.text('jobs/').follow(call));
      const etcdWatch = stack.adopt(openDuplex(lab.raw, etcd.watch), (one) => one.cancel());
      const range = { key: Buffer.from('jobs/'), rangeEnd: Buffer.from('jobs0') };
      etcdWatch.resume().write({ createRequest: range });
      // At least one of these is a follower, which forwards the write.
      const direct = lab.nodes.map(({ process }) =>
        stack.adopt(new RawClient(process.endpoint, lab.home), (one) => one.close()),
      );
      const work = async (id: number): Promise<void> => {
        const key = `jobs/${id}`;
        const put = { key: Buffer.from(key), value: Buffer.from('queued') };
        const tryPut = () =>
          direct[id % direct.length]?.unary(etcd.put, put).catch(() => undefined);
        if (id % 4 === 0) await until('an etcd write', tryPut);
        else await kv.set(key, 'queued');
        await kv.get(key);
        await kv.delete(key);
      };
      return { repeat: (count) => times(count, work, 32) };
    },
  },
  {
    name: 'leases, locks and expiring keys',
    count: 150,
    perYear: perYear.everyMinute,
    writes: true,
    start: async ({ kv }) => {
      const work = async (id: number): Promise<void> => {
        if (id % 3 === 0) await (await lock(kv, `locks/${id}`, { ttlMs })).release();
        else if (id % 3 === 1) await kv.set(`locks/${id}`, 'soon gone', { ttlMs: 1 });
        else {
          const { id: leaseId } = await kv.grantLease(ttlMs);
          await kv.set(`locks/${id}`, 'up', { leaseId });
          await kv.revokeLease(leaseId);
        }
      };
      const isEmpty = async () => (await kv.count({ prefix: 'locks/' })).count === 0 || undefined;
      return { repeat: (count) => times(count, work, 32).then(() => until('expiry', isEmpty)) };
    },
  },
  {
    name: 'lease renewals',
    count: 400,
    perYear: 10 * perYear.everySecond,
    writes: true,
    start: async (lab, stack) => {
      const { id: leaseId } = await lab.kv.grantLease(ttlMs);
      stack.defer(async () => void (await lab.kv.revokeLease(leaseId)));
      const stream = stack.adopt(openDuplex(lab.raw, etcd.keepAlive), (one) => one.cancel());
      const renew = async (): Promise<void> => {
        stream.write({ ID: BigInt(leaseId) });
        assert.ok((await once(stream, 'data'))[0].TTL > 0);
      };
      return {
        repeat: (count) =>
          Promise.all([
            times(count / 10, renew, 1),
            times(count * 0.9, () => lab.kv.keepLease(leaseId), 32),
          ]),
      };
    },
  },
];

/** Reads a stream in the background until the activity ends. A failure is reported then. */
function follow(
  stack: AsyncDisposableStack,
  open: (signal: AbortSignal) => AsyncIterable<unknown>,
  onItem?: () => void,
): void {
  const end = new AbortController();
  const read = async (): Promise<void> => {
    for await (const _ of open(end.signal)) onItem?.();
  };
  const ended = read().catch((error: unknown) => error);
  stack.defer(async () => {
    end.abort();
    assert.match(`${await ended}`, /interrupted/);
  });
}

async function first(stream: AsyncGenerator<unknown, void, void>): Promise<void> {
  assert.equal((await stream.next()).done, false);
  await stream.return();
}

function openDuplex<Request, Response>(
  { channel }: Lab['raw'],
  { path, requestSerialize, responseDeserialize }: Method<Request, unknown, unknown, Response>,
): ClientDuplexStream<Request, Response> {
  const stream = channel.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
  // Cancelling a stream emits an error.
  return stream.on('error', () => undefined);
}
