import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, constants } from 'node:http2';
import {
  type AddressInfo,
  connect as connectTcp,
  createServer,
  type Server,
  type Socket,
} from 'node:net';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createServer as createTlsServer } from 'node:tls';
import * as fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { TestAuthority } from '../../../../test/support/server/tls-identities.ts';
import {
  frame,
  greeting,
  requestHeaders,
} from '../../../../test/support/transport/http2-frames.ts';
import { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import { encodeHeaderBlock } from './hpack-encoder.ts';
import { Http2Socket } from './http2-socket.ts';
import { frameType } from './protocol.ts';
import type { RequestFields } from './request-fields.ts';
import type { ServerStream } from './server-stream.ts';

const head = encodeHeaderBlock([
  [':status', '200'],
  ['content-type', 'application/grpc'],
]);
const trailers = encodeHeaderBlock([['grpc-status', '0']]);

/** Sends back what it receives, and records every request. */
class Echo {
  readonly requests: { path: string | undefined; timeout: string | undefined }[] = [];
  readonly served: Http2Socket[] = [];
  readonly sockets: Socket[] = [];
  readonly streams: ServerStream[] = [];
  settled = 0;

  readonly accept = (socket: Socket): void => {
    this.sockets.push(socket);
    socket.on('error', () => {}); // expected when clients are disconnected
    const opened = (stream: ServerStream, fields: RequestFields) => this.#open(stream, fields);
    const settled = () => {
      this.settled += 1;
    };
    this.served.push(
      new Http2Socket(socket, new ConnectionScheduler(), {
        opened,
        unrequestedBytesMax: () => 2 ** 24,
        settingsReceived: settled,
      }),
    );
  };

  #open(stream: ServerStream, { path, timeout }: RequestFields): void {
    this.requests.push({ path, timeout });
    this.streams.push(stream);
    if (path === '/wait') return;
    stream.sendHead(head);
    stream.reader = {
      received: (bytes) => stream.sendData(bytes, () => stream.read(bytes.length)),
      ended: () => stream.sendEnd(trailers),
      aborted: () => {},
    };
  }
}

describe.each(['plain text', 'TLS'] as const)('Http2Socket over %s', (security) => {
  let echo: Echo;
  let server: Server;
  let session: ClientHttp2Session;

  beforeEach(async () => {
    echo = new Echo();
    const authority = await TestAuthority.create();
    server =
      security === 'TLS'
        ? createTlsServer({ ...(await authority.server()), ALPNProtocols: ['h2'] }, echo.accept)
        : createServer({ noDelay: true }, echo.accept);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const scheme = security === 'TLS' ? 'https' : 'http';
    session = connect(`${scheme}://127.0.0.1:${port}`, await authority.client('root'));
    session.on('error', () => {}); // some tests provoke session errors
  });

  afterEach(async () => {
    session.destroy();
    for (const socket of echo.sockets) socket.destroy();
    server.close();
    await once(server, 'close');
  });

  it('probes whether the client is responsive', async () => {
    await echoOf(Buffer.alloc(1));
    let pings = 0;
    session.on('ping', () => (pings += 1));
    const [served] = echo.served;
    expect([served?.probe(), served?.probe()]).toEqual([false, false]);
    await until('the end of the probe', () => served?.probe() || undefined);
    expect(pings).toBe(3);
  });

  it('streams bodies of any size in both directions concurrently', async () => {
    const sizes = [0, 1, 5, 16_384, 16_385, 70_000, 3_000_000];
    const bodies = sizes.map((size) => Buffer.alloc(size, `${size} bytes`));
    const echoes = await Promise.all(bodies.map((body) => echoOf(body)));
    expect(echoes.map((one, index) => bodies[index]?.equals(one))).toEqual(bodies.map(() => true));
    expect(echo.settled).toBe(1);
  });

  it('limits buffering of an unread response, and resumes when the client reads', async () => {
    const stream = session.request({ ':method': 'POST' });
    const response = once(stream, 'response');
    const body = Buffer.alloc(2_000_000, 'body');
    stream.end(body);
    await response;
    await new Promise<void>((resolve) => void session.ping(() => resolve()));
    // Node may read 2 MiB from a socket before the responses to them are written.
    expect(echo.sockets[0]?.writableLength).toBeLessThan(3 * 1024 * 1024);
    expect(body.equals(await bodyOf(stream))).toBe(true);
  });

  it('waits for the last call to finish before closing the connection', async () => {
    const body = Buffer.from('late');
    const stream = session.request({ ':method': 'POST' });
    stream.write(body);
    await once(stream, 'response');
    const goAway = once(session, 'goaway');
    for (const served of echo.served) served.close();
    await goAway;
    const closed = once(session, 'close');
    stream.end();
    expect(await bodyOf(stream)).toEqual(body);
    await closed;
  });

  it('resets a stream whose client keeps sending after the response', async () => {
    const stream = session.request({ ':method': 'POST', ':path': '/wait' });
    stream.write('more');
    const waiting = await until('the stream', () => echo.streams[0]);
    waiting.sendEnd(encodeHeaderBlock([[':status', '200']]));
    stream.resume();
    await once(stream, 'close');
    expect(stream.rstCode).toBe(constants.NGHTTP2_NO_ERROR);
  });

  it('works with any client header table size, even if the size changes', async () => {
    for (const headerTableSize of [4096, 2048, 0, 65_536, 100, 4096, 0]) {
      const changed = new Promise<void>((resolve) =>
        session.settings({ headerTableSize }, () => resolve()),
      );
      const [before, after] = [
        echoOf(Buffer.from('before')),
        changed.then(() => echoOf(Buffer.from('after'))),
      ];
      expect([`${await before}`, `${await after}`]).toEqual(['before', 'after']);
    }
  });

  it('decodes headers encoded by node:http2', async () => {
    const path = fc.stringMatching(/^\/[a-z/._~A-Z0-9-]{0,100}$/);
    const timeout = fc.option(fc.stringMatching(/^[0-9]{1,8}[HMSmun]$/), { nil: undefined });
    const more = fc.dictionary(
      fc.stringMatching(/^x-[a-z0-9-]{1,20}$/),
      fc.stringMatching(/^[!-~]{0,200}$/),
      { maxKeys: 10 },
    );
    const requests = await fc.sample(fc.tuple(path, timeout, more), { numRuns: 200 });
    for (const [one, at, fields] of requests) {
      const headers = { ':method': 'POST', ':path': one, ...fields };
      const stream = session.request(
        at === undefined ? headers : { ...headers, 'grpc-timeout': at },
      );
      stream.end();
      await bodyOf(stream);
    }
    expect(echo.requests).toEqual(requests.map(([one, at]) => ({ path: one, timeout: at })));
  });

  async function echoOf(body: Buffer): Promise<Buffer> {
    const stream = session.request({ ':method': 'POST', ':path': '/' });
    stream.end(body);
    return await bodyOf(stream);
  }
});

describe('Http2Socket', () => {
  it('serves up to 4 KiB of small writes in one turn, and the rest when the client closes', async () => {
    const socket = new Duplex({ read: () => {}, write: (_chunk, _encoding, done) => done() });
    const turns: (() => void)[] = [];
    const opened: ServerStream[] = [];
    new Http2Socket(
      socket as Socket,
      { mayStep: () => false, later: (step) => turns.push(step) },
      {
        opened: (stream) => opened.push(stream),
        unrequestedBytesMax: () => 2 ** 24,
        settingsReceived: () => {},
      },
    );
    const filler = frame(0xff, 0, 0, Buffer.alloc(4096));
    const chunks = [greeting, requestHeaders(1), requestHeaders(3), filler, requestHeaders(5)];
    for (const chunk of chunks) socket.push(chunk);
    for (const requests of [2, 3]) {
      await nextTurn();
      expect(turns).toHaveLength(1);
      turns.pop()?.();
      expect(opened).toHaveLength(requests);
    }
    socket.push(requestHeaders(7));
    socket.push(null);
    await once(socket, 'end');
    expect(opened).toHaveLength(4);
    socket.destroy();
  });

  it('stops reading from a client that does not read its ping ACKs', async () => {
    const echo = new Echo();
    const server = createServer(echo.accept);
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const client = connectTcp(port, '127.0.0.1');
    client.pause();
    client.on('error', () => {}); // expected when the test destroys the socket
    client.write(greeting);
    const ping = frame(frameType.ping, 0, 0, Buffer.alloc(8));
    const pings = Buffer.concat(new Array(60_000).fill(ping));
    for (let count = 0; count < 24; count += 1) client.write(pings); // enough to overflow the kernel's socket buffers
    await until('the server to stop reading', () => echo.sockets[0]?.isPaused() || undefined);
    // Node may read 2 MiB from a socket before the responses to them are written.
    expect(echo.sockets[0]?.writableLength).toBeLessThan(3 * 1024 * 1024);
    client.resume();
    client.write(requestHeaders(1));
    await until('the server to read on', () => echo.requests[0]);
    client.destroy();
    server.close();
  });
});

async function bodyOf(stream: ClientHttp2Stream): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(chunk);
  return Buffer.concat(chunks);
}
