import { constants } from 'node:crypto';
import { Socket } from 'node:net';
import { createServer, type TLSSocket, type TlsOptions } from 'node:tls';
import { type MokvError, messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { defectOf } from '../../../shared/net/certificate-validity.ts';
import { type Logger, rateLimitedWarning } from '../../runtime/logger.ts';
import type { TlsCredentials } from '../access/tls-credentials.ts';
import type { Gate } from './call-context.ts';
import { CallServer, type ServeHttp } from './call-server.ts';
import { drain, type Grace } from './drain.ts';
import { type Shown, ShownCertificates } from './listener/shown-certificates.ts';
import { type Rpc, refuseBy } from './rpc.ts';
import type { ConnectionHandler } from './rpc-listener.ts';

const limits = {
  /**
   * Chunk size for feeding the ClientHello to TLS. Must be smaller than Node's initial TLS input buffer (see
   * `withHelloInPieces`).
   */
  helloPieceBytes: 1000,
} as const;

export interface PlainGrpcServerOptions {
  readonly rpcs: readonly Rpc[];
  /** Handlers for HTTP endpoints such as /health, which are not part of a gRPC service. */
  readonly probes?: readonly Rpc[];
  /** Serves the requests that are not gRPC. */
  readonly gateway: ServeHttp;
  readonly gate: Gate;
  readonly log: Logger;
}

export interface GrpcServerOptions extends PlainGrpcServerOptions {
  readonly credentials: TlsCredentials;
  /**
   * Returns an error to reject a verified certificate, e.g. because it was revoked. Every call on the connection then
   * fails with that error.
   */
  readonly refusalOf?: (socket: TLSSocket, shown: Shown) => MokvError | undefined;
}

export interface PlainGrpcServer {
  /** Serves a connection from which nothing has been read yet. */
  readonly accept: ConnectionHandler;
  /** Waits for the calls in flight as long as `grace` allows, then closes the remaining connections. */
  close(grace: Grace): Promise<void>;
}

export interface GrpcServer extends PlainGrpcServer {
  /** Applies new credentials to future connections. Existing connections are unaffected. */
  replaceCredentials(credentials: TlsCredentials): void;
}

/**
 * Serves gRPC over TLS on sockets from a listener. Sessions are never resumed, because a resumed session would
 * skip the verification of the client's certificate.
 */
export function startGrpcServer(options: GrpcServerOptions): GrpcServer {
  const { log } = options;
  const server = callServerOf(options);
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  const refuse = certificateRefusal(log);
  const sockets = new Set<TLSSocket>();
  const handshakes = new Map<string, { established(): void; refusal: MokvError | undefined }>();
  const certificates = new ShownCertificates();
  const callers = new WeakMap<TLSSocket, { peer: string | undefined; shown: Shown | undefined }>();
  const listening: TlsOptions = {
    ...tlsOptions(options.credentials),
    requestCert: true,
    rejectUnauthorized: !options.gate.users?.takesTokens,
    // This is the only hook where Node exposes the socket before the handshake completes. Afterwards, a rejected socket
    // no longer has its certificate or remote address, and an accepted one has lost its CA chain.
    ALPNCallback(this: TLSSocket, { protocols }) {
      this.prependOnceListener('secure', () =>
        callers.set(this, { peer: this.remoteAddress, shown: certificates.of(this) }),
      );
      return ['h2', 'http/1.1'].find((protocol) => protocols.includes(protocol));
    },
  };
  const tls = createServer(listening, (socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', (error) => log.debug({ reason: messageOf(error) }, 'connection failed'));
    const shown = callers.get(socket)?.shown ?? certificates.of(socket);
    // With token auth the client certificate is optional, but an invalid one is always rejected.
    if (shown && !socket.authorized) return refuse(socket, socket.remoteAddress, shown);
    const name = remoteName(socket);
    const handshake = handshakes.get(name);
    handshakes.delete(name);
    handshake?.established();

    const auth = shown ? { sslPeerCertificate: shown.fields } : {};
    const refusal = (shown && options.refusalOf?.(socket, shown)) ?? handshake?.refusal;
    const protocol = socket.alpnProtocol === 'h2' ? 'h2' : 'http/1.1';
    server.accept(socket, protocol, { ...auth, refusal });
  });
  tls.on('tlsClientError', (error, socket) => {
    const { peer = socket.remoteAddress, shown } = callers.get(socket) ?? {};
    if (socket.authorizationError) refuse(socket, peer, shown);
    // Resets are routine: the CLI disconnects mid-handshake when another node responds first.
    else if (errnoCodeOf(error) === 'ECONNRESET')
      log.debug({ peer, reason: messageOf(error) }, 'connection failed');
    else warn({ peer, reason: messageOf(error) }, refused);
    socket.destroy();
  });
  return {
    accept: (socket, established, refusal) => {
      const name = remoteName(socket);
      handshakes.set(name, { established, refusal });
      socket.on('close', () => handshakes.delete(name));
      tls.emit('connection', withHelloInPieces(socket));
    },
    replaceCredentials: (credentials) => tls.setSecureContext(tlsOptions(credentials)),
    close: (grace) => drain(server, sockets, grace),
  };
}

const refused = 'TLS handshake refused';

/** Rejects a certificate. The warning has its own rate limit, so that port scans cannot suppress it. */
function certificateRefusal(
  log: Logger,
): (socket: TLSSocket, peer?: string, shown?: Shown) => void {
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  return (socket, peer, shown) => {
    warn(
      { peer, reason: defectOf(shown?.fields ?? {}, `${socket.authorizationError}`, Date.now()) },
      refused,
    );
    socket.destroy();
  };
}

/**
 * Feeds the buffered ClientHello to TLS in small reads. If one read fills Node's initial buffer, as most ClientHellos
 * do, Node allocates another 16 KiB for the life of the connection, a quarter of its total memory.
 */
function withHelloInPieces(socket: Socket): Socket {
  socket.read = readPiece;
  return socket;
}

function readPiece(
  this: Socket,
  bytes = Math.min(this.readableLength, limits.helloPieceBytes),
): Buffer | null {
  return Socket.prototype.read.call(this, bytes);
}

function tlsOptions(credentials: TlsCredentials): TlsOptions {
  return {
    ...credentials,
    secureOptions: constants.SSL_OP_NO_TICKET | constants.SSL_OP_NO_RENEGOTIATION,
  };
}

/** A key that matches a TLS socket to its underlying TCP socket, which Node does not expose. */
function remoteName(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`;
}

/** Serves plaintext connections. HTTP/2 clients must use prior knowledge (RFC 9113 §3.3). */
export function startPlainGrpcServer(options: PlainGrpcServerOptions): PlainGrpcServer {
  const server = callServerOf(options);
  const sockets = new Set<Socket>();
  return {
    accept: (socket, established, refusal) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      whenProtocolKnown(socket, (protocol) =>
        server.accept(socket, protocol, { refusal }, established),
      );
    },
    close: (grace) => drain(server, sockets, grace),
  };
}

/**
 * Peeks at two bytes to detect the protocol. HTTP/2 starts with "PRI", and no supported HTTP/1.1 method starts with
 * "PR".
 */
function whenProtocolKnown(socket: Socket, known: (protocol: 'h2' | 'http/1.1') => void): void {
  const look = (): void => {
    const start: Buffer | null = socket.read(2);
    if (start === null) return;
    socket.off('readable', look);
    socket.unshift(start);
    known(start.toString() === 'PR' ? 'h2' : 'http/1.1');
  };
  socket.on('readable', look);
  look();
}

function callServerOf(options: PlainGrpcServerOptions): CallServer {
  const { rpcs, probes = [], gate, gateway } = options;
  const server = new CallServer(refuseBy(gate), gateway, gate);
  for (const rpc of [...rpcs, ...probes]) rpc.register(server, gate);
  return server;
}
