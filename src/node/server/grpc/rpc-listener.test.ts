import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { CapturedLog } from '../../../../test/support/captured-log.ts';
import { until } from '../../../../test/support/poll.ts';
import { call, TestServer } from '../../../../test/support/server/test-server.ts';
import { kvService } from '../../../api/services.ts';
import { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import { listenRpc, type RpcListener } from './rpc-listener.ts';

const limits = { connectionsMax: 40, connectionsPerAddressMax: 32 };

describe('listenRpc', () => {
  const log = new CapturedLog();
  let listener: RpcListener;
  const raft: { socket: Socket; established: () => void }[] = [];

  beforeEach(async () => {
    log.lines.length = 0;
    raft.length = 0;
    listener = await listenRpc({
      scheduler: new ConnectionScheduler(),
      host: '127.0.0.1',
      port: 0,
      limits,
      log,
      tls: (socket, _, refusal) => socket.end(refusal?.message ?? 'tls'),
      raft: (socket, established) => raft.push({ socket, established }),
    });
  });

  afterEach(() => listener.close());

  it('dispatches TLS connections intact and Raft connections without their first byte', async () => {
    const tls = connect(listener.port, '127.0.0.1').setEncoding('latin1');
    tls.write(Buffer.from([0x16, 3, 1]));
    expect(await once(tls, 'data')).toEqual(['tls']);
    const peer = connect(listener.port, '127.0.0.1');
    peer.write(Buffer.from([1, 0x16, 3]));
    const { socket } = await until('the Raft connection', () => raft[0]);
    expect(await once(socket, 'data')).toEqual([Buffer.from([0x16, 3])]);
    peer.destroy();
    tls.destroy();
  });

  it.each([
    [
      'GET / HTTP/1.1\r\n\r\n',
      'connection closed: it speaks HTTP in plain text, and this node requires TLS',
    ],
    [
      'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n',
      'connection closed: it speaks HTTP in plain text, and this node requires TLS',
    ],
    ['\0\0\0', 'connection closed: neither TLS nor Raft'],
  ])('closes a connection that begins with %j, with one log line', async (text, message) => {
    await closed(connect(listener.port, '127.0.0.1'), text);
    expect(log.lines.filter(({ level }) => level === 'warn')).toEqual([
      {
        level: 'warn',
        facts: { peer: '127.0.0.1', first: text.charCodeAt(0) },
        message,
      },
    ]);
  });

  it('warns once a second at most, and counts the rest', async () => {
    for (let count = 0; count < 20; count += 1) {
      await closed(connect(listener.port, '127.0.0.1'), 'GET /');
    }
    expect(log.lines.filter(({ level }) => level === 'warn').length).toBeLessThan(3);
  });

  it('reports an address that is already in use', async () => {
    await expect(
      listenRpc({
        scheduler: new ConnectionScheduler(),
        host: '127.0.0.1',
        port: listener.port,
        limits,
        log,
        tls: () => {},
      }),
    ).rejects.toMatchObject({
      code: 'CONFIG',
      message: `cannot listen on 127.0.0.1:${listener.port}: address already in use`,
    });
    await expect(
      listenRpc({
        scheduler: new ConnectionScheduler(),
        host: '192.0.2.1',
        port: 0,
        limits,
        log,
        tls: () => {},
      }),
    ).rejects.toMatchObject({
      code: 'CONFIG',
      message: 'cannot listen on 192.0.2.1:0: address not available on this machine',
    });
  });

  it.each([
    ['connections-per-addr-max', 1, limits.connectionsPerAddressMax],
    ['connections-max', 2, limits.connectionsMax],
  ])('rejects a client beyond %s, but accepts a peer', async (limit, addresses, max) => {
    const dial = (index: number) =>
      connect({
        port: listener.port,
        host: '127.0.0.1',
        localAddress: `127.0.0.${1 + (index % addresses)}`,
      });
    const taken = Array.from({ length: max }, (_, index) => dial(index));
    for (const socket of taken) socket.write(Buffer.from([1]));
    await until('the connections within the limit', () => raft[max - 1]);
    const [client, peer] = [dial(max), dial(max)];
    taken.push(client, peer);
    client.write(Buffer.from([0x16]));
    expect(`${await once(client, 'data')}`).toContain(`the maximum allowed by ${limit}`);
    peer.write(Buffer.from([1]));
    await until('the peer', () => raft[max]);
    expect(log.lines).toMatchObject([{ level: 'warn', facts: { limit } }]);
    for (const socket of taken) socket.destroy();
  });

  it('reuses the slot of a closed connection', async () => {
    const server = await TestServer.start({
      policy: 'p, root, *, consume\n',
      connectionsPerAddressMax: 16,
    });
    const { ca, cert, key } = await server.authority.client('root');
    for (let round = 0; round < 3; round += 1) {
      const sockets = Array.from({ length: 10 }, () =>
        connectTls({ port: server.port, host: '127.0.0.1', ca, cert, key, ALPNProtocols: ['h2'] }),
      );
      await Promise.all(sockets.map((socket) => once(socket, 'secureConnect')));
      for (const socket of sockets) socket.destroy();
      await Promise.all(sockets.map((socket) => once(socket, 'close')));
      await until('the server to see them close', () => server.connections === 0 || undefined);
    }
    expect(server.log.lines.filter(({ message }) => message.includes('too many'))).toEqual([]);
    await server.stop();
  });
});

describe('the handshake deadline', () => {
  beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }));
  afterEach(() => void vi.useRealTimers());

  it('closes silent connections and unfinished handshakes after 20 seconds', async () => {
    const raft: (() => void)[] = [];
    const sockets: Socket[] = [];
    const log = new CapturedLog();
    const timeouts = () =>
      log.lines.filter(({ message }) => message.includes('no handshake in time'));
    const listener = await listenRpc({
      scheduler: new ConnectionScheduler(),
      host: '127.0.0.1',
      port: 0,
      limits,
      log,
      tls: () => {},
      raft: (socket, established) => {
        sockets.push(socket);
        raft.push(established);
      },
    });

    const silent = connect(listener.port, '127.0.0.1');
    const stalled = connect(listener.port, '127.0.0.1');
    stalled.write(Buffer.from([1]));
    await until('the first Raft connection', () => raft[0]);
    const proven = connect(listener.port, '127.0.0.1');
    proven.write(Buffer.from([1]));
    const established = await until('the second Raft connection', () => raft[1]);
    established();
    vi.advanceTimersByTime(19_999);
    expect(timeouts()).toEqual([]);
    vi.advanceTimersByTime(1);
    expect(timeouts()).not.toEqual([]);
    expect(sockets.map(({ destroyed }) => destroyed)).toEqual([true, false]);
    await Promise.all([closed(silent), closed(stalled)]);
    expect(proven.readyState).toBe('open');
    proven.destroy();
    await listener.close();
  });

  it('closes 3000 idle connections and serves others meanwhile', async () => {
    const server = await TestServer.start({ policy: 'p, root, *, consume\n', host: '0.0.0.0' });
    const root = await server.authority.client('root');
    const idle = Array.from({ length: 3000 }, () =>
      connect({ port: server.port, host: '127.0.0.2', localAddress: '127.0.0.2' }),
    );
    const allClosed = Promise.all(idle.map((socket) => closed(socket)));
    const answer = await call(server.connect(root), kvService.get, { key: 'a' });
    expect(answer.code).toBe('NOT_FOUND');
    vi.advanceTimersByTime(20_000);
    await allClosed;
    await server.stop();
  });
});

async function closed(socket: Socket, text?: string): Promise<void> {
  socket.on('error', () => {}); // a reset also counts as closed
  socket.resume();
  if (text !== undefined) socket.write(text);
  if (!socket.closed) await once(socket, 'close');
}
