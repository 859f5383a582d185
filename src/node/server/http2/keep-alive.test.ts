import { once } from 'node:events';
import { connect } from 'node:http2';
import {
  type AddressInfo,
  connect as connectTcp,
  createServer,
  type Server,
  type Socket,
} from 'node:net';
import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { greeting } from '../../../../test/support/transport/http2-frames.ts';
import { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import { Http2Socket } from './http2-socket.ts';

const pingMs = 25_000;
const hourMs = 3_600_000;

describe('Http2Socket keepalive', () => {
  let server: Server;
  let port: number;
  let settled: Promise<Socket>;

  beforeEach(async () => {
    const { promise, resolve } = Promise.withResolvers<Socket>();
    settled = promise;
    server = createServer((socket) => {
      socket.on('error', () => {}); // expected when clients are disconnected
      new Http2Socket(socket, new ConnectionScheduler(), {
        opened: () => {},
        unrequestedBytesMax: () => 2 ** 24,
        settingsReceived: () => resolve(socket),
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    port = (server.address() as AddressInfo).port;
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval'] });
  });

  afterEach(() => {
    vi.useRealTimers();
    server.close();
  });

  it('waits two hours for a stalled client that does not acknowledge pings', async () => {
    const client = connectTcp(port, '127.0.0.1');
    client.resume();
    client.write(greeting);
    const socket = await settled;
    vi.advanceTimersByTime(2 * hourMs);
    expect(socket.destroyed).toBe(false);
    vi.advanceTimersByTime(pingMs);
    expect(socket.destroyed).toBe(true);
    await once(client, 'close');
  });

  it('clears its timers when a connection closes with a ping outstanding', async () => {
    const client = connectTcp(port, '127.0.0.1');
    client.write(greeting);
    const socket = await settled;
    vi.advanceTimersByTime(pingMs);
    expect(vi.getTimerCount()).toBeGreaterThan(0);
    client.destroy();
    await once(socket, 'close');
    expect(vi.getTimerCount()).toBe(0);
  });

  it("keeps a responsive client's connection and call open for days", async () => {
    const session = connect(`http://127.0.0.1:${port}`);
    const goAway = vi.fn();
    session.on('goaway', goAway);
    const call = session.request({ ':method': 'POST' });
    const socket = await settled;
    for (let hour = 0; hour < 72; hour += 1) {
      const { bytesRead } = socket;
      vi.advanceTimersByTime(hourMs);
      while (!socket.destroyed && socket.bytesRead === bytesRead) await setImmediate();
    }
    expect([socket.destroyed, call.closed, goAway.mock.calls]).toEqual([false, false, []]);
    session.destroy();
  });
});
