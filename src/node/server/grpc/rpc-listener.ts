import { createServer, type Socket } from 'node:net';
import { type MokvError, messageOf } from '../../../shared/errors.ts';
import { listenOn } from '../../../shared/net/listen.ts';
import { type Logger, rateLimitedWarning } from '../../runtime/logger.ts';
import type { ConnectionScheduler } from '../../runtime/pacer/connection-scheduler.ts';
import {
  type ConnectionLimits,
  ConnectionSlots,
  type ConnectionUsage,
  tooManyConnections,
} from './listener/connection-slots.ts';
import { type Handshake, HandshakeQueue } from './listener/handshake-queue.ts';

const limits = {
  /**
   * Timeout from accept to the end of the handshake, matching the gRPC client connect timeout. A shorter one would only
   * cause more reconnects during a connection storm.
   */
  handshakeMs: 20_000,
  /** Maximum bytes buffered from a client that is queued for its handshake. */
  helloBytesMax: 16 * 1024,
  /**
   * Delay before serving a connection that was admitted at the connection limit by evicting an unauthenticated
   * connection. The evicted client reconnects and evicts another, so without the delay a single excess client would
   * cause a tight loop of handshakes.
   */
  afterEvictionMs: 250,
  /** A large accept backlog keeps a flood from crowding out legitimate connections. */
  backlog: 4096,
  tcpKeepAliveMs: 30_000,
} as const;

const firstByte = { raft: 0x01, tls: 0x16 } as const;

/** First letters of the HTTP/1.1 methods. The HTTP/2 preface also starts with P (RFC 9113 §3.4). */
const firstBytesOfHttp = Buffer.from('DGHOP');

/**
 * Takes over a connection. Must call `established` once the handshake completes, or the listener closes the connection
 * at the handshake deadline. If `refusal` is set, every call must fail with that error.
 */
export type ConnectionHandler = (
  socket: Socket,
  established: () => void,
  refusal?: MokvError,
) => void;

export interface RpcListenerOptions {
  readonly host: string;
  readonly port: number;
  readonly log: Logger;
  readonly limits: ConnectionLimits;
  readonly scheduler: ConnectionScheduler;
  /** Handles connections that start with a TLS ClientHello, which is left unread. Undefined on a node without TLS. */
  readonly tls?: ConnectionHandler;
  /** Handles plaintext HTTP connections on a node without TLS. No bytes have been consumed. */
  readonly http?: ConnectionHandler;
  /** Handles Raft connections. Their first byte, 0x01, has been consumed (raft-wire §1). */
  readonly raft?: ConnectionHandler;
}

export interface RpcListener {
  readonly port: number;
  connections(): ConnectionUsage[];
  /** Stops accepting connections. Established connections stay open. */
  close(): Promise<void>;
}

/**
 * Listens on the RPC port and routes connections to Raft or gRPC by their first byte, closing any others. Connections
 * that have not completed a handshake are limited in number and lifetime.
 * @throws CONFIG if the address cannot be bound, FILE_PERMISSION if the port needs privileges.
 */
export async function listenRpc(options: RpcListenerOptions): Promise<RpcListener> {
  const { host, port, log, scheduler } = options;
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  const slots = await ConnectionSlots.create(options.limits, log);
  const listener: ListenerState = {
    ...options,
    warn,
    slots,
    handshakes: new HandshakeQueue(scheduler),
    pending: new Set(),
  };
  const server = createServer({
    noDelay: true,
    keepAlive: true,
    keepAliveInitialDelay: limits.tcpKeepAliveMs,
  });
  server.on('connection', (socket) => {
    const peer = socket.remoteAddress ?? '';
    socket.on('error', (error) =>
      log.debug({ peer, reason: messageOf(error) }, 'connection failed'),
    );
    scheduler.noteAccepted();
    new PendingConnection(listener, socket).route(slots.take(socket, peer));
  });
  const bound = await listenOn(server, { host, port, backlog: limits.backlog });
  server.on('error', (error) => warn({ reason: messageOf(error) }, 'connection not accepted'));
  return {
    port: bound,
    connections: () => slots.usage(),
    close: async () => {
      for (const socket of listener.pending) socket.destroy();
      server.close();
    },
  };
}

/** State shared by a listener's pending connections. */
interface ListenerState extends Pick<RpcListenerOptions, 'tls' | 'http' | 'raft'> {
  readonly warn: Logger['warn'];
  readonly slots: ConnectionSlots;
  readonly handshakes: HandshakeQueue;
  readonly pending: Set<Socket>;
}

/** A connection that has not completed its handshake. */
class PendingConnection {
  readonly #listener: ListenerState;
  readonly #socket: Socket;
  readonly #deadline: NodeJS.Timeout;
  #handshake: Handshake | undefined;

  constructor(listener: ListenerState, socket: Socket) {
    this.#listener = listener;
    this.#socket = socket;
    listener.pending.add(socket);
    socket.on('close', this.#end);
    this.#deadline = setTimeout(
      () => this.#close('connection closed: no handshake in time'),
      limits.handshakeMs,
    ).unref();
  }

  /** Routes the connection by its first byte. `limitReached` is the connection limit that it exceeds, if any. */
  route(limitReached: ConnectionUsage | undefined): void {
    const { tls, http, raft, slots } = this.#listener;
    const socket = this.#socket;
    socket.once('readable', () => {
      const byte: Buffer | null = socket.read(1);
      const first = byte?.[0];
      if (byte === null || first === undefined) {
        socket.destroy(); // the connection ended before it sent anything
      } else if (first === firstByte.tls && tls !== undefined) {
        this.#admit(limitReached, (refusal) =>
          this.#queueHandshake(byte, () => tls(socket, this.#end, refusal)),
        );
      } else if (firstBytesOfHttp.includes(first) && http !== undefined) {
        socket.unshift(byte);
        this.#admit(limitReached, (refusal) => http(socket, this.#end, refusal));
      } else if (first === firstByte.raft && raft !== undefined) {
        slots.releaseSpare(socket); // the Raft transport enforces its own limits
        raft(socket, this.#end);
      } else {
        this.#close(wrongProtocolMessage(first, tls !== undefined), { first });
      }
    });
  }

  #admit(limitReached: ConnectionUsage | undefined, serve: (refusal?: MokvError) => void): void {
    if (limitReached === undefined) {
      serve();
      return;
    }
    const { warn, slots } = this.#listener;
    const socket = this.#socket;
    const scope = limitReached.limit === 'connections-max' ? '' : ' from one address';
    const logFields = { peer: socket.remoteAddress, limit: limitReached.limit };
    if (slots.takeByEviction(socket, socket.remoteAddress ?? '')) {
      warn(logFields, `unauthenticated connection evicted: too many connections${scope}`);
      setTimeout(() => socket.destroyed || serve(), limits.afterEvictionMs).unref();
      return;
    }
    warn(logFields, `connection refused: too many connections${scope}`);
    if (slots.holdForRejection(socket, performance.now())) serve(tooManyConnections(limitReached));
    else socket.destroy();
  }

  /**
   * Queues the TLS handshake. Keeps reading in the meantime, because a socket with unread data does not report a
   * disconnect.
   */
  #queueHandshake(firstOfHello: Buffer, startHandshake: () => void): void {
    const socket = this.#socket;
    let hello = firstOfHello;
    const read = (): void => {
      while (hello.length < limits.helloBytesMax) {
        const more: Buffer | null = socket.read();
        if (more === null) return;
        hello = Buffer.concat([hello, more]);
      }
    };
    socket.on('readable', read);
    read();
    this.#handshake = {
      start: () => {
        if (!socket.readable) return; // the client has disconnected
        socket.off('readable', read).unshift(hello);
        startHandshake();
      },
    };
    this.#listener.handshakes.add(this.#handshake);
  }

  #close(message: string, logFields: object = {}): void {
    this.#listener.warn({ peer: this.#socket.remoteAddress, ...logFields }, message);
    this.#socket.destroy();
  }

  readonly #end = (): void => {
    clearTimeout(this.#deadline);
    this.#socket.off('close', this.#end);
    this.#listener.pending.delete(this.#socket);
    if (this.#handshake !== undefined) this.#listener.handshakes.remove(this.#handshake);
  };
}

function wrongProtocolMessage(first: number, requiresTls: boolean): string {
  if (requiresTls) {
    return firstBytesOfHttp.includes(first)
      ? 'connection closed: it speaks HTTP in plain text, and this node requires TLS'
      : 'connection closed: neither TLS nor Raft';
  }
  return first === firstByte.tls
    ? 'connection closed: it speaks TLS, and this node runs without (--insecure)'
    : 'connection closed: neither HTTP nor Raft';
}
