import { once } from 'node:events';
import { finished } from 'node:stream/promises';
import { etcdserverpb as pb } from '../../../src/api/gen/etcd.js';
import type { KeySet } from './filled-store.ts';
import { LightClient, tlsOf } from './light-client.ts';
import { type Bench, findRoles, mebibyte } from './traffic.ts';

const steps = 16;

/** Reads increasingly large ranges in a single response. The leader may reject one as too large, but must not crash. */
export async function readGrowingRanges(bench: Bench, keys: KeySet): Promise<string> {
  const { endpoint } = (await findRoles(bench)).leader;
  const client = await new LightClient(endpoint, tlsOf(bench.cluster.home, 'root')).connected();
  using _ = { [Symbol.dispose]: () => client.close() };
  const largest = { grpc: 0, json: 0 };
  for (let step = 1; step <= steps; step += 1) {
    const limit = Math.ceil((keys.count * step) / steps);
    const size = Math.round((limit * keys.value.length) / mebibyte);
    if (await readInGrpc(client, keys.prefix, limit)) largest.grpc = size;
    if (await readInJson(client, keys.prefix, limit)) largest.json = size;
  }
  return `up to ${largest.grpc} MiB, in JSON ${largest.json} MiB`;
}

async function readInGrpc(client: LightClient, from: string, limit: number): Promise<boolean> {
  const request = pb.RangeRequest.encode({ key: Buffer.from(from), rangeEnd: Buffer.of(0), limit });
  const failure = await client.unary('/etcdserverpb.KV/Range', request.finish());
  if (failure && !failure.startsWith('status 8,')) throw new Error(failure);
  return failure === undefined;
}

async function readInJson(client: LightClient, from: string, limit: number): Promise<boolean> {
  const stream = client.session.request({ ':method': 'POST', ':path': '/v3/kv/range' });
  stream.end(JSON.stringify({ key: btoa(from), range_end: 'AA==', limit }));
  const [{ ':status': status }] = await once(stream, 'response');
  await finished(stream.resume());
  if (status !== 200 && status !== 429) throw new Error(`HTTP status ${status}`);
  return status === 200;
}
