import { once } from 'node:events';
import { createServer, type Server } from 'node:net';
import { MokvError, messageOf } from '../errors.ts';
import { errnoCodeOf } from '../files/file-error.ts';

export interface ListenOptions {
  readonly host: string;
  readonly port: number;
  readonly backlog?: number;
}

const reasons: Readonly<Record<string, string>> = {
  EADDRINUSE: 'another process listens there',
  EACCES: 'the port needs privileges',
  EADDRNOTAVAIL: 'this machine has no such address',
  ENOTFOUND: 'the host name is unknown',
};

const takenHint =
  'stop it, or give this node addresses of its own: rpc-port, bind-addr and metrics-port';

/**
 * Binds a server and resolves with its port, which the system chooses for port 0. The caller must listen for later
 * errors of the server, such as running out of file descriptors. Rejects with CONFIG if the address cannot be bound,
 * and with FILE_PERMISSION if the port needs privileges.
 */
export async function listenOn(server: Server, options: ListenOptions): Promise<number> {
  await new Promise<void>((resolve, reject) => {
    const refuse = (error: Error) => reject(listenError(options, error));
    server.once('error', refuse);
    server.listen(options, () => {
      server.off('error', refuse);
      resolve();
    });
  });
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : options.port;
}

/** Explains to the user why an address could not be bound. */
export function listenError({ host, port }: ListenOptions, cause: Error): MokvError {
  const errno = errnoCodeOf(cause) ?? '';
  const code = errno === 'EACCES' ? 'FILE_PERMISSION' : 'CONFIG';
  const reason = reasons[errno] ?? messageOf(cause);
  const hint = errno === 'EADDRINUSE' ? takenHint : undefined;
  return new MokvError(code, `cannot listen on ${host}:${port}: ${reason}`, { cause, hint });
}

/** Ports of 127.0.0.1 on which nobody listens now, all different. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(
    servers.map((server) => listenOn(server, { host: '127.0.0.1', port: 0 })),
  );
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}
