import { readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import {
  Server as GrpcServer,
  ServerCredentials,
  type ServerWritableStream,
  type sendUnaryData,
} from '@grpc/grpc-js';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
} from 'vitest';
import { createIdentities, FakeServer } from '../../../test/support/server/fake-server.ts';
import { kvService } from '../../api/services.ts';
import type { MokvError } from '../../shared/errors.ts';
import { connect } from '../connect.ts';
import type { KvClient } from '../kv-client.ts';

const item = { key: 'k', value: Buffer.from('v') };
let home: string;
let server: FakeServer;
const clients: KvClient[] = [];

beforeAll(async () => {
  home = await createIdentities();
});

beforeEach(async () => {
  server = await new FakeServer().start();
});

afterEach(() => {
  for (const client of clients.splice(0)) void client.close();
  server.stop();
});

afterAll(() => rm(home, { recursive: true }));

describe('a client without TLS', () => {
  it('speaks HTTP/2 in plain text', async () => {
    const client = await plainClient(server.endpoint);
    await client.set('k', Buffer.from('v'));
    expect((await client.get('k')).value).toEqual(Buffer.from('v'));
  });

  it('reports that a server requires TLS', async () => {
    const secure = await new FakeServer({ home }).start();
    expect(await failureOf(await plainClient(secure.endpoint))).toMatchObject({
      code: 'UNAVAILABLE',
      message: `cannot connect to ${secure.endpoint}: the server requires TLS`,
      hint: 'remove tls: false or MOKV_INSECURE, and specify your certificates',
    });
    secure.stop();
  });

  it.each([
    [
      'responds with another protocol',
      'HTTP/1.1 400 Bad Request\r\n\r\n',
      'the server does not speak HTTP/2',
    ],
    ['does not respond', '', 'the server closed the connection'],
  ])('reports that a server %s', async (_, answer, reason) => {
    const { endpoint, close } = await serverThatSays(answer);
    expect(await failureOf(await plainClient(endpoint))).toMatchObject({
      code: 'UNAVAILABLE',
      message: `cannot connect to ${endpoint}: ${reason}`,
    });
    close();
  });

  it('reports a refused connection', async () => {
    const { endpoint, close } = await serverThatSays('');
    close();
    expect(await failureOf(await plainClient(endpoint))).toMatchObject({
      code: 'UNAVAILABLE',
      message: `cannot connect to ${endpoint}: connection refused`,
    });
  });

  it('rejects certificates', async () => {
    const both = JSON.parse('{ "tls": false, "ca": "ca.pem" }'); // Only possible from JavaScript.
    await expect(connect(server.endpoint, both)).rejects.toMatchObject({
      code: 'USAGE',
      message: 'the options "tls: false" and "ca" are mutually exclusive',
    });
  });
});

it.each([
  ['plaintext', async () => plainClient(await startGrpcJsServer())],
  ['mutual TLS', async () => tlsClient(await startGrpcJsServer(mutualTls()))],
])(
  'a client reads responses, streams and errors from a grpc-js server over %s',
  async (_, open) => {
    const client = await open();
    expect(await client.get('k')).toMatchObject(item);
    expect(await Readable.from(client.list()).toArray()).toMatchObject([item]);
    await expect(client.getServers()).rejects.toMatchObject({ code: 'UNIMPLEMENTED' });
  },
);

// mokv closes the connection on a TLS hello, while grpc-js responds with HTTP/2.
it.each(['mokv', 'grpc-js'])('a TLS client reports a plaintext server: %s', async (kind) => {
  const endpoint = kind === 'mokv' ? server.endpoint : await startGrpcJsServer();
  const client = await tlsClient(endpoint);
  expect(await failureOf(client)).toMatchObject({
    code: 'UNAVAILABLE',
    message: `cannot connect to ${endpoint}: the server runs without TLS`,
    hint: 'if this is intended, use tls: false',
  });
});

async function plainClient(endpoint: string): Promise<KvClient> {
  const client = await connect(endpoint, { tls: false, failFast: true });
  clients.push(client);
  return client;
}

async function tlsClient(endpoint: string): Promise<KvClient> {
  const client = await connect(endpoint, {
    ca: join(home, '.mokv', 'ca.pem'),
    cert: join(home, '.mokv', 'root-client.pem'),
    key: join(home, '.mokv', 'root-client-key.pem'),
  });
  clients.push(client);
  return client;
}

function mutualTls(): ServerCredentials {
  const read = (name: string) => readFileSync(join(home, '.mokv', name));
  const identity = { cert_chain: read('server.pem'), private_key: read('server-key.pem') };
  return ServerCredentials.createSsl(read('ca.pem'), [identity], true);
}

async function failureOf(client: KvClient): Promise<MokvError> {
  return client.get('k').then(
    () => expect.unreachable('there was no failure'),
    (error) => error,
  );
}

async function serverThatSays(text: string): Promise<{ readonly endpoint: string; close(): void }> {
  const server: Server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { endpoint: `127.0.0.1:${port}`, close: () => server.close() };
}

async function startGrpcJsServer(
  credentials = ServerCredentials.createInsecure(),
): Promise<string> {
  const grpc = new GrpcServer();
  onTestFinished(() => grpc.forceShutdown());
  grpc.addService(kvService, {
    get: (_: unknown, respond: sendUnaryData<object>) => respond(null, item),
    list: (call: ServerWritableStream<object, object>) => call.write(item, () => call.end()),
  });
  const bind = promisify(grpc.bindAsync.bind(grpc));
  return `127.0.0.1:${await bind('127.0.0.1:0', credentials)}`;
}
