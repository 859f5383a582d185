import { once } from 'node:events';
import { createConnection, Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { until } from '../../../../test/support/poll.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import {
  type ClientIdentity,
  TestAuthority,
} from '../../../../test/support/server/tls-identities.ts';
import { kvService } from '../../../api/services.ts';

const weekMs = 7 * 24 * 60 * 60 * 1000;

describe('the gRPC server', () => {
  let server: TestServer;

  beforeEach(async () => {
    server = await TestServer.start({ policy: 'p, root, *, consume\np, root, *, produce\n' });
  });

  afterEach(() => server.stop());

  it('accepts a client signed by its CA over TLS 1.2 and 1.3', async () => {
    const root = await server.authority.client('root');
    for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
      const socket = await handshake({ ...root, minVersion: version, maxVersion: version });
      expect(socket.getProtocol()).toBe(version);
      expect(await aliveAfterRoundTrip(socket)).toBe(true);
    }
  });

  it.each([
    ['no certificate', /did not return a certificate/],
    ['self-signed', /^the certificate for "root" /],
    [
      'of another CA',
      /^the certificate for "root" was issued by a CA named ".*" that is not trusted$/,
    ],
    ['another CA of the same name', /was issued by a CA named "test CA" that is not trusted$/],
    ['expired', /^the certificate for "root" expired on 20/],
    ['not yet valid', /^the certificate for "root" is not valid before 20/],
    ['for servers only', /^the certificate for "root" is not valid for this key usage$/],
    ['the CA itself', /is not valid for this key usage$/],
    ['an old TLS version', /./],
  ])('rejects a client and logs why: %s', async (kind, reason) => {
    const options = await refusedClient(kind);
    const answer = await handshake(options).then(aliveAfterRoundTrip, () => false);
    expect(answer).toBe(false);
    const warnings = await until('the log line', () => {
      const found = server.log.lines.filter(({ level }) => level === 'warn');
      return found.length > 0 ? found : undefined;
    });
    expect(warnings).toMatchObject([
      { message: 'TLS handshake refused', facts: { reason: expect.stringMatching(reason) } },
    ]);
  });

  it('does not warn of a client that hangs up in its handshake', async () => {
    const [near, wire] = duplexPair();
    const client = connect({ socket: near });
    const [hello] = await once(wire, 'data');
    client.on('error', () => {}).destroy();
    const socket = createConnection(server.port, '127.0.0.1');
    socket.once('data', () => socket.end()).write(hello);
    const line = await until('the log line', () =>
      server.log.lines.find(({ facts }) => 'reason' in facts),
    );
    expect(line).toMatchObject({ level: 'debug', message: 'connection failed' });
  });

  it('feeds the ClientHello to TLS in small pieces, which saves a buffer per connection', async () => {
    using read = vi.spyOn(Socket.prototype, 'read');
    // Long protocol names make the ClientHello larger than one piece on every Node version.
    const ALPNProtocols = ['h2', ...Array.from('abcd', (letter) => letter.repeat(250))];
    (await handshake({ ...(await server.authority.client('root')), ALPNProtocols })).destroy();
    expect(read.mock.results.map(({ value }) => value?.length)).toContain(1000);
  });

  it('falls back to HTTP/1.1 without ALPN', async () => {
    const root = await server.authority.client('root');
    const socket = await handshake({ ...root, ALPNProtocols: [] });
    socket.write('GET /version HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n');
    expect((await socket.toArray()).join('')).toMatch(/^HTTP\/1.1 200 OK/);
  });

  it.each([
    ['two CNs', 'the certificate has more than one CN'],
    ['a CN that is no user name', 'the CN "root\\n" is not a valid user name'],
    ['no CN', 'the certificate has no CN'],
  ])('responds to %s with UNAUTHENTICATED', async (kind, details) => {
    const client = server.connect(await oddClient(kind));
    expect(await call(client, kvService.get, { key: 'a' })).toMatchObject({
      code: 'UNAUTHENTICATED',
      details,
    });
  });

  it('resumes no session, so that each connection verifies its certificate', async () => {
    const root = await server.authority.client('root');
    for (const version of ['TLSv1.2', 'TLSv1.3'] as const) {
      const first = await handshake({ ...root, maxVersion: version });
      expect(await aliveAfterRoundTrip(first)).toBe(true);
      const session = first.getSession();
      first.destroy();
      const second = await handshake({ ...root, maxVersion: version, session });
      expect(second.isSessionReused()).toBe(false);
      second.destroy();
    }
  });

  it('keeps two users on two connections apart', async () => {
    const [root, other] = await Promise.all([server.connectAs('root'), server.connectAs('other')]);
    for (let round = 0; round < 3; round += 1) {
      expect((await call(root, kvService.get, { key: 'a' })).code).toBe('NOT_FOUND');
      expect((await call(other, kvService.get, { key: 'a' })).code).toBe('PERMISSION_DENIED');
    }
  });

  it('uses new credentials for new connections and keeps existing ones open', async () => {
    const before = await server.connectAs('root');
    await call(before, kvService.get, { key: 'a' });
    const next = await TestAuthority.create('next CA');
    server.server.replaceCredentials(await next.server());
    const after = server.connect(await next.client('root'));
    expect((await call(after, kvService.get, { key: 'a' })).code).toBe('NOT_FOUND');
    expect((await call(before, kvService.get, { key: 'a' })).code).toBe('NOT_FOUND');
    const late = await server.connectAs('root');
    expect((await call(late, kvService.get, { key: 'a' }, 300)).code).not.toBe('NOT_FOUND');
  });

  it('lets in-flight calls finish on close, and rejects new ones', async () => {
    const client = await server.connectAs('root');
    let commit = () => {};
    server.node.proposal = () =>
      new Promise((resolve) => {
        commit = () => resolve({ type: 'set', revision: 1, created: true });
      });
    const pending = call(client, kvService.set, { key: 'a' });
    await until('the proposal', () => server.node.commands[0]);
    await server.listener.close();
    const closing = server.server.close({ idleMs: 3_600_000 });
    commit();
    expect((await pending).code).toBe('OK');
    await closing;
    expect((await call(client, kvService.get, { key: 'a' })).code).toBe('UNAVAILABLE');
  });

  it('terminates a call that outlives the grace period', async () => {
    const client = await server.connectAs('root');
    server.node.proposal = () => new Promise(() => {});
    const pending = call(client, kvService.set, { key: 'a' });
    await until('the proposal', () => server.node.commands[0]);
    await server.listener.close();
    await server.server.close({ idleMs: 50 });
    expect(['UNAVAILABLE', 'CANCELLED']).toContain((await pending).code);
  });

  it('closes cleanly when a client resets its connection during shutdown', async () => {
    const tcp = createConnection({ host: '127.0.0.1', port: server.port, allowHalfOpen: true });
    const [near, far] = duplexPair();
    far.pipe(tcp, { end: false });
    tcp.pipe(far);
    const socket = await handshake({ ...(await server.authority.client('root')), socket: near });
    expect(await aliveAfterRoundTrip(socket)).toBe(true);
    const closing = server.server.close({ idleMs: 5000 });
    // The server sends GOAWAY, then waits for a ping ACK that this client never sends.
    await once(socket, 'data');
    tcp.resetAndDestroy();
    await expect(closing).resolves.toBeUndefined();
  });

  async function handshake(options: ConnectionOptions): Promise<TLSSocket> {
    const socket = connect({
      host: '127.0.0.1',
      port: server.port,
      ALPNProtocols: ['h2'],
      ...options,
    });
    await once(socket, 'secureConnect');
    return socket;
  }

  async function refusedClient(kind: string): Promise<ConnectionOptions> {
    const { authority } = server;
    const ca = authority.certificatePem;
    const name = [{ field: 'CN', value: 'root' }] as const;
    const other = (caName: string) => TestAuthority.create(caName);
    switch (kind) {
      case 'no certificate':
        return { ca };
      case 'self-signed':
        return { ...(await other('root')).self, ca };
      case 'of another CA':
        return { ...(await (await other('other CA')).client('root')), ca };
      case 'another CA of the same name':
        return { ...(await (await other('test CA')).client('root')), ca };
      case 'expired':
        return authority.leaf({ subject: name, now: new Date(Date.now() - 2 * 60 * 60 * 1000) });
      case 'not yet valid':
        return authority.leaf({ subject: name, now: new Date(Date.now() + weekMs) });
      case 'for servers only':
        return authority.leaf({ subject: name, purposes: ['serverAuth'] });
      case 'the CA itself':
        return authority.self;
      default: {
        const ciphers = 'DEFAULT@SECLEVEL=0';
        const root = await authority.client('root');
        return { ...root, ciphers, minVersion: 'TLSv1.1', maxVersion: 'TLSv1.1' };
      }
    }
  }

  async function oddClient(kind: string): Promise<ClientIdentity> {
    const { authority } = server;
    switch (kind) {
      case 'two CNs':
        return authority.leaf({
          subject: [
            { field: 'CN', value: 'root' },
            { field: 'CN', value: 'other' },
          ],
        });
      case 'no CN':
        return authority.leaf({ subject: [{ field: 'O', value: 'root' }] });
      default:
        return authority.client('root\n');
    }
  }
});

/** In TLS 1.3 a client considers itself connected before the server has checked its certificate. */
async function aliveAfterRoundTrip(socket: TLSSocket): Promise<boolean> {
  const answered = new Promise<boolean>((resolve) => {
    socket.once('data', () => resolve(true));
    socket.once('error', () => resolve(false));
    socket.once('close', () => resolve(false));
  });
  const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
  socket.write(Buffer.concat([Buffer.from(preface), Buffer.from('000000040000000000', 'hex')]));
  const alive = await answered;
  return alive;
}
