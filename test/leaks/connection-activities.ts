import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect as connectHttp2 } from 'node:http2';
import { connect as connectTcp, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { type ConnectionOptions, connect as connectTls, createSecureContext } from 'node:tls';
import { encodeMessageFrame } from '../../src/api/message-frame.ts';
import { kvService } from '../../src/api/services.ts';
import { issued } from '../support/issued-certificate.ts';
import { type Activity, perYear, times } from './activity.ts';
import { call, type Lab } from './lab.ts';

export const connectionActivities: readonly Activity[] = [
  {
    name: 'gRPC connections',
    count: 60,
    perYear: perYear.everySecond,
    start: async (lab) => {
      const tls = asRoot(lab);
      return {
        probes: [lab.first],
        repeat: (count) => times(count, () => getOverGrpc({ ...tls, ...lab.first.at })),
      };
    },
  },
  {
    name: 'HTTP/1.1 connections',
    count: 60,
    perYear: perYear.everySecond,
    start: async (lab) => {
      const tls = asRoot(lab);
      const read = async (id: number): Promise<void> => {
        const socket = connectTls({ ...tls, ...lab.first.at, ALPNProtocols: ['http/1.1'] });
        const path = id % 2 === 0 ? '/v1/keys/config/color' : `/v1/keys/missing-${id}`;
        assert.match(await request(socket, `GET ${path}`), /^HTTP\/1.1 (200|404)/);
      };
      return { probes: [lab.first], repeat: (count) => times(count, read) };
    },
  },
  {
    name: 'metrics scrapes and probes',
    count: 100,
    perYear: perYear.everySecond / 5,
    start: async (lab) => {
      const scrape = async (id: number): Promise<void> => {
        const socket = connectTcp(lab.first.process.ports.metrics, '127.0.0.1');
        const path = id % 4 === 0 ? '/metrics' : '/readyz';
        assert.match(await request(socket, `GET ${path}`), /^HTTP\/1.1 200/);
      };
      return { probes: [lab.first], repeat: (count) => times(count, scrape) };
    },
  },
  {
    name: 'failed handshakes',
    count: 105,
    perYear: perYear.everyMinute,
    start: async (lab) => {
      const foreignCa = await issued('other');
      const { pem, keyPem } = await issued('root', foreignCa);
      const secureContext = createSecureContext({ cert: pem + foreignCa.pem, key: keyPem });
      const foreign = { secureContext, rejectUnauthorized: false, ALPNProtocols: ['h2'] };
      const raftByte = Buffer.of(1);
      const attempts: readonly ((socket: Socket) => Socket)[] = [
        (socket) => connectTls({ ...foreign, socket }),
        (socket) => connectTls({ ...foreign, ALPNProtocols: undefined, socket }),
        (socket) => socket.end('GET / HTTP/1.1\r\n\r\n'),
        (socket) => socket.end(Buffer.of(0x16, 3, 1, 2, 0)),
        (socket) => socket.end(),
        (socket) => socket.end(raftByte),
        (socket) => {
          socket.write(raftByte);
          return connectTls({ ...foreign, ALPNProtocols: undefined, socket });
        },
      ];
      const fail = async (id: number): Promise<void> => {
        const socket = connectTcp({ ...lab.first.at, noDelay: true });
        await once(socket, 'connect');
        await closed(attempts[id % attempts.length]?.(socket) ?? socket);
      };
      return { probes: [lab.first], repeat: (count) => times(count, fail) };
    },
  },
  {
    name: 'logins, valid and failed',
    count: 60,
    perYear: perYear.everyMinute,
    start: async (lab) => {
      const { access } = lab.kv;
      const password = 'a long password';
      const grant = [{ action: 'read', object: 'config/*' }];
      await access.changeSubject({ name: 'web', add: true, grant, password });
      const { secret } = await access.createToken({ user: 'web', ttlMs: 86_400_000 });
      const secureContext = createSecureContext({ ca: lab.pem('ca') });
      const logIn = async (id: number): Promise<void> => {
        const socket = connectTls({ secureContext, ...lab.first.at });
        const withToken = (token: string) =>
          request(socket, 'GET /v1/keys/config/color', `Authorization: Bearer ${token}\r\n`);
        const withPassword = (name: string) =>
          request(socket, 'POST /v3/auth/authenticate', '', JSON.stringify({ name, password }));
        // Checking a wrong password is slow on purpose, so it is rare here.
        if (id % 61 === 0) assert.match(await withPassword(`user-${id}`), /^HTTP\/1.1 4/);
        else if (id % 4 === 0) assert.match(await withPassword('web'), /^HTTP\/1.1 200/);
        else if (id % 4 === 1) assert.match(await withToken(secret), /^HTTP\/1.1 200/);
        else assert.match(await withToken(`${secret.slice(0, -8)}${1e7 + id}`), /^HTTP\/1.1 401/);
      };
      return { probes: [lab.first], repeat: (count) => times(count, logIn) };
    },
  },
  {
    name: 'gossip exchanges and queries',
    count: 40,
    perYear: perYear.everyMinute,
    start: async (lab) => {
      const { gossip } = lab.kv;
      const limits = () => ({ deadline: Date.now() + call.timeoutMs });
      const exchange = async (id: number): Promise<void> => {
        const port = lab.node(id).process.ports.gossip;
        if (id % 10 === 0) await gossip.keys('list', new Uint8Array(), limits());
        else if (id % 2 === 0) await closed(connectTcp(port, '127.0.0.1').end('a port scan'));
        else await gossip.join([`127.0.0.1:${port}`], limits());
      };
      return { repeat: (count) => times(count, exchange) };
    },
  },
];

/** Like `mokv get`, this client sends the CA along with its certificate. */
export function asRoot(lab: Lab): ConnectionOptions {
  const [ca, cert, key] = ['ca', 'root-client', 'root-client-key'].map((name) => lab.pem(name));
  return { secureContext: createSecureContext({ ca, cert, key }) };
}

async function getOverGrpc(options: ConnectionOptions): Promise<void> {
  const socket = connectTls({ ...options, ALPNProtocols: ['h2'] }).setNoDelay();
  const session = connectHttp2('https://127.0.0.1', { createConnection: () => socket });
  const { path, requestSerialize } = kvService.get;
  const stream = session.request({
    ':method': 'POST',
    ':path': path,
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  stream.end(encodeMessageFrame(requestSerialize({ key: 'config/color' })));
  assert.match(await text(stream), /green/);
  session.close();
  await closed(socket);
}

async function request(socket: Socket, line: string, headers = '', body = ''): Promise<string> {
  const common = `Host: localhost\r\nConnection: close\r\nContent-Length: ${body.length}`;
  socket.setNoDelay().write(`${line} HTTP/1.1\r\n${common}\r\n${headers}\r\n${body}`);
  return text(socket);
}

function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.on('error', () => undefined).on('close', () => resolve());
    socket.resume();
  });
}
