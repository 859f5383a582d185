import { connect, createServer, type Server, type Socket } from 'node:net';
import type { HostPort } from '../../../src/shared/net/host-port.ts';
import { listenOn } from '../../../src/shared/net/listen.ts';

/** Forwards connections from a port of this machine to another address, as a router or a container host does. */
export class PortForward {
  readonly endpoint: string;
  /** The target for new connections. Multiple targets are used round-robin, as by a load balancer. */
  target: HostPort | readonly HostPort[];
  connections = 0;
  /** Accepts new connections but forwards nothing, as a stopped process does. */
  isHung = false;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(server: Server, target: PortForward['target']) {
    const address = server.address();
    if (address === null || typeof address === 'string') throw new Error('no port');
    this.endpoint = `${address.address}:${address.port}`;
    this.target = target;
    this.#server = server;
    server.on('connection', (socket) => this.#pass(socket));
  }

  static async to(
    target: PortForward['target'],
    host = '127.0.0.1',
    port = 0,
  ): Promise<PortForward> {
    const server = createServer();
    await listenOn(server, { host, port });
    return new PortForward(server, target);
  }

  /** Stops forwarding on all open connections, or the oldest `count`, simulating a link that drops every packet. */
  freeze(count = this.#sockets.size): void {
    for (const socket of [...this.#sockets].slice(0, 2 * count)) socket.unpipe();
  }

  /** Closes all open connections. */
  drop(): void {
    for (const socket of this.#sockets) socket.destroy();
  }

  close(): void {
    this.#server.close();
    this.drop();
  }

  #pass(inner: Socket): void {
    const targets = [this.target].flat();
    const outer = connect(targets[this.connections % targets.length] ?? { port: 0 });
    this.connections += 1;
    for (const [from, to] of [
      [inner, outer],
      [outer, inner],
    ] as const) {
      this.#sockets.add(from);
      if (!this.isHung) from.setNoDelay().pipe(to);
      from.on('error', () => to.destroy());
      from.once('close', () => {
        to.destroy();
        this.#sockets.delete(from);
      });
    }
  }
}
