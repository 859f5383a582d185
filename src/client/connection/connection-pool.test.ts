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
  const opened = pool.open({ host: '127.0.0.1', port }, { deadline: Date.now() + 30_000 });
  happen(pool);
  await expect(opened).rejects.toMatchObject({ code });
});
