import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** A second range of the same size follows, for reservations. Both are below Linux's ephemeral port range. */
const range = { first: 15_000, count: 8500 } as const;

/**
 * Returns distinct ports on 127.0.0.1 that are free for both TCP and UDP. Neither the OS nor another test will allocate
 * them, so they stay free while a node is down.
 */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, () => freePortRange(1)));
}

/** Reserves `count` consecutive free ports and returns the first. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    // `Math.random` is seeded, so all workers would try the same ports.
    const first = range.first + randomInt(range.count - count);
    const ports = Array.from({ length: count }, (_, at) => first + at);
    const taken = ports.map(async (port) => (await claim(port)) && isFree(port));
    if ((await Promise.all(taken)).every(Boolean)) return first;
  }
}

/** Reserves a port against other tests by binding `port + range.count` until this process exits. */
async function claim(port: number): Promise<boolean> {
  const socket = createSocket('udp4').unref();
  try {
    await once(socket.bind(port + range.count, '127.0.0.1'), 'listening');
    return true;
  } catch {
    socket.close();
    return false;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  const socket = createSocket('udp4');
  try {
    server.listen(port, '127.0.0.1');
    await once(server, 'listening');
    socket.bind(port, '127.0.0.1');
    await once(socket, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
    socket.close();
  }
}
