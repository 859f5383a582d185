import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import {
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { createIdentities } from '../../../test/support/server/fake-server.ts';
import { stallProofClockForFile } from '../../../test/support/stall-proof-clock.ts';
import { encodeMessageFrame } from '../../api/message-frame.ts';
import { keysService, kvService } from '../../api/services.ts';
import { ClusterPin } from './cluster-pin.ts';
import { Connection } from './connection.ts';
import { type Credentials, readCredentials } from './credentials.ts';

stallProofClockForFile();

let home: string;
let credentials: Credentials;
let server: Http2SecureServer;
let connection: Connection;
let sessions = 0;

/** The server's handler for the next call. */
let answer: (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void;

beforeAll(async () => {
  home = await createIdentities();
  credentials = await readCredentials({
    cacert: file('ca.pem'),
    cert: file('root-client.pem'),
    key: file('root-client-key.pem'),
  });
});

beforeEach(async () => {
  sessions = 0;
  server = createSecureServer({
    ca: readFileSync(file('ca.pem')),
    cert: readFileSync(file('server.pem')),
    key: readFileSync(file('server-key.pem')),
    requestCert: true,
  });
  server.on('session', () => {
    sessions += 1;
  });
  server.on('stream', (stream: ServerHttp2Stream, headers) => answer(stream, headers));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  connection = new Connection({ host: '127.0.0.1', port }, credentials, new ClusterPin());
});

afterEach(() => {
  connection.close();
  server.close();
});

afterAll(() => rm(home, { recursive: true }));

describe('a call', () => {
  it('sends its target and timeout in the headers', async () => {
    let seen: IncomingHttpHeaders = {};
    answer = (stream, headers) => {
      seen = headers;
      succeed(stream, []);
    };
    await list(performance.now() + 60_000);
    expect(seen).toMatchObject({
      ':method': 'POST',
      ':path': '/api.KV/List',
      ':authority': connection.address,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    expect(Number(/^(\d+)m$/.exec(`${seen['grpc-timeout']}`)?.[1])).toBeGreaterThan(50_000);
  });

  it('delivers every message of a response that exceeds its buffer', async () => {
    const keys = Array.from({ length: 5000 }, (_, index) => `key-${index}`);
    answer = (stream) => succeed(stream, keys);
    expect(await list()).toEqual(keys);
  });

  it('fails with a status that comes without a message', async () => {
    answer = (stream) => {
      stream.respond(
        { 'content-type': 'application/grpc', 'grpc-status': '5', 'grpc-message': 'no%20key' },
        { endStream: true },
      );
    };
    await expect(list()).rejects.toMatchObject({ code: 5, details: 'no key', source: 'server' });
  });

  it('is lost when its stream ends without a status', async () => {
    answer = (stream) => {
      stream.respond({ 'content-type': 'application/grpc' });
      stream.end(messageOf('k'));
    };
    await expect(list()).rejects.toMatchObject({ code: 14, source: 'connection' });
  });

  it('is lost when the server closes the connection', async () => {
    answer = (stream) => stream.session?.destroy();
    await expect(list()).rejects.toMatchObject({ code: 14, source: 'connection' });
  });

  it('fails when the response ends mid-message', async () => {
    answer = (stream) => succeed(stream, [], messageOf('k').subarray(0, 6));
    await expect(list()).rejects.toMatchObject({
      code: 13,
      details: 'malformed response: the last message is truncated',
    });
  });

  it('fails when a message cannot be read', async () => {
    answer = (stream) => succeed(stream, [], encodeMessageFrame(Buffer.of(0x0a, 0x7f)));
    await expect(list()).rejects.toMatchObject({ code: 13 });
  });

  it('fails at a server that does not speak gRPC', async () => {
    answer = (stream) => {
      stream.respond({ ':status': 404 });
      stream.end('nothing here');
    };
    await expect(list()).rejects.toMatchObject({
      code: 12,
      details: 'the server responded with HTTP 404',
    });
  });

  it('times out at its deadline and notifies the server', async () => {
    const closed = Promise.withResolvers<number>();
    answer = (stream) => {
      stream.on('error', () => undefined);
      stream.on('close', () => closed.resolve(stream.rstCode));
    };
    await expect(list(performance.now() + 200)).rejects.toMatchObject({
      code: 4,
      source: 'caller',
    });
    expect(await closed.promise).toBe(8); // CANCEL
    expect(connection.inFlight).toBe(0);
  });
});

describe('a call whose reader pauses', () => {
  const keys = Array.from({ length: 100 }, (_, index) => `${index}`.padEnd(1000));

  /** Resolves once the client has received the whole response and the reader has consumed the first message. */
  async function paused(status: string) {
    const arrived = Promise.withResolvers<ServerHttp2Stream['session']>();
    answer = (stream) => {
      const { session } = stream;
      stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': status }));
      stream.resume().on('close', () => session?.ping(() => arrived.resolve(session)));
      stream.end(Buffer.concat(keys.map(messageOf)));
    };
    const call = { perfDeadline: Number.POSITIVE_INFINITY };
    await connection.ready(call);
    const messages = connection.stream(kvService.list, {}, call);
    await messages.next();
    return { messages, session: await arrived.promise };
  }

  it('delivers the messages received before an error', async () => {
    const { messages } = await paused('14');
    const seen: string[] = [];
    const reading = async () => {
      for await (const { key } of messages) seen.push(key);
    };
    await expect(reading()).rejects.toMatchObject({ code: 14, source: 'server' });
    expect(seen).toEqual(keys.slice(1));
  });

  it('releases the stream when the reader stops', async () => {
    const { messages, session } = await paused('0');
    await messages.return();
    // The session closes with its last stream.
    connection.redial();
    await expect.poll(() => session?.destroyed).toBe(true);
  });
});

describe('a call with an idle timeout', () => {
  const endless = { perfDeadline: Number.POSITIVE_INFINITY };

  it('continues while messages arrive and times out when they stop', async () => {
    const keys = ['a', 'b', 'c', 'd', 'e'];
    const seen: string[] = [];
    answer = (stream) => {
      stream.on('error', () => undefined);
      stream.respond({ 'content-type': 'application/grpc' });
      const rest = [...keys];
      const timer = setInterval(() => {
        const key = rest.shift();
        if (key === undefined) clearInterval(timer);
        else stream.write(messageOf(key));
      }, 200);
    };
    await connection.ready(endless);
    const call = { ...endless, patienceMs: 700 };
    const reading = async () => {
      for await (const { key } of connection.stream(kvService.list, {}, call)) seen.push(key);
    };
    await expect(reading()).rejects.toMatchObject({ code: 4, details: 'no response for 0.7 s' });
    expect(seen).toEqual(keys);
  });

  it('waits for a slow source', async () => {
    answer = (stream) => stream.resume().on('end', () => succeed(stream, ['']));
    await connection.ready(endless);
    const call = { ...endless, patienceMs: 200 };
    const slowly = async function* () {
      yield {};
      await vi.advanceTimersByTimeAsync(500);
    };
    expect(await connection.upload(keysService.import, slowly(), call)).toBeDefined();
  });
});

describe('a server that disconnects', () => {
  it('finishes in-flight calls and receives new ones on another connection', async () => {
    let first: ServerHttp2Stream | undefined;
    answer = (stream) => {
      first = stream;
      stream.session?.goaway();
    };
    const waiting = list();
    await expect.poll(() => first).toBeDefined();
    answer = (stream) => succeed(stream, ['second']);
    await expect.poll(() => list()).toEqual(['second']);
    if (first !== undefined) succeed(first, ['first']);
    expect(await waiting).toEqual(['first']);
    expect(sessions).toBe(2);
  });
});

async function list(perfDeadline = performance.now() + 5000): Promise<string[]> {
  const call = { perfDeadline };
  await connection.ready(call);
  const keys: string[] = [];
  for await (const { key } of connection.stream(kvService.list, {}, call)) keys.push(key);
  return keys;
}

/** Responds with the messages, then the bytes in `rest`, then an OK status. */
function succeed(
  stream: ServerHttp2Stream,
  keys: readonly string[],
  rest: Uint8Array = Buffer.alloc(0),
): void {
  stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
  stream.end(Buffer.concat([...keys.map(messageOf), rest]));
}

function messageOf(key: string): Buffer {
  return encodeMessageFrame(kvService.get.responseSerialize({ key }));
}

function file(name: string): string {
  return join(home, '.mokv', name);
}
