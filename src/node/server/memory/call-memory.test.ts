import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import { gzipSync } from 'node:zlib';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { poolWithLimits } from '../../../../test/support/server/memory-pool.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { stallProofClockForFile } from '../../../../test/support/stall-proof-clock.ts';
import { clusterHeader } from '../../../api/cluster-header.ts';
import { etcdserverpb as pb } from '../../../api/gen/etcd.js';
import { encodeMessageFrame } from '../../../api/message-frame.ts';
import { clusterService, keysService, kvService } from '../../../api/services.ts';
import { Slices } from '../../runtime/pacer/pacer.ts';
import { kvMethods } from '../etcd/kv-service.ts';

stallProofClockForFile();

interface Request {
  readonly path: string;
  readonly body: Buffer;
  readonly headers?: Record<string, string>;
}

function grpc<Shape>(
  method: { path: string; requestSerialize(shape: Shape): Buffer },
  ...messages: Shape[]
): Request {
  const body = Buffer.concat(
    messages.map((message) => encodeMessageFrame(method.requestSerialize(message))),
  );
  return { path: method.path, body };
}

function json(name: string, message: object): Request {
  const headers = { 'content-type': 'application/json' };
  return { path: `/v3/kv/${name}`, body: Buffer.from(JSON.stringify(message)), headers };
}

const value = Buffer.alloc(300_000, 'v');
const item = { key: 'k', value };
const set = grpc(kvService.set, item);
const get = grpc(kvService.get, { key: 'k' });
const allKeys = { key: Buffer.of(0), rangeEnd: Buffer.of(0) };
const allKeysInJson = json('range', { key: 'AA==', range_end: 'AA==' });
const pipelinedSet = { operations: [{ operation: { set: item } }] };
const compressed = encodeMessageFrame(gzipSync(kvService.set.requestSerialize(item))).fill(1, 0, 1);

let server: TestServer;

beforeEach(async () => {
  const policy =
    'p, app, *, consume\np, app, *, produce\np, app, cluster, admin\np, other, *, consume\n';
  server = await TestServer.start({
    policy,
    pool: poolWithLimits({ calls: 0 }, { calls: 12_000_000 }),
    limits: { listsPerUserMax: 100 },
  });
  onTestFinished(() => server.stop());
  server.node.put('k', value);
});

it.each([
  ['sets', 'requests', set],
  [
    'compressed sets',
    'requests',
    { ...set, body: compressed, headers: { 'grpc-encoding': 'gzip' } },
  ],
  ['pipelined sets', 'requests', grpc(keysService.pipeline, pipelinedSet, pipelinedSet)],
  ['imports', 'requests', grpc(keysService.import, { items: [item] }, { items: [item] })],
  ['puts in JSON', 'requests', json('put', { key: 'aw==', value: value.toString('base64') })],
  ['gets', 'responses', get],
  ['sets that return a value', 'responses', grpc(kvService.set, { ...item, returnPrevious: true })],
  ['batches', 'responses', grpc(keysService.batch, { operations: [{ get: { key: 'k' } }] })],
  ['lists', 'responses', grpc(keysService.range, {})],
  ['etcd range requests', 'responses', grpc(kvMethods.range, allKeys)],
  ['gets in JSON', 'responses', json('range', { key: 'aw==' })],
] as const)('%s wait for memory, while small calls pass', async (_, queue, request) => {
  const session = await connected();
  const others = fill(queue);
  let ended = 0;
  const burst = Array.from({ length: 12 }, () =>
    call(session, request).finally(() => (ended += 1)),
  );
  const small = grpc(kvService.set, { key: 'small', value: value.subarray(0, 500) });
  // Allow enough round trips for the burst to finish if it were not blocked.
  for (let trips = 0; trips < 20; trips += 1) expect(await call(session, small)).toBe('OK');
  expect(ended).toBe(0);
  expect(server.memory.queues.backlog.heldBytes).toBeLessThan(1_000_000);
  others[Symbol.dispose]();
  expect(new Set(await Promise.all(burst))).toEqual(new Set(['OK']));
  await untilAllFree();
});

it('sends liveness signals to a waiting pipeline', async () => {
  fill('requests');
  const headers = { [clusterHeader.name]: clusterHeader.unknown };
  const request = { ...grpc(keysService.pipeline, pipelinedSet), headers };
  const stream = open(await connected(), request).end(request.body);
  expect(await once(stream, 'data')).toEqual([encodeMessageFrame(Buffer.alloc(0))]);
});

it('frees the memory of abandoned calls, whether or not they are waiting', async () => {
  const session = await connected();
  const watch = grpc(keysService.watch, { fromRevision: 1 });
  for (let count = 0; count < 10; count += 1) {
    open(session, set).write(set.body.subarray(0, -1));
    for (const read of [get, watch, grpc(kvMethods.range, allKeys)])
      open(session, read).end(read.body);
  }
  await untilHeld('requests', 'responses');
  session.destroy();
  await untilAllFree();
});

it('cancels stalled calls when others need their memory', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldAdvanceTime: true });
  onTestFinished(() => void vi.useRealTimers());
  const session = await connected();
  const [writer, reader] = [open(session, set), open(session, get).end(get.body)];
  writer.write(set.body.subarray(0, -1));
  await untilHeld('requests', 'responses');
  for (const queue of ['requests', 'responses'] as const) fill(queue).share.reserve(1);
  const status = statusOf(writer);
  await until('their ends', () => {
    vi.advanceTimersByTime(1000);
    return (writer.closed && reader.closed) || undefined;
  });
  expect(await status).toMatch(/the request stalled/);
  expect(reader.rstCode).toBe(constants.NGHTTP2_ENHANCE_YOUR_CALM);
});

it('rejects a request when the backlog is full', async () => {
  for (const queue of ['requests', 'backlog'] as const) fill(queue);
  const put = grpc(kvMethods.put, { key: Buffer.from('k'), value });
  expect(await call(await connected(), put)).toMatch(/the request was not executed.* memory-max/);
  expect(server.node.revision).toBe(1);
});

it.each([
  ['idle pipelines', grpc(keysService.pipeline)],
  ['calls whose request never comes', get],
])('rejects a user with too many %s, and serves other users', async (_, request) => {
  const sessions = await Promise.all(Array.from({ length: 5 }, () => connected()));
  const ends = sessions.flatMap((session) =>
    Array.from({ length: 250 }, () => statusOf(open(session, request))),
  );
  expect(await Promise.race(ends)).toMatch(/in-flight calls have reached this node's memory limit/);
  const other = await connected('other');
  expect(await Promise.all([call(other, get), call(other, get)])).toEqual(['OK', 'OK']);
  for (const session of sessions) session.destroy();
  await untilAllFree();
});

it('counts a call for as long as it is served, although its deadline has passed', async () => {
  const others = fill('responses');
  const hasty = { ...get, headers: { 'grpc-timeout': '200m' } };
  expect(await call(await connected(), hasty)).toBe('Deadline exceeded');
  expect(server.memory.connect('app').user.calls.bytes).toBeGreaterThan(0);
  others[Symbol.dispose]();
  await untilAllFree();
});

it("does not retry a write when there is no memory for the leader's response", async () => {
  const execute = vi.fn(async () => ({ type: 'response', response: value }));
  Object.assign(server.gate, { leaderCalls: { execute } });
  Object.assign(server.node, { isTooSlowForReads: true, hasLeader: false });
  for (const queue of ['responses', 'backlog'] as const) fill(queue);
  const txn = grpc(kvMethods.txn, { success: [{ requestPut: { key: Buffer.from('k') } }] });
  expect(await call(await connected(), txn)).toMatch(/request timed out/);
  expect(execute).toHaveBeenCalledOnce();
  expect(server.node.revision).toBe(1);
});

it('reports a partial import when memory runs out midway', async () => {
  const request = grpc(keysService.import, { items: [item] });
  const stream = open(await connected(), request);
  stream.write(request.body);
  await until('the first key', () => server.node.revision === 2 || undefined);
  for (const queue of ['requests', 'backlog'] as const) fill(queue);
  expect(await statusOf(stream.end(request.body))).toMatch(/the import was interrupted/);
});

it('serves ranges larger than its queues if the pool has the memory', async () => {
  exhaustProcess();
  const session = await connected();
  const range = () => call(session, grpc(kvMethods.range, allKeys));
  overwrite(20);
  expect(await Promise.all([range(), range(), range()])).toEqual(['OK', 'OK', 'OK']);
  overwrite(40);
  expect(await range()).toMatch(/the response needs more than.* memory-max/);
  await untilAllFree();
});

it('counts the copies of a range in JSON', async () => {
  exhaustProcess();
  const session = await connected();
  overwrite(20);
  expect(await call(session, allKeysInJson)).toBe('429');
  await untilAllFree();
});

it('serves ranges beyond the pool limit if the process has the memory', async () => {
  const session = await connected();
  overwrite(40);
  expect(await call(session, grpc(kvMethods.range, allKeys))).toBe('OK');
  expect(await call(session, allKeysInJson)).toBe('OK');
  await untilAllFree();
});

it('keeps the floors of the pool free, unless the store exceeds its budget', async () => {
  const { pool } = server.memory;
  Object.assign(pool.floors, { log: pool.processBytes });
  const session = await connected();
  overwrite(40);
  expect(await call(session, allKeysInJson)).toBe('429');
  pool.used.store = pool.storeMax.bytes + 1;
  expect(await call(session, allKeysInJson)).toBe('OK');
});

it('counts the values that a sorted range copies, even if it returns only keys', async () => {
  exhaustProcess();
  // Memory is counted when a time slice ends, and a fast machine scans these keys in one.
  using _ = vi.spyOn(Slices.prototype, 'isOver').mockReturnValue(true);
  server.node.putAll(Array.from({ length: 8000 }, (_, key) => [`${key}`, value.subarray(0, 1900)]));
  const session = await connected();
  const sortedBy = (sortTarget: number) =>
    call(session, grpc(kvMethods.rangeStream, { ...allKeys, keysOnly: true, sortTarget }));
  expect(await sortedBy(pb.RangeRequest.SortTarget.MOD)).toBe('OK');
  expect(await sortedBy(pb.RangeRequest.SortTarget.VALUE)).toMatch(/the response needs more than/);
  await untilAllFree();
});

it.each([
  grpc(keysService.range, {}),
  grpc(kvMethods.rangeStream, allKeys),
  grpc(clusterService.saveSnapshot, {}),
])('lets one slow $path keep an old store alive, but not two', async (request) => {
  const session = await connected();
  const slowReader = async () => {
    const stream = open(session, request).end(request.body);
    await once(stream, 'response');
    overwrite(20);
    return stream;
  };
  overwrite(20);
  server.node.limitPinned(23 * value.length);
  const readers = [await slowReader(), await slowReader()];
  expect(await Promise.all(readers.map(statusOf))).toEqual([
    expect.stringMatching(/was overwritten/),
    'OK',
  ]);
});

type QueueName = keyof typeof server.memory.queues;

function fill(name: QueueName) {
  const queue = server.memory.queues[name];
  return queue.share({}).take(Math.ceil(queue.capacity));
}

/** Sets a memory limit that this process already exceeds. */
function exhaustProcess(): void {
  const { pool } = server.memory;
  Object.assign(pool, { processBytes: 64 * 1024 * 1024 });
  Object.assign(pool.floors, { log: 0, pinned: 0 });
}

function overwrite(keys: number): void {
  for (let key = 0; key < keys; key += 1) server.node.put(`${key}`, value);
}

async function untilHeld(...names: QueueName[]): Promise<void> {
  const { queues } = server.memory;
  await until('held memory', () => names.every((name) => queues[name].heldBytes > 0) || undefined);
}

async function untilAllFree(): Promise<void> {
  await expect.poll(() => server.memory.pool.used.calls).toBe(0);
}

async function connected(user = 'app'): Promise<ClientHttp2Session> {
  const options = { ...(await server.authority.client(user)), maxSessionMemory: 100 };
  const session = connect(`https://127.0.0.1:${server.port}`, options).on('error', () => {});
  onTestFinished(() => session.destroy());
  return session;
}

function open(session: ClientHttp2Session, { path, headers }: Request): ClientHttp2Stream {
  const head = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers };
  return session.request(head).on('error', () => {});
}

function call(session: ClientHttp2Session, request: Request): Promise<string> {
  return statusOf(open(session, request).end(request.body));
}

/** Reads the response. Resolves with OK, or with the message of its error. */
async function statusOf(stream: ClientHttp2Stream): Promise<string> {
  const fields = { ':status': 200, 'grpc-message': 'OK' };
  for (const event of ['response', 'trailers'])
    stream.on(event, (more) => Object.assign(fields, more));
  await once(stream.resume(), 'close');
  return fields[':status'] === 200 ? decodeURI(fields['grpc-message']) : `${fields[':status']}`;
}
