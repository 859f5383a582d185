import { once } from 'node:events';
import { connect, constants, createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { encodeMessageFrame } from '../../api/message-frame.ts';
import { statusCodes } from '../../api/status.ts';
import type { FailedCall } from './call-status.ts';
import { OpenCall } from './open-call.ts';

const text = {
  requestSerialize: (request: string) => Buffer.from(request),
  responseDeserialize: (bytes: Buffer) => bytes.toString(),
};
const sent = ['first', 'second', 'third'];

/** What the server does after its trailers. */
const endings = {
  'does nothing more': () => undefined,
  'closes the stream': (stream) => stream.close(),
  'resets the stream': (stream) => stream.close(constants.NGHTTP2_CANCEL),
  'is closing the connection': (stream) => stream.session?.destroy(),
} satisfies Record<string, (stream: ServerHttp2Stream) => void>;

describe.each(Object.entries(endings))('a paused call whose server %s', (_, end) => {
  it.each(['OK', 'OUT_OF_RANGE'] as const)('delivers all messages before %s', async (status) => {
    const server = createServer();
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const session = connect(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    onTestFinished(() => {
      session.destroy();
      server.close();
    });
    const stream = session.request({ ':method': 'POST' });
    const received: string[] = [];
    const ended = Promise.withResolvers<FailedCall | undefined>();
    const listener = { message: (one: string) => void received.push(one), ended: ended.resolve };
    const call = new OpenCall(stream, text, { perfDeadline: Number.POSITIVE_INFINITY }, listener);
    call.pause();

    const [served] = (await once(server, 'stream')) as [ServerHttp2Stream];
    served.on('error', () => undefined);
    served.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    served.on('wantTrailers', () => served.sendTrailers({ 'grpc-status': statusCodes[status] }));
    served.end(Buffer.concat(sent.map((one) => encodeMessageFrame(Buffer.from(one)))));
    await once(stream, 'trailers');
    end(served);
    if (end !== endings['does nothing more']) await expect.poll(() => stream.closed).toBe(true);
    call.resume();

    const code = (await ended.promise)?.code ?? statusCodes.OK;
    expect({ received, code }).toEqual({ received: sent, code: statusCodes[status] });
  });
});
