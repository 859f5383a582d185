import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { etcdserverpb as pb } from '../../src/api/gen/etcd.js';
import { keysService } from '../../src/api/services.ts';
import { LightClient, messageHeader, tlsOf } from '../bench/memory/light-client.ts';
import { NodeProcess } from '../support/processes/mokv-process.ts';
import { times } from './activity.ts';
import { compileProbes } from './probes.ts';
import { canProbe } from './short-test.ts';

const { watch, pipeline } = keysService;
const streams = 1000;

/** Sends the first message of a stream, and waits for its response. */
const bidi = (path: string, message: Uint8Array) => (client: LightClient) => {
  const { stream } = client.open(path);
  stream.write(Buffer.concat([messageHeader(message.length), message]));
  return once(stream, 'data');
};

/** A node holds thousands of these and admits them by an estimate. Each limit is about 1 KiB above the actual size. */
const kinds = [
  {
    name: 'a watch',
    kibibytesMax: 9.5,
    open: (client: LightClient) =>
      once(
        client.send(watch.path, watch.requestSerialize({ range: { prefix: 'a/' } })).stream,
        'data',
      ),
  },
  {
    name: 'an HTTP watch',
    kibibytesMax: 13.5,
    open: ({ session }: LightClient) =>
      once(
        session.request({ ':path': '/v1/keys/a?watch' }).on('error', () => {}),
        'response',
      ),
  },
  {
    name: 'an etcd watch',
    kibibytesMax: 11.5,
    open: bidi(
      '/etcdserverpb.Watch/Watch',
      pb.WatchRequest.encode({ createRequest: { key: Buffer.from('a') } }).finish(),
    ),
  },
  {
    name: 'an etcd keep-alive stream',
    kibibytesMax: 7.5,
    open: bidi(
      '/etcdserverpb.Lease/LeaseKeepAlive',
      pb.LeaseKeepAliveRequest.encode({ ID: 5n }).finish(),
    ),
  },
  {
    name: 'a pipeline',
    kibibytesMax: 8.5,
    open: bidi(
      pipeline.path,
      pipeline.requestSerialize({ operations: [{ id: 1, operation: { get: { key: 'a' } } }] }),
    ),
  },
];

describe.runIf(canProbe)('idle streams', () => {
  it.each(kinds)('$name uses at most $kibibytesMax KiB of heap', async ({ open, kibibytesMax }) => {
    await using stack = new AsyncDisposableStack();
    const home = await mkdtemp(join(tmpdir(), 'mokv-idle-'));
    stack.defer(() => rm(home, { recursive: true, force: true }));
    const probe = compileProbes(home)();
    const node = await NodeProcess.create(home);
    node.prefix = probe.prefix;
    stack.defer(async () => void (await node.end('SIGKILL')));
    await node.start();
    const connect = () => new LightClient(node.endpoint, tlsOf(home, 'root')).connected();
    const clients = await Promise.all(Array.from({ length: 20 }, connect));
    for (const client of clients) stack.defer(() => client.close());
    const heapAfterBatch = async (): Promise<number> => {
      await times(streams, (id) => open(clients[id % clients.length] as LightClient));
      return (await probe.read()).heapBytes;
    };

    // The first batch also loads and compiles code.
    const before = await heapAfterBatch();
    const kibibytes = ((await heapAfterBatch()) - before) / streams / 1024;
    expect(kibibytes).toBeGreaterThan(1);
    expect(kibibytes).toBeLessThan(kibibytesMax);
  });
});
