import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { within } from '../async/within.ts';
import { MokvError, messageOf } from '../errors.ts';
import { errnoCodeOf } from '../files/file-error.ts';
import type { HostPort } from './host-port.ts';
import { dialOptions } from './resolver.ts';

const limits = {
  /** A local address responds immediately, so this applies only if the machine no longer has the address. */
  probeMs: 500,
} as const;

export interface ListenOptions {
  readonly host: string;
  readonly port: number;
  readonly backlog?: number;
}

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'address already in use',
  EACCES: 'the port requires elevated privileges',
  EADDRNOTAVAIL: 'address not available on this machine',
  ENOTFOUND: 'unknown host',
};

const hints: Readonly<Record<string, string>> = {
  EADDRINUSE: "stop the other process, or change this node's rpc-port, bind-addr and metrics-port",
  EADDRNOTAVAIL:
    "listen on 0.0.0.0; a public or NAT address belongs in advertise-addr, and another node's in start-join-addrs",
};

/**
 * Binds a server and resolves with its port, which the OS assigns if it is 0. The caller must handle later server
 * errors, such as running out of file descriptors. Rejects with FILE_PERMISSION for a privileged port, and with CONFIG
 * otherwise.
 */
export async function listenOn(server: Server, options: ListenOptions): Promise<number> {
  await once(server.listen(options), 'listening').catch((error: Error) => {
    throw listenError(options, error);
  });
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : options.port;
}

/** Converts a bind error to a user-facing error. */
export function listenError({ host, port }: ListenOptions, cause: Error): MokvError {
  const errno = errnoCodeOf(cause) ?? '';
  const code = errno === 'EACCES' ? 'FILE_PERMISSION' : 'CONFIG';
  const reason = reasons[errno] ?? messageOf(cause);
  const hint = hints[errno];
  return new MokvError(code, `cannot listen on ${host}:${port}: ${reason}`, { cause, hint });
}

/** Whether an address of this machine accepts TCP connections. */
export async function isListening(address: HostPort): Promise<boolean> {
  const socket = connect(dialOptions(address));
  const connected = await within(limits.probeMs, once(socket, 'connect')).catch(() => undefined);
  socket.destroy();
  return connected !== undefined;
}

/** Returns distinct ports that are currently free on 127.0.0.1. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(
    servers.map((server) => listenOn(server, { host: '127.0.0.1', port: 0 })),
  );
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}
