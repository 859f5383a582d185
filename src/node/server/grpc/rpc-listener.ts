import { readFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { messageOf } from '../../../shared/errors.ts';
import { listenOn } from '../../../shared/listen.ts';
import { type Logger, rateLimitedWarning } from '../../../shared/logger.ts';

const limits = {
  /** The time from accepting a connection to the end of the TLS handshake. */
  handshakeMs: 5000,
  /** The queue is long, so that a flood does not push honest connections out of it. */
  backlog: 4096,
  tcpKeepAliveMs: 30_000,
  /** Connections may take this share of the open files. A node stops when none is left for its log or a snapshot. */
  openFilesShare: 0.75,
} as const;

const firstByte = { raft: 0x01, tls: 0x16 } as const;

/** The methods of HTTP/1.1 begin with these, and the preface of HTTP/2 with P (RFC 9113 §3.4). */
const firstBytesOfHttp = Buffer.from('DGHOP');

/**
 * Takes over a connection. It must call `established` when the peer has proved its identity. Until then the listener
 * closes the connection at its handshake deadline.
 */
export type ConnectionHandler = (socket: Socket, established: () => void) => void;

interface ConnectionLimits {
  readonly connectionsMax: number;
  readonly connectionsPerAddressMax: number;
}

export interface RpcListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly log: Logger;
  readonly limits: ConnectionLimits;
  /** Takes connections that begin with a TLS client hello, which is unread: gRPC. Undefined on a node without TLS. */
  readonly tls?: ConnectionHandler;
  /** Takes connections that begin with HTTP in plain text, which is unread: clients of a node without TLS. */
  readonly http?: ConnectionHandler;
  /** Takes connections whose first byte is 1, which has been read: Raft (raft-wire §1). */
  readonly raft?: ConnectionHandler;
}

interface ConnectionUse {
  /** The configuration key. Under the limit of one address count the connections of the address with most. */
  readonly limit: 'connections-max' | 'connections-per-addr-max';
  readonly open: number;
  readonly max: number;
}

export interface RpcListener {
  readonly port: number;
  connections(): ConnectionUse[];
  /** Accepts no more connections. Those that were handed over stay open. */
  close(): Promise<void>;
}

/**
 * Listens on the RPC port, which Raft and gRPC share, and distinguishes them by the first byte. Other connections are
 * closed. Peers that have not proved their identity can hold a limited number of connections for a limited time.
 * @throws CONFIG if the address cannot be bound, FILE_PERMISSION if the port needs privileges.
 */
export async function listenRpc(options: RpcListenerOptions): Promise<RpcListener> {
  const { host, port, log } = options;
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  const { connectionsMax, connectionsPerAddressMax } = await withinOpenFiles(options.limits, log);
  const connections = new ConnectionsPerAddress();
  const unproven = new Set<Socket>();
  const server = createServer({
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: limits.tcpKeepAliveMs,
  });
  server.maxConnections = connectionsMax;
  server.on('drop', (connection) => {
    warn(
      { peer: connection?.remoteAddress, limit: 'connections-max' },
      'connection refused: too many connections',
    );
  });
  server.on('connection', (socket) => {
    const peer = socket.remoteAddress ?? '';
    socket.on('error', (error) =>
      log.debug({ peer, reason: messageOf(error) }, 'connection failed'),
    );
    if (!connections.take(socket, peer, connectionsPerAddressMax)) {
      warn(
        { peer, limit: 'connections-per-addr-max' },
        'connection refused: too many connections from one address',
      );
      socket.destroy();
      return;
    }
    route(socket, options, warn, untilProven(socket, unproven, warn));
  });
  const bound = await listenOn(server, { host, port, backlog: limits.backlog });
  server.on('error', (error) => warn({ reason: messageOf(error) }, 'connection not accepted'));
  return {
    port: bound,
    connections: () => {
      const { all, most } = connections.count();
      return [
        { limit: 'connections-max', open: all, max: connectionsMax },
        { limit: 'connections-per-addr-max', open: most, max: connectionsPerAddressMax },
      ];
    },
    close: async () => {
      for (const socket of unproven) socket.destroy();
      server.close();
    },
  };
}

/** Lowers both limits alike if the process may not open so many files. Only Linux tells how many it may. */
async function withinOpenFiles(wanted: ConnectionLimits, log: Logger): Promise<ConnectionLimits> {
  const table = await readFile('/proc/self/limits', 'latin1').catch(() => '');
  const openFiles = Number(/^Max open files +(\d+)/m.exec(table)?.[1] ?? Number.POSITIVE_INFINITY);
  const connectionsMax = Math.floor(openFiles * limits.openFilesShare);
  if (connectionsMax >= wanted.connectionsMax) return wanted;
  log.warn(
    { open_files: openFiles, connections: connectionsMax },
    'too few open files for connections-max: raise their hard limit (ulimit -Hn)',
  );
  const share = wanted.connectionsPerAddressMax / wanted.connectionsMax;
  return { connectionsMax, connectionsPerAddressMax: Math.ceil(connectionsMax * share) };
}

/** Limits the connections of one address, so that it cannot use up those of others. */
class ConnectionsPerAddress {
  readonly #taken = new Map<string, number>();

  take(socket: Socket, address: string, max: number): boolean {
    const taken = this.#taken.get(address) ?? 0;
    if (taken >= max) return false;
    this.#taken.set(address, taken + 1);
    socket.once('close', () => this.#release(address));
    return true;
  }

  count(): { readonly all: number; readonly most: number } {
    let all = 0;
    let most = 0;
    for (const taken of this.#taken.values()) {
      all += taken;
      most = Math.max(most, taken);
    }
    return { all, most };
  }

  #release(address: string): void {
    const taken = this.#taken.get(address) ?? 1;
    if (taken > 1) this.#taken.set(address, taken - 1);
    else this.#taken.delete(address);
  }
}

/** Starts the handshake deadline. @returns a function that ends it. */
function untilProven(socket: Socket, unproven: Set<Socket>, warn: Logger['warn']): () => void {
  unproven.add(socket);
  const timer = setTimeout(() => {
    warn({ peer: socket.remoteAddress }, 'connection closed: no handshake in time');
    socket.destroy();
  }, limits.handshakeMs).unref();
  const end = () => {
    clearTimeout(timer);
    unproven.delete(socket);
  };
  socket.once('close', end);
  return end;
}

function route(
  socket: Socket,
  { tls, http, raft }: RpcListenerOptions,
  warn: Logger['warn'],
  established: () => void,
): void {
  socket.once('readable', () => {
    const byte: Buffer | null = socket.read(1);
    const first = byte?.[0];
    if (byte === null || first === undefined) {
      socket.destroy(); // the connection ended before it sent anything
    } else if (first === firstByte.tls && tls !== undefined) {
      socket.unshift(byte);
      tls(socket, established);
    } else if (firstBytesOfHttp.includes(first) && http !== undefined) {
      socket.unshift(byte);
      http(socket, established);
    } else if (first === firstByte.raft && raft !== undefined) {
      raft(socket, established);
    } else {
      warn({ peer: socket.remoteAddress, first }, refusalOf(first, tls !== undefined));
      socket.destroy();
    }
  });
}

function refusalOf(first: number, requiresTls: boolean): string {
  if (requiresTls) {
    return firstBytesOfHttp.includes(first)
      ? 'connection closed: it speaks HTTP in plain text, and this node requires TLS'
      : 'connection closed: neither TLS nor Raft';
  }
  return first === firstByte.tls
    ? 'connection closed: it speaks TLS, and this node runs without (--insecure)'
    : 'connection closed: neither HTTP nor Raft';
}
