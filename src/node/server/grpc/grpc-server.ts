import { Socket } from 'node:net';
import { createServer, type TLSSocket, type TlsOptions } from 'node:tls';
import { type MokvError, messageOf } from '../../../shared/errors.ts';
import { errnoCodeOf } from '../../../shared/files/file-error.ts';
import { describeVerifyError } from '../../../shared/net/certificate-validity.ts';
import { unixTimeMs } from '../../../shared/time/unix-time.ts';
import { type Logger, rateLimitedWarning } from '../../runtime/logger.ts';
import { withoutResumption } from '../../runtime/tls-protocol.ts';
import { nameInCertificate } from '../access/authentication.ts';
import type { FailedAttempt } from '../access/rejected-credential.ts';
import type { TlsCredentials } from '../access/tls-credentials.ts';
import type { AuditRecorder } from '../audit.ts';
import { CallServer, type ServeHttp } from './call-server.ts';
import { drain, type GracePeriod } from './drain.ts';
import type { Interceptor } from './interceptor.ts';
import { type ClientChain, ClientChainCache } from './listener/client-chain-cache.ts';
import { createRejecter, type Rpc } from './rpc.ts';
import type { ConnectionHandler } from './rpc-listener.ts';

const limits = {
  /**
   * Chunk size for feeding the ClientHello to TLS. Must be smaller than Node's initial TLS input buffer (see
   * `withChunkedHello`).
   */
  helloPieceBytes: 1000,
} as const;

export interface PlainGrpcServerOptions {
  readonly rpcs: readonly Rpc[];
  /** Handlers for HTTP endpoints such as /health, which are not part of a gRPC service. */
  readonly probes?: readonly Rpc[];
  /** Handles non-gRPC requests. */
  readonly gateway: ServeHttp;
  readonly interceptor: Interceptor;
  readonly log: Logger;
}

export interface GrpcServerOptions extends PlainGrpcServerOptions {
  readonly credentials: TlsCredentials;
  /**
   * Returns an error to reject a verified certificate, e.g. because it was revoked. Every call on the connection then
   * fails with that error.
   */
  readonly checkCertificate?: (socket: TLSSocket, presented: ClientChain) => MokvError | undefined;
}

export interface PlainGrpcServer {
  /** Serves a connection from which nothing has been read yet. */
  readonly accept: ConnectionHandler;
  /** Waits for in-flight calls until the grace period ends, then closes the remaining connections. */
  close(grace: GracePeriod): Promise<void>;
}

export interface GrpcServer extends PlainGrpcServer {
  /** Applies new credentials to future connections. Existing connections are unaffected. */
  replaceCredentials(credentials: TlsCredentials): void;
}

/**
 * Serves gRPC over TLS on sockets from a listener. Sessions are never resumed, because a resumed session would skip the
 * verification of the client's certificate. Connections have no maximum age, because many etcd clients never reopen a
 * watch after an error. Their certificates are rechecked instead.
 */
export function startGrpcServer(options: GrpcServerOptions): GrpcServer {
  const { log } = options;
  const server = createCallServer(options);
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  const reject = certificateRejecter(log, options.interceptor.audit);
  const sockets = new Set<TLSSocket>();
  const handshakes = new Map<string, { established(): void; refusal: MokvError | undefined }>();
  const certificates = new ClientChainCache();
  const callers = new WeakMap<
    TLSSocket,
    { peer: string | undefined; presented: ClientChain | undefined }
  >();
  const listening: TlsOptions = {
    ...withoutResumption(options.credentials),
    requestCert: true,
    // Capture the client's address and certificate chain from ALPNCallback, the only hook where Node exposes the socket
    // before the handshake completes. Afterwards, a rejected socket no longer has its certificate or remote address,
    // and an accepted socket no longer has its CA chain.
    ALPNCallback(this: TLSSocket, { protocols }) {
      this.prependOnceListener('secure', () =>
        callers.set(this, { peer: this.remoteAddress, presented: certificates.of(this) }),
      );
      return ['h2', 'http/1.1'].find((protocol) => protocols.includes(protocol));
    },
  };
  const tls = createServer(listening, (socket) => {
    sockets.add(socket);
    socket.on('close', () => sockets.delete(socket));
    socket.on('error', (error) => log.debug({ reason: messageOf(error) }, 'connection failed'));
    const presented = callers.get(socket)?.presented ?? certificates.of(socket);
    // With token auth the client certificate is optional, but an invalid one is always rejected.
    if (presented && !socket.authorized) return reject(socket, socket.remoteAddress, presented);
    const name = remoteName(socket);
    const handshake = handshakes.get(name);
    handshakes.delete(name);
    handshake?.established();

    const auth = presented ? { sslPeerCertificate: presented.fields } : {};
    const refusal =
      (presented && checkCertificate(options, socket, presented)) ?? handshake?.refusal;
    const protocol = socket.alpnProtocol === 'h2' ? 'h2' : 'http/1.1';
    server.accept(socket, protocol, { ...auth, refusal });
  });
  tls.on('tlsClientError', (error, socket) => {
    const { peer = socket.remoteAddress, presented } = callers.get(socket) ?? {};
    if (socket.authorizationError) reject(socket, peer, presented);
    // Resets are routine: the CLI disconnects mid-handshake when another node responds first.
    else if (errnoCodeOf(error) === 'ECONNRESET')
      log.debug({ peer, reason: messageOf(error) }, 'connection failed');
    else warn({ peer, reason: messageOf(error) }, handshakeRefusedMessage);
    socket.destroy();
  });
  return {
    accept: (socket, established, refusal) => {
      const name = remoteName(socket);
      handshakes.set(name, { established, refusal });
      socket.on('close', () => handshakes.delete(name));
      // Node reads this option from the server for each new connection.
      Object.assign(tls, { rejectUnauthorized: !options.interceptor.users?.acceptsTokens });
      tls.emit('connection', withChunkedHello(socket));
    },
    replaceCredentials: (credentials) => tls.setSecureContext(withoutResumption(credentials)),
    close: (grace) => drain(server, sockets, grace),
  };
}

function checkCertificate(
  options: GrpcServerOptions,
  socket: TLSSocket,
  presented: ClientChain,
): MokvError | undefined {
  const { fields } = presented;
  return (
    options.checkCertificate?.(socket, presented) ??
    options.interceptor.users?.revoked.check(nameInCertificate(fields) ?? '', fields)
  );
}

const handshakeRefusedMessage = 'TLS handshake refused';

/** Rejects a certificate. The warning has its own rate limit, so that port scans cannot suppress it. */
function certificateRejecter(
  log: Logger,
  audit: AuditRecorder,
): (socket: TLSSocket, peer?: string, presented?: ClientChain) => void {
  const warn = rateLimitedWarning(log, performance.now.bind(performance));
  return (socket, peer, presented) => {
    warn(
      {
        peer,
        reason: describeVerifyError(
          presented?.fields ?? {},
          `${socket.authorizationError}`,
          unixTimeMs(),
        ),
      },
      handshakeRefusedMessage,
    );
    if (presented && `${socket.authorizationError}` === 'CERT_HAS_EXPIRED') {
      audit.record({
        kind: 'auth',
        caller: { user: undefined, peer: peer ?? '', auth: {} },
        method: 'tls/Handshake',
        object: describeExpired(presented),
        outcome: 'UNAUTHENTICATED',
      });
    }
    socket.destroy();
  };
}

/** TLS reports only the last verification error, so the certificate may be forged and its fields of any size. */
function describeExpired({ fields }: ClientChain): FailedAttempt {
  const user = nameInCertificate(fields);
  const serial = fields.serialNumber.slice(0, 40);
  return { reason: 'expired-certificate', ...(user && { user }), serial };
}

/**
 * Feeds the buffered ClientHello to TLS in small reads. If one read fills Node's initial buffer, as most ClientHellos
 * do, Node allocates another 16 KiB for the life of the connection, a quarter of its total memory.
 */
function withChunkedHello(socket: Socket): Socket {
  socket.read = readPiece;
  return socket;
}

function readPiece(
  this: Socket,
  bytes = Math.min(this.readableLength, limits.helloPieceBytes),
): Buffer | null {
  return Socket.prototype.read.call(this, bytes);
}

/** A key that matches a TLS socket to its underlying TCP socket, which Node does not expose. */
function remoteName(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`;
}

/** Serves plaintext connections. HTTP/2 clients must use prior knowledge (RFC 9113 §3.3). */
export function startPlainGrpcServer(options: PlainGrpcServerOptions): PlainGrpcServer {
  const server = createCallServer(options);
  const sockets = new Set<Socket>();
  return {
    accept: (socket, established, refusal) => {
      sockets.add(socket);
      socket.on('close', () => sockets.delete(socket));
      detectProtocol(socket, (protocol) =>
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
function detectProtocol(socket: Socket, onDetected: (protocol: 'h2' | 'http/1.1') => void): void {
  const peek = (): void => {
    const start: Buffer | null = socket.read(2);
    if (start === null) return;
    socket.off('readable', peek);
    socket.unshift(start);
    onDetected(start.toString() === 'PR' ? 'h2' : 'http/1.1');
  };
  socket.on('readable', peek);
  peek();
}

function createCallServer(options: PlainGrpcServerOptions): CallServer {
  const { rpcs, probes = [], interceptor, gateway } = options;
  const server = new CallServer(createRejecter(interceptor), gateway, interceptor);
  for (const rpc of [...rpcs, ...probes]) rpc.register(server, interceptor);
  return server;
}
