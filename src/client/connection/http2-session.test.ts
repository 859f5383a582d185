import { once } from 'node:events';
import { type ClientHttp2Stream, createServer, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { PortForward } from '../../../test/support/processes/port-forward.ts';
import { parseEndpoint } from '../../shared/net/host-port.ts';
import { Http2Session, type StreamKind } from './http2-session.ts';

let link: PortForward;
let session: Http2Session;
let pings: number;
let served: ServerHttp2Stream;

beforeEach(async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  pings = 0;
  const server = createServer();
  server.on('session', (own) => own.on('ping', () => (pings += 1)));
  server.on('stream', (stream: ServerHttp2Stream) => {
    served = stream.on('error', () => undefined);
    stream.respond();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  link = await PortForward.to({ host: '127.0.0.1', port: (server.address() as AddressInfo).port });
  session = new Http2Session(parseEndpoint(link.endpoint), 'insecure', 10_000);
  await session.attempt;
});

afterEach(() => {
  link.close();
  vi.useRealTimers();
});

it('fails watches after 4 s of silence, and other calls after 15 s', async () => {
  const [watch, other] = [await open('watch'), await open('short')];
  link.freeze();
  await seconds(4);
  expect(watch.destroyed).toBe(false);
  await seconds(1);
  expect(watch.errored?.message).toBe(`${link.endpoint} is not responding`);
  expect(session.state).toBe('retired');
  await seconds(10);
  expect(other.destroyed).toBe(false);
  await seconds(1);
  expect(other.destroyed).toBe(true);
});

it('lets a call finish after GOAWAY, when pings cannot be sent', async () => {
  const [watch, other] = [await open('watch'), await open('short')];
  served.session?.goaway(0, served.id);
  while (session.state !== 'retired') await nextTurn();
  await seconds(20);
  expect(watch.errored?.message).toBe(`${link.endpoint} is closing the connection`);
  expect([other.destroyed, session.wasUnresponsive]).toEqual([false, false]);
});

it('keeps any number of idle watches alive with one ping every 2 s', async () => {
  const watches = [await open('watch'), await open('watch'), await open('watch')];
  for (let round = 1; round <= 5; round += 1) {
    await seconds(2);
    // Make a round trip to ensure that the ping ack has arrived.
    await open('short');
    expect(pings).toBe(round);
  }
  expect(watches.filter(({ destroyed }) => destroyed)).toEqual([]);
});

it('counts any received byte as activity, even if unread', async () => {
  const watch = await open('watch');
  watch.pause().read(0);
  for (let bytes = 1; bytes <= 10; bytes += 1) {
    served.write('x');
    while (watch.readableLength < bytes) await nextTurn();
    await seconds(1);
  }
  expect({ pings, isEnded: watch.destroyed }).toEqual({ pings: 0, isEnded: false });
});

it('does not count idle time before its first watch', async () => {
  await open('long-lived');
  await seconds(9);
  link.freeze();
  const watch = session.open({}, 'watch')?.on('error', () => undefined);
  await seconds(3);
  expect(watch?.destroyed).toBe(false);
});

async function open(kind: StreamKind): Promise<ClientHttp2Stream> {
  const stream = session.open({ ':method': 'POST' }, kind) ?? expect.fail('the session is over');
  await once(
    stream.on('error', () => undefined),
    'response',
  );
  return stream;
}

async function seconds(count: number): Promise<void> {
  for (let second = 0; second < count; second += 1) {
    vi.advanceTimersByTime(1000);
    await nextTurn();
  }
}
