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
   * The time from accepting a connection to the end of its handshake, which is as long as the clients of gRPC wait. In a
   * storm both sides are slow, and whoever is cut off comes again.
   */
  handshakeMs: 20_000,
  /** So much is read of a client that waits for its turn. */
  helloBytesMax: 16 * 1024,
  /**
   * A client that has evicted another one waits this long. The evicted one reconnects immediately and evicts the next,
   * so a single client too many would otherwise keep the node busy with handshakes.
   */
  afterEvictionMs: 250,
  /** The queue is long, so that a flood does not push honest connections out of it. */
  backlog: 4096,
  tcpKeepAliveMs: 30_000,
} as const;

const firstByte = { raft: 0x01, tls: 0x16 } as const;

/** The methods of HTTP/1.1 begin with these, and the preface of HTTP/2 with P (RFC 9113 §3.4). */
const firstBytesOfHttp = Buffer.from('DGHOP');

/**
 * Takes over a connection. It must call `established` when the peer has proved its identity. Until then the listener
 * closes the connection at its handshake deadline. With a `refusal`, every call must end with that error.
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
  /** Takes connections that begin with a TLS client hello, which is unread: gRPC. Undefined on a node without TLS. */
  readonly tls?: ConnectionHandler;
  /** Takes connections that begin with HTTP in plain text, which is unread: clients of a node without TLS. */
  readonly http?: ConnectionHandler;
  /** Takes connections whose first byte is 1, which has been read: Raft (raft-wire §1). */
  readonly raft?: ConnectionHandler;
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

/** What the new connections of a port share. */
interface Entrance extends Pick<RpcListenerOptions, 'tls' | 'http' | 'raft'> {
  readonly warn: Logger['warn'];
  readonly places: ConnectionPlaces;
  readonly handshakes: HandshakeQueue;
  readonly unproven: Set<Socket>;
}

/** A connection until the other side has proved its identity. */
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

  /** Hands the connection over by its first byte. `met` is the limit that it is beyond. */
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
        places.leaveSpare(socket); // the transport has limits of its own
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

  /** The client's hello is read while it waits, because a socket with unread bytes does not tell that it has ended. */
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
        if (!socket.readable) return; // the client has just left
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
