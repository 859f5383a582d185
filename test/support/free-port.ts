import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:net';

/** As many again follow for the claims. All are below the ports that Linux gives to outgoing connections. */
const range = { first: 15_000, count: 8500 } as const;

/**
 * Ports of 127.0.0.1 that are free for TCP and UDP, all different, and that stay free while their owner is
 * down: neither the system nor another test gives them away.
 */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, () => freePortRange(1)));
}

/** The first of so many such ports in a row. */
export async function freePortRange(count: number): Promise<number> {
  for (;;) {
    const first = range.first + Math.floor(Math.random() * (range.count - count));
    const ports = Array.from({ length: count }, (_, at) => first + at);
    const taken = ports.map(async (port) => (await claim(port)) && isFree(port));
    if ((await Promise.all(taken)).every(Boolean)) return first;
  }
}

/** Binds the twin of a port until this process ends, so that every other claim of it fails. */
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
