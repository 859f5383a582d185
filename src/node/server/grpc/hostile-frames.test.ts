import { once } from 'node:events';
import { connect, type TLSSocket } from 'node:tls';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import {
  data,
  frame,
  greeting,
  number,
  requestBlock,
  requestHeaders,
  setting,
} from '../../../../test/support/transport/http2-frames.ts';
import { keysService, kvService } from '../../../api/services.ts';
import { encodeHeaderBlock } from '../http2/hpack-encoder.ts';
import { flag, frameType, setting as settingId } from '../http2/protocol.ts';
import { frameResponse } from './message-frames.ts';

const cancel = number(8);

describe('hostile HTTP/2 frames', () => {
  let server: TestServer;
  let socket: TLSSocket;

  beforeAll(async () => {
    server = await TestServer.start({ policy: 'p, root, *, consume\n' });
  });

  afterAll(() => server.stop());

  beforeEach(async () => {
    const root = await server.authority.client('root');
    socket = connect({ host: '127.0.0.1', port: server.port, ALPNProtocols: ['h2'], ...root });
    socket.on('error', () => {}); // the server may drop the connection
    socket.resume();
    await once(socket, 'secureConnect');
    return async () => {
      socket.destroy();
      const honest = await server.connectAs('root');
      expect((await call(honest, kvService.get, { key: 'a' })).code).toBe('NOT_FOUND');
    };
  });

  it.each([
    ['a non-gRPC request', { ':method': 'GET', ':path': '/' }],
    ['an unknown method', { ':path': '/api.KV/Purge' }],
    ['a malformed timeout', { ':path': kvService.get.path, 'grpc-timeout': 'soon' }],
    ['a unary method', { ':path': kvService.get.path, 'grpc-timeout': '1S' }],
    ['a list', { ':path': kvService.list.path }],
    ['a watch', { ':path': keysService.watch.path }],
    ['a pipeline', { ':path': keysService.pipeline.path }],
    ['an import', { ':path': keysService.import.path }],
  ])('reset a call of %s in the packet that opens it', async (_, fields) => {
    const opened = (id: number, ...then: Buffer[]): Buffer[] => [
      requestHeaders(id, fields),
      ...then,
      frame(frameType.rstStream, 0, id, cancel),
    ];
    const empty = frameResponse(Buffer.alloc(0));
    socket.write(
      Buffer.concat([
        greeting,
        ...opened(1),
        ...opened(3, data(3, empty)),
        ...opened(5, data(5, empty, flag.endStream)),
      ]),
    );
    expect(await answersPing(socket)).toBe(true);
  });

  it('close the connection in the middle of a call', async () => {
    const fields = { ':path': keysService.pipeline.path };
    const headers = requestHeaders(1, fields);
    const half = data(1, Buffer.from('0000', 'hex'));
    socket.write(Buffer.concat([greeting, headers, half]));
    expect(await answersPing(socket)).toBe(true);
    socket.destroy();
  });

  it('grant no flow-control window for their responses', async () => {
    const empty = frameResponse(Buffer.alloc(0));
    const calls = Array.from({ length: 300 }, (_, index) => [
      requestHeaders(2 * index + 1, { ':path': kvService.list.path }),
      data(2 * index + 1, empty, flag.endStream),
    ]);
    const noWindow = frame(frameType.settings, 0, 0, setting(settingId.initialWindowSize, 0));
    socket.write(Buffer.concat([greeting, noWindow, ...calls.flat()]));
    expect(await answersPing(socket)).toBe(true);
  });

  it('send endless CONTINUATION frames', async () => {
    const cut = new Promise((resolve) => socket.once('close', resolve));
    const block = requestBlock({ ':path': kvService.get.path });
    socket.write(Buffer.concat([greeting, frame(frameType.headers, 0, 1, block)]));
    for (let count = 0; count < 1000 && !socket.destroyed; count += 1) {
      socket.write(
        frame(frameType.continuation, 0, 1, encodeHeaderBlock([['x', 'y'.repeat(1000)]])),
      );
      if (count % 50 === 0) await new Promise(setImmediate);
    }
    await cut;
    expect(socket.destroyed).toBe(true);
  });
});

/** Whether the server answers a ping, which it does after everything that was sent before. */
function answersPing(socket: TLSSocket): Promise<boolean> {
  const payload = Buffer.from('mokvping');
  const answered = new Promise<boolean>((resolve) => {
    let received = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      if (received.includes(payload)) resolve(true);
    });
    socket.once('close', () => resolve(false));
  });
  socket.write(frame(frameType.ping, 0, 0, payload));
  return answered;
}
