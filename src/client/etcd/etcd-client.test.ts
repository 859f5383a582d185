import dns from 'node:dns';
import { once } from 'node:events';
import { createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../test/support/free-port.ts';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { etcdserverpb as pb } from '../../api/gen/etcd.js';
import { encodeMessageFrame } from '../../api/message-frame.ts';
import { method } from '../../api/services.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { EtcdClient } from './etcd-client.ts';
import type { EtcdAccess } from './etcd-member.ts';

stallProofClockForFile();

const range = method('/etcdserverpb.KV/Range', pb.RangeRequest, pb.RangeResponse);

/** Starts a server that sends the response headers and then calls `answer`. Returns its endpoint. */
async function serve(
  answer: (stream: ServerHttp2Stream) => void,
  trailers = (): Record<string, string> => ({ 'grpc-status': '0' }),
): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.on('error', () => undefined).resume();
    stream.on('wantTrailers', () => stream.sendTrailers(trailers()));
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    answer(stream);
  });
  await once(server, 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function open(endpoints: string[], access: Partial<EtcdAccess> = {}): Promise<EtcdClient> {
  const { signal } = new AbortController();
  const anonymous = { cacert: undefined, identity: undefined, user: undefined };
  return EtcdClient.open({ ...anonymous, endpoints, idleTimeoutMs: 20_000, signal, ...access });
}

async function read(
  endpoints: string[],
  access: Partial<EtcdAccess> = {},
): Promise<pb.RangeResponse> {
  using client = await open(endpoints, access);
  return await client.unary(range, {});
}

/** Starts a server that gives these answers in turn: a cluster ID, or a gRPC status and message. */
function serveInTurn(...answers: (bigint | readonly [number, string])[]): Promise<string> {
  let answer = answers[0];
  return serve(
    (stream) => {
      answer = answers.shift() ?? [13, 'one call too many'];
      if (typeof answer !== 'bigint') stream.end();
      else
        stream.end(encodeMessageFrame(range.responseSerialize({ header: { clusterId: answer } })));
    },
    () => {
      const [status, message] = typeof answer === 'object' ? answer : [0, ''];
      return { 'grpc-status': `${status}`, 'grpc-message': message };
    },
  );
}

function responseOf(valueBytes: number): Buffer {
  return encodeMessageFrame(
    range.responseSerialize({ kvs: [{ value: Buffer.alloc(valueBytes) }] }),
  );
}

it('skips a dead endpoint, ignores proxy variables, and accepts more than 4 MiB', async () => {
  const [dead] = await freePorts(1);
  vi.stubEnv('grpc_proxy', `http://127.0.0.1:${dead}`);
  vi.stubEnv('no_grpc_proxy', 'none.invalid');
  onTestFinished(() => void vi.unstubAllEnvs());
  const endpoint = await serve((stream) => stream.end(responseOf(5_000_000)));
  const { kvs } = await read([`127.0.0.1:${dead}`, endpoint]);
  expect(kvs[0]?.value).toHaveLength(5_000_000);
});

it('does not time out while a response keeps arriving', async () => {
  const endpoint = await serve((stream) => {
    const bytes = [...responseOf(60)];
    const timer = setInterval(() => {
      stream.write(Buffer.from(bytes.splice(0, 1)));
      if (bytes.length === 0) stream.end();
    }, 20);
    stream.on('finish', () => clearInterval(timer)).on('close', () => clearInterval(timer));
  });
  expect((await read([endpoint], { idleTimeoutMs: 1000 })).kvs).toHaveLength(1);
});

it('times out when etcd is silent', async () => {
  await expect(read([await serve(() => undefined)], { idleTimeoutMs: 1000 })).rejects.toMatchObject(
    {
      code: 'DEADLINE_EXCEEDED',
      message: expect.stringContaining('no response for 1 s'),
    },
  );
});

it('reports a lost connection as UNAVAILABLE', async () => {
  await expect(read([await serve((stream) => stream.session?.destroy())])).rejects.toMatchObject({
    code: 'UNAVAILABLE',
    message: expect.stringContaining('the connection was lost'),
  });
});

it('cancels a call when it is interrupted', async () => {
  const interruption = new AbortController();
  const endpoint = await serve(() => interruption.abort());
  await expect(read([endpoint], { signal: interruption.signal })).rejects.toMatchObject({
    code: 'CANCELLED',
  });
});

it("uses a name's second address if the first one hangs", async () => {
  const { port } = parseEndpoint(await serve((stream) => stream.end(responseOf(1))));
  const first = await PortForward.to({ host: '127.0.0.1', port }, '127.0.0.2', port);
  first.isHung = true;
  onTestFinished(() => first.close());
  // grpc-js has its own resolver.
  const found = ['127.0.0.2', '127.0.0.1'].map((address) => ({ address, family: 4 }));
  const lookup = vi.spyOn(dns.promises, 'lookup').mockResolvedValue(found as never);
  onTestFinished(() => lookup.mockRestore());
  expect((await read([`etcd.test:${port}`])).kvs).toHaveLength(1);
});

const learner = [9, 'etcdserver: rpc not supported for learner'] as const;
const noLeader = [14, 'etcdserver: no leader'] as const;

it.each([learner, noLeader, [14, 'etcdserver: server stopped'], [1, 'context canceled']] as const)(
  'fails over in the middle of a copy on status %d, %s',
  async (status, message) => {
    using client = await open([
      await serveInTurn(1n, [status, message], 2n),
      await serveInTurn(1n, 1n),
    ]);
    await client.unary(range, {});
    expect(await Array.fromAsync(client.stream(range, {}))).toHaveLength(1);
    expect((await client.unary(range, {})).header?.clusterId).toBe(1n);
  },
);

it('waits for an election, but not forever', async () => {
  await read([await serveInTurn(noLeader, noLeader, 1n)]);
  const leaderless = await serveInTurn(...Array.from({ length: 100 }, () => noLeader));
  await expect(read([leaderless], { idleTimeoutMs: 1000 })).rejects.toThrow('no leader');
});

it('never continues on another cluster, and names each failure', async () => {
  using client = await open([await serveInTurn(1n, learner), await serveInTurn(2n)]);
  await client.unary(range, {});
  await expect(client.unary(range, {})).rejects.toThrow(/is a learner.*; .*another cluster/);
});

it('tries no other endpoint if permission is denied', async () => {
  const endpoints = [await serveInTurn([7, 'permission denied']), await serveInTurn(1n)];
  await expect(read(endpoints)).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
});
