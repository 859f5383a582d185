import { createServer, type Socket } from 'node:net';
import { type MokvError, messageOf } from '../../../shared/errors.ts';
import { listenOn } from '../../../shared/net/listen.ts';
import type { Crowd } from '../../pacer/crowd.ts';
import { type Logger, rateLimitedWarning } from '../../runtime/logger.ts';
import {
  type ConnectionLimits,
  ConnectionPlaces,
  type ConnectionUse,
  tooManyConnections,
} from './listener/connection-places.ts';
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
   * Delay before serving a client that evicted another. Evicted clients reconnect and evict in turn, so without the
   * delay one excess client would cause a handshake loop.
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
  readonly crowd: Crowd;
  /** Handles connections that start with a TLS ClientHello, which is left unread. Undefined on a node without TLS. */
  readonly tls?: ConnectionHandler;
  /** Handles plaintext HTTP connections on a node without TLS. No bytes have been consumed. */
  readonly http?: ConnectionHandler;
  /** Handles Raft connections. Their first byte, 0x01, has been consumed (raft-wire §1). */
  readonly raft?: ConnectionHandler;
}

export interface RpcListener {
  readonly port: number;
  connections(): ConnectionUse[];
  /** Stops accepting connections. Established connections stay open. */
  close(): Promise<void>;
}

/**
 * Listens on the RPC port and routes connections to Raft or gRPC by their first byte, closing any others. Connections
 * that have not completed a handshake are limited in number and lifetime.
 * @throws CONFIG if the address cannot be bound, FILE_PERMISSION if the port needs privileges.
 */
export async function listenRpc(options: RpcListenerOptions): Promise<RpcListener> {
  const { host, port, log, crowd } = options;
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  const places = await ConnectionPlaces.within(options.limits, log);
  const entrance: Entrance = {
    ...options,
    warn,
    places,
    handshakes: new HandshakeQueue(crowd),
    unproven: new Set(),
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
    crowd.noteAccepted();
    new Arrival(entrance, socket).route(places.take(socket, peer));
  });
  const bound = await listenOn(server, { host, port, backlog: limits.backlog });
  server.on('error', (error) => warn({ reason: messageOf(error) }, 'connection not accepted'));
  return {
    port: bound,
    connections: () => places.use(),
    close: async () => {
      for (const socket of entrance.unproven) socket.destroy();
      server.close();
    },
  };
}

/** State shared by a listener's pending connections. */
interface Entrance extends Pick<RpcListenerOptions, 'tls' | 'http' | 'raft'> {
  readonly warn: Logger['warn'];
  readonly places: ConnectionPlaces;
  readonly handshakes: HandshakeQueue;
  readonly unproven: Set<Socket>;
}

/** A connection that has not completed its handshake. */
class Arrival {
  readonly #entrance: Entrance;
  readonly #socket: Socket;
  readonly #deadline: NodeJS.Timeout;
  #handshake: Handshake | undefined;

  constructor(entrance: Entrance, socket: Socket) {
    this.#entrance = entrance;
    this.#socket = socket;
    entrance.unproven.add(socket);
    socket.on('close', this.#end);
    this.#deadline = setTimeout(
      () => this.#close('connection closed: no handshake in time'),
      limits.handshakeMs,
    ).unref();
  }

  /** Routes the connection by its first byte. `met` is the connection limit that it exceeds, if any. */
  route(met: ConnectionUse | undefined): void {
    const { tls, http, raft, places } = this.#entrance;
    const socket = this.#socket;
    socket.once('readable', () => {
      const byte: Buffer | null = socket.read(1);
      const first = byte?.[0];
      if (byte === null || first === undefined) {
        socket.destroy(); // the connection ended before it sent anything
      } else if (first === firstByte.tls && tls !== undefined) {
        this.#admit(met, (refusal) => this.#inTurn(byte, () => tls(socket, this.#end, refusal)));
      } else if (firstBytesOfHttp.includes(first) && http !== undefined) {
        socket.unshift(byte);
        this.#admit(met, (refusal) => http(socket, this.#end, refusal));
      } else if (first === firstByte.raft && raft !== undefined) {
        places.leaveSpare(socket); // the Raft transport enforces its own limits
        raft(socket, this.#end);
      } else {
        this.#close(refusalOf(first, tls !== undefined), { first });
      }
    });
  }

  #admit(met: ConnectionUse | undefined, serve: (refusal?: MokvError) => void): void {
    if (met === undefined) {
      serve();
      return;
    }
    const { warn, places } = this.#entrance;
    const socket = this.#socket;
    const whose = met.limit === 'connections-max' ? '' : ' from one address';
    const facts = { peer: socket.remoteAddress, limit: met.limit };
    if (places.takeByEviction(socket, socket.remoteAddress ?? '')) {
      warn(facts, `unauthenticated connection evicted: too many connections${whose}`);
      setTimeout(() => socket.destroyed || serve(), limits.afterEvictionMs).unref();
      return;
    }
    warn(facts, `connection refused: too many connections${whose}`);
    if (places.keepForRefusal(socket, performance.now())) serve(tooManyConnections(met));
    else socket.destroy();
  }

  /**
   * Queues the TLS handshake. Keeps reading in the meantime, because a socket with unread data does not report a
   * disconnect.
   */
  #inTurn(firstOfHello: Buffer, shakeHands: () => void): void {
    const socket = this.#socket;
    let hello = firstOfHello;
    const read = (): void => {
      const more: Buffer | null = hello.length < limits.helloBytesMax ? socket.read() : null;
      if (more !== null) hello = Buffer.concat([hello, more]);
    };
    socket.on('readable', read);
    read();
    this.#handshake = {
      start: () => {
        if (!socket.readable) return; // the client has disconnected
        socket.off('readable', read).unshift(hello);
        shakeHands();
      },
    };
    this.#entrance.handshakes.add(this.#handshake);
  }

  #close(message: string, facts: object = {}): void {
    this.#entrance.warn({ peer: this.#socket.remoteAddress, ...facts }, message);
    this.#socket.destroy();
  }

  readonly #end = (): void => {
    clearTimeout(this.#deadline);
    this.#socket.off('close', this.#end);
    this.#entrance.unproven.delete(this.#socket);
    if (this.#handshake !== undefined) this.#entrance.handshakes.remove(this.#handshake);
  };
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
