import { createServer } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { listenOn } from '../../shared/net/listen.ts';
import { ConnectionPool } from './connection-pool.ts';

it.each([
  [
    'its server is removed from the list',
    (pool: ConnectionPool) => pool.keepOnly(new Set()),
    'UNAVAILABLE',
  ],
  ['the client is closed', (pool: ConnectionPool) => pool.close(), 'CANCELLED'],
])('fails a call that is waiting for a connection when %s', async (_, happen, code) => {
  const silent = createServer((socket) => socket.resume());
  onTestFinished(() => void silent.close());
  const port = await listenOn(silent, { host: '127.0.0.1', port: 0 });
  const pool = new ConnectionPool('insecure', undefined);
  const opened = pool.open(
    { host: '127.0.0.1', port },
    { perfDeadline: performance.now() + 30_000 },
  );
  happen(pool);
  await expect(opened).rejects.toMatchObject({ code });
});

it('forgets the oldest servers once it knows too many', async () => {
  const pool = new ConnectionPool('insecure', undefined);
  const call = { perfDeadline: performance.now() + 30_000, signal: AbortSignal.abort() };
  for (let last = 1; last <= 300; last += 1) {
    const host = `127.0.${last >> 8}.${last & 255}`;
    await expect(pool.open({ host, port: 1 }, call)).rejects.toThrow();
  }
  expect([pool.get('127.0.0.1:1'), pool.get('127.0.1.44:1')].map(Boolean)).toEqual([false, true]);
  pool.close();
});
