import { once } from 'node:events';
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { LeanConnection } from './lean-connection.ts';
import { messagesOfPieces } from './message-pieces.ts';

/** Echoes every message, or fails the call if the path is /fails. */
function answer(stream: ServerHttp2Stream, path: string | undefined): void {
  if (path === '/fails') {
    stream.respond({ ':status': 200, 'grpc-status': 5 }, { endStream: true });
    return;
  }
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }));
  stream.pipe(stream);
}

describe("the load generator's connection", () => {
  let server: Http2Server;
  let connection: LeanConnection;

  beforeEach(async () => {
    server = createServer();
    server.on('stream', (stream: ServerHttp2Stream, headers) => answer(stream, headers[':path']));
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    connection = await LeanConnection.open({ host: '127.0.0.1', port, tls: undefined });
  });

  afterEach(async () => {
    connection.close();
    server.close();
    await once(server, 'close');
  });

  function echoOf(path: string, message: Uint8Array): Promise<Buffer[]> {
    return new Promise((resolve) => {
      const messages: Buffer[] = [];
      const data = messagesOfPieces((echo) => messages.push(Buffer.from(echo)));
      connection.call(path, message, { data, ended: () => resolve(messages) });
      connection.flush();
    });
  }

  it('makes concurrent calls of any size up to the stream window', async () => {
    const sizes = [0, 1, 128, 16_379, 16_380, 40_000];
    const messages = sizes.map((size) => Buffer.alloc(size, `${size}`));
    const echoes = await Promise.all(messages.map((message) => echoOf('/echo', message)));
    expect(echoes).toEqual(messages.map((message) => [message]));
  });

  it('queues calls that exceed the connection window', async () => {
    const messages = Array.from({ length: 100 }, (_, at) => Buffer.alloc(10_000, at));
    const echoes = await Promise.all(messages.map((message) => echoOf('/echo', message)));
    expect(echoes).toEqual(messages.map((message) => [message]));
  });

  it('completes a call that fails without a response', async () => {
    expect(await echoOf('/fails', Buffer.from('a'))).toEqual([]);
  });

  it('sends more than one window of data on a stream, in order', async () => {
    const messages = Array.from({ length: 100 }, (_, at) => Buffer.alloc(10_000, at));
    const echoes = await new Promise<Buffer[]>((resolve) => {
      const found: Buffer[] = [];
      const data = messagesOfPieces((echo) => {
        found.push(Buffer.from(echo));
        if (found.length === messages.length) resolve(found);
      });
      const stream = connection.stream('/echo', { data, ended: () => resolve(found) });
      for (const message of messages) stream.send(message);
      connection.flush();
    });
    expect(echoes).toEqual(messages);
  });

  it('rejects a message larger than the window', () => {
    const stream = connection.stream('/echo', { data: () => undefined, ended: () => undefined });
    expect(() => stream.send(Buffer.alloc(70_000))).toThrow(
      'a message of 70000 bytes is larger than the window',
    );
  });
});
