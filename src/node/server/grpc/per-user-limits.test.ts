import { once } from 'node:events';
import { type ClientHttp2Stream, connect, constants } from 'node:http2';
import { expect, it, onTestFinished, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { TestServer } from '../../../../test/support/server/test-server.ts';
import { frameOf } from '../../../api/message-frame.ts';
import { keysService } from '../../../api/services.ts';
import { kvMethods } from '../etcd/kv-service.ts';
import { UserMemory } from './per-user-limits.ts';

it('resets the calls that read nothing when too much waits for their user, and not a slow one', async () => {
  await using server = await TestServer.start({ policy: 'p, app, *, consume\n' });
  server.node.put('k', 'x'.repeat(1_000_000));
  const identity = await server.authority.client('app');
  const call = async (initialWindowSize: number, path: string, request: Buffer) => {
    const options = { ...identity, settings: { initialWindowSize } };
    const session = connect(`https://127.0.0.1:${server.port}`, options);
    onTestFinished(() => session.destroy());
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
    const stream = session.request(headers).on('error', () => {});
    await once(stream.end(frameOf(request)), 'response');
    return stream;
  };
  const counted = vi.spyOn(UserMemory.prototype, 'countUnread');
  onTestFinished(() => void vi.restoreAllMocks());
  const { watch } = keysService;
  const past = watch.requestSerialize({ fromRevision: 1 });
  const stalled = [
    await call(
      0,
      kvMethods.range.path,
      kvMethods.range.requestSerialize({ key: Buffer.from('k') }),
    ),
    await call(0, watch.path, past),
  ];
  const slow = await call(100, watch.path, past);
  await read(slow);

  const [memory] = counted.mock.contexts as [UserMemory];
  const allRead = memory.countUnread(2 ** 30);
  expect(memory.makeRoom()).toBe(false);
  await read(slow);
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 5000);
  memory.makeRoom();
  await until('the resets', () => stalled.every(({ closed }) => closed) || undefined);
  expect(stalled.map(({ rstCode }) => rstCode)).toEqual(
    stalled.map(() => constants.NGHTTP2_ENHANCE_YOUR_CALM),
  );
  allRead?.();
  await read(slow);
  expect([slow.closed, memory.sendingCalls.size]).toEqual([false, 1]);
});

/** Takes more than the stream can have received before, and then no more. */
async function read(stream: ClientHttp2Stream): Promise<void> {
  let bytes = stream.readableLength + 1000;
  for await (const chunk of stream.iterator({ destroyOnReturn: false })) {
    bytes -= chunk.length;
    if (bytes < 0) return;
  }
}
