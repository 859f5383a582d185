import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { formatTokenInfo, tokenInfoHeader } from '../../../api/token-header.ts';
import { MokvError } from '../../../shared/errors.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import { Interval } from '../../runtime/interval.ts';
import { clientCosts } from '../../runtime/memory/budget.ts';
import type { Pacer } from '../../runtime/pacer/pacer.ts';
import { onRetired } from '../../runtime/retired-connection.ts';
import { nameInCertificate } from '../access/authentication.ts';
import { ConnectionUsers } from '../access/users/connection-users.ts';
import type { ClientActivity } from '../activity/client-activity.ts';
import { ClientConnection } from '../activity/origin.ts';
import { encodeHeaderBlock } from '../http2/hpack-encoder.ts';
import { Http2Socket } from '../http2/http2-socket.ts';
import { listBytesMax, type RequestFields } from '../http2/request-fields.ts';
import type { ServerStream } from '../http2/server-stream.ts';
import { type CallMemory, sizes } from '../memory/call-memory.ts';
import { type CallStream, GrpcStream } from './call-stream.ts';
import { ConnectionAccess, destroyAfter, noUser } from './connection-access.ts';
import { type HttpExchange, http2Exchange } from './http-exchange.ts';
import { Http1Socket } from './http1-socket.ts';
import type { Interceptor, UnaryCall } from './interceptor.ts';
import { LongLivedCalls } from './long-lived-calls.ts';
import { toRequestError } from './request-reader.ts';
import { type MessageCodec, StreamingCall } from './streaming-call.ts';
import { type Connection, type Dialect, TransportCall } from './transport-call.ts';
import { UnauthenticatedConnections } from './unauthenticated-connections.ts';

const limits = {
  /**
   * Maximum canceled calls per connection whose handlers are still running. Mitigates rapid reset attacks
   * (CVE-2023-44487, CVE-2025-8671). Long-lived calls are excluded, because they hold a slot in `LongLivedCalls` until
   * they finish.
   */
  abandonedCallsMax: 1000,
  /** How long a rejected client stays connected, so that it can read the error. */
  rejectedLingerMs: 5000,
  /** How often connections are checked for credentials that have become invalid. */
  accessPollMs: 500,
  /** Delay before rejecting a stream with an invalid token, because python-etcd3 retries forever without backoff. */
  streamRejectionDelayMs: 200,
} as const;

/** A method handler, by streaming type. */
export type Handler<Request, Response> =
  | {
      readonly type: 'unary';
      readonly allowsUnauthenticated?: boolean;
      /** `message` is the request, or an error if none could be read. */
      handle(call: UnaryCall, message: Buffer | MokvError): Promise<void>;
    }
  | {
      readonly type: 'serverStream';
      /** Whether the call continues until the client cancels it or the server stops. */
      readonly isEndless: boolean;
      handle(call: StreamingCall<Request, Response>, request: Request | MokvError): Promise<void>;
    }
  | {
      readonly type: 'clientStream';
      handle(call: StreamingCall<Request, Response>): Promise<void>;
    }
  | {
      readonly type: 'bidi';
      /** Whether the call stays open after the client half-closes the stream. */
      readonly isEndless?: boolean;
      handle(call: StreamingCall<Request, Response>): Promise<void>;
    };

/**
 * Fails a call before it reaches a handler, e.g. for an unknown method or invalid headers. Unlike in grpc-js, these
 * calls appear in the access log and metrics.
 */
export type RejectCall = (call: TransportCall, method: string, error: MokvError) => void;

/** Handles a non-gRPC request, either directly or by dispatching it as an RPC. */
export type ServeHttp = (
  exchange: HttpExchange,
  connection: Connection,
  server: CallServer,
) => void;

type CallHead = Pick<
  RequestFields,
  | 'path'
  | 'token'
  | 'userAgent'
  | 'isTooLarge'
  | 'timeout'
  | 'encoding'
  | 'clusterId'
  | 'asksToForward'
  | 'requiresLeader'
  | 'isMonitoring'
>;

type Accept = (call: TransportCall, connection: Connection) => void;

interface Method {
  readonly dialect: Dialect | undefined;
  /** Memory per call, excluding its messages. */
  readonly callBytes: number;
  readonly allowsUnauthenticated: boolean;
  readonly delaysRejection: boolean;
  readonly accept: Accept;
}

/** The metric label for all unknown methods, so that clients cannot inflate label cardinality. */
const unknownMethod = 'unknown';

/**
 * A gRPC server built on our own HTTP/2 implementation (http2/). General-purpose libraries allocate stream, metadata
 * and filter objects per call, which costs more than all other work for a small request. Non-gRPC requests go to the
 * gateway.
 */
export class CallServer {
  readonly pacer: Pacer;
  readonly #reject: RejectCall;
  readonly #serveHttp: ServeHttp;
  readonly #methods = new Map<string, Method>();
  readonly #connections = new Map<Http1Socket | Http2Socket, Connection>();
  readonly #unauthenticated: UnauthenticatedConnections;
  readonly #memory: CallMemory;
  readonly #users: Interceptor['users'];
  readonly #activity: ClientActivity;
  readonly #accessTimer = new Interval(() => this.#pollAccess(), limits.accessPollMs).unref();
  #isClosed = false;

  constructor(reject: RejectCall, serveHttp: ServeHttp, interceptor: Interceptor) {
    this.pacer = interceptor.node.pacer;
    this.#unauthenticated = new UnauthenticatedConnections(
      this.pacer.connectionScheduler,
      interceptor.memory.openBacklog(),
    );
    interceptor.memory.clients.evictable = this.#unauthenticated;
    this.#memory = interceptor.memory;
    this.#users = interceptor.users;
    this.#activity = interceptor.activity;
    this.#serveHttp = serveHttp;
    this.#reject = reject;
  }

  register<Request, Response>(
    path: string,
    codec: MessageCodec<Request, Response>,
    handler: Handler<Request, Response>,
  ): void {
    this.#methods.set(path, {
      dialect: codec.dialect,
      callBytes: handler.type === 'unary' ? sizes.unaryCallBytes : clientCosts.streamBytes,
      allowsUnauthenticated: handler.type === 'unary' && handler.allowsUnauthenticated === true,
      delaysRejection: handler.type === 'bidi' && handler.isEndless === true,
      accept: this.#createAcceptor(codec, handler),
    });
  }

  /**
   * Serves a plaintext or established TLS connection. `auth` holds the client certificate. Calls `settled` on the
   * client's first SETTINGS frame or HTTP/1.1 request.
   */
  accept(
    socket: Socket,
    protocol: 'h2' | 'http/1.1',
    auth: Connection['auth'],
    settled?: () => void,
  ): void {
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    if (auth.refusal !== undefined) destroyAfter(socket, limits.rejectedLingerMs);
    const peer = `${socket.remoteAddress}:${socket.remotePort}`;
    // HTTP/1.1 has no PING, so assume that the client is alive.
    const probe = (): boolean => served instanceof Http1Socket || served.probe();
    const user = auth.sslPeerCertificate && nameInCertificate(auth.sslPeerCertificate);
    const connection: Connection = {
      peer,
      client: new ClientConnection(socket, user ?? '', peer),
      auth,
      access: undefined,
      memory: this.#memory.connect(user ?? noUser, probe),
      unauthenticated: undefined,
      tokenCalls: undefined,
      longLivedCalls: undefined,
      abandonedCalls: 0,
      endless: new Map(),
    };
    const served: Http1Socket | Http2Socket =
      protocol === 'h2'
        ? this.#serveHttp2(socket, connection, settled)
        : new Http1Socket(socket, connection, (exchange) => {
            settled?.();
            countIfUnauthenticated(connection, exchange.head.token, 'HTTP');
            this.#serveHttp(exchange, connection, this);
          });
    if (this.#users !== undefined) {
      const users = new ConnectionUsers(this.#users, auth);
      const transport = { socket, protocol: served };
      connection.access = new ConnectionAccess(connection, users, transport, this.#unauthenticated);
    }
    onRetired(socket, (reason) => {
      served.close();
      endCalls(connection, `${reason}: retry on a new connection`);
    });
    this.#connections.set(served, connection);
    this.#activity.connected(connection.client);
    socket.on('close', () => {
      this.#connections.delete(served);
      this.#activity.disconnected(connection.client);
      this.#memory.disconnect(connection.memory);
    });
  }

  /** Stops accepting calls. In-flight calls may finish, but open-ended streams are terminated. */
  close(): void {
    this.#isClosed = true;
    this.#accessTimer.close();
    for (const [socket, connection] of this.#connections) {
      socket.close(); // close first, so that clients retry terminated calls on another node
      endCalls(connection, stopping);
    }
  }

  #serveHttp2(socket: Socket, connection: Connection, settled?: () => void): Http2Socket {
    const served = new Http2Socket(socket, this.pacer.connectionScheduler, {
      opened: (stream, fields) => this.#openHttp2(stream, fields, connection),
      unrequestedBytesMax: this.#memory.unrequestedBytesMax,
      settingsReceived: () => settled?.(),
    });
    connection.longLivedCalls = new LongLivedCalls(served, this.#memory.clients);
    return served;
  }

  #openHttp2(stream: ServerStream, fields: RequestFields, connection: Connection): void {
    const httpStatus = nonGrpcStatus(fields);
    countIfUnauthenticated(connection, fields.token, httpStatus === undefined ? 'gRPC' : 'HTTP');
    if (httpStatus === undefined) this.#openGrpc(new GrpcStream(stream), fields, connection);
    else if (this.#methods.has(fields.path ?? ''))
      stream.sendEnd(encodeHeaderBlock([[':status', httpStatus]]));
    else this.#serveHttp(http2Exchange(stream, fields), connection, this);
  }

  #openGrpc(stream: GrpcStream, fields: RequestFields, connection: Connection): void {
    const token = fields.asksTokenInfo && this.#users?.findCredential(fields.token ?? '');
    if (token) stream.addHeader(tokenInfoHeader, formatTokenInfo(token));
    this.open(stream, fields, connection);
  }

  #pollAccess(): void {
    const nowMs = performance.now();
    for (const { access } of this.#connections.values()) access?.poll(nowMs);
  }

  /** Starts a call to the method at `fields.path`. */
  open(stream: CallStream, fields: CallHead, connection: Connection): void {
    const auth = connection.access?.authenticate(fields.token) ?? connection.auth;
    const { unauthenticated } = connection;
    const isUnauthenticated = lacksUser(auth, connection);
    const call = new TransportCall(stream, fields, connection, auth);
    const path = fields.path ?? '';
    connection.client.noteCall(fields.userAgent, path, !(stream instanceof GrpcStream));
    const method = this.#methods.get(path);
    if (unauthenticated !== undefined && !method?.allowsUnauthenticated)
      unauthenticated.noteRejectedCall();
    if (method === undefined) {
      const error = new MokvError('UNIMPLEMENTED', `the server has no method ${quoted(path)}`);
      this.#reject(call, unknownMethod, error);
      return;
    }
    try {
      if (fields.isTooLarge) throw headersTooLargeError();
      if (connection.abandonedCalls >= limits.abandonedCallsMax) throw tooManyAbandonedError();
      if (fields.timeout !== undefined) call.expireIn(parseGrpcTimeout(fields.timeout));
      call.dialect = method.dialect;
      // Reject unauthenticated clients before reading the request body.
      if (isUnauthenticated && !method.allowsUnauthenticated && !method.delaysRejection)
        throw auth.refusal;
      call.count(method.callBytes);
    } catch (error) {
      this.#reject(call, path, toRequestError(error));
      return;
    }
    if (isUnauthenticated && method.delaysRejection) {
      const reject = (): void => this.#reject(call, path, toRequestError(auth.refusal));
      call.trackHandler(delay(limits.streamRejectionDelayMs).then(reject));
    } else method.accept(call, connection);
  }

  #createAcceptor<Request, Response>(
    codec: MessageCodec<Request, Response>,
    handler: Handler<Request, Response>,
  ): Accept {
    switch (handler.type) {
      case 'unary':
        return (call) =>
          call.onlyMessage((message) => call.trackHandler(handler.handle(call, message)));
      case 'serverStream':
        return (transport, connection) => {
          const call = new StreamingCall(transport, codec, this.pacer);
          transport.onlyMessage((bytes) => {
            const request = Buffer.isBuffer(bytes) ? codec.deserialize(bytes) : bytes;
            transport.releaseRequest();
            const served = handler.handle(call, request);
            transport.trackHandler(served);
            if (!handler.isEndless) return;
            this.#trackEndlessCall(connection, transport, served, (reason) =>
              call.terminate(reason),
            );
          });
        };
      case 'clientStream':
        return (transport) => {
          const call = new StreamingCall(transport, codec, this.pacer);
          transport.trackHandler(handler.handle(call));
        };
      case 'bidi':
        return (transport, connection) => {
          const call = new StreamingCall(transport, codec, this.pacer);
          const served = handler.handle(call);
          transport.trackHandler(served);
          // When the connection is closing, terminate open-ended streams. Other streams stop reading, but still respond
          // to the requests already received.
          this.#trackEndlessCall(connection, transport, served, (reason) =>
            handler.isEndless ? call.terminate(reason) : transport.endRequests(),
          );
        };
    }
  }

  #trackEndlessCall(
    { endless }: Connection,
    call: TransportCall,
    served: Promise<void>,
    end: (reason: string) => void,
  ): void {
    endless.set(call, end);
    void served.then(() => endless.delete(call));
    if (this.#isClosed) end(stopping);
  }
}

/**
 * Counts a request without a valid token against the limits for unauthenticated connections. The token is checked
 * before the body is read, so that the first authenticated request's memory is charged to its user.
 */
function countIfUnauthenticated(
  connection: Connection,
  token: string | undefined,
  protocol: 'gRPC' | 'HTTP',
): void {
  if (connection.unauthenticated === undefined) return;
  connection.access?.authenticate(token);
  connection.unauthenticated?.countCall(protocol);
}

/** Whether the call is known to lack a user from its headers alone, so that its request need not be read. */
function lacksUser(auth: Connection['auth'], { unauthenticated }: Connection): boolean {
  return auth.isUnauthenticated ?? (unauthenticated !== undefined && auth.refusal !== undefined);
}

const stopping = 'the node is stopping';

function endCalls({ endless }: Connection, reason: string): void {
  for (const end of endless.values()) end(reason);
}

function headersTooLargeError(): MokvError {
  const message = `the request headers (metadata) are larger than ${listBytesMax} bytes`;
  return new MokvError('RESOURCE_EXHAUSTED', message);
}

function tooManyAbandonedError(): MokvError {
  const { abandonedCallsMax } = limits;
  return new MokvError(
    'UNAVAILABLE',
    `too many canceled calls: ${abandonedCallsMax} are still running for this connection`,
    { hint: 'nothing was changed; try another server or retry later' },
  );
}

/** Returns the HTTP error status for a non-gRPC request, or undefined for gRPC (gRPC over HTTP2, "Requests"). */
function nonGrpcStatus({ method, contentType = '' }: RequestFields): '405' | '415' | undefined {
  if (method !== 'POST') return '405';
  const isGrpc = contentType === 'application/grpc' || /^application\/grpc[+;]/.test(contentType);
  return isGrpc ? undefined : '415';
}

const unitMs: Readonly<Record<string, number>> = {
  H: 3_600_000,
  M: 60_000,
  S: 1000,
  m: 1,
  u: 0.001,
  n: 0.000_001,
};

/**
 * Parses a `grpc-timeout` header into milliseconds, or Infinity if absent.
 * @throws INTERNAL if it is malformed.
 */
export function parseGrpcTimeout(header: string | undefined): number {
  if (header === undefined) return Number.POSITIVE_INFINITY;
  const ms = unitMs[header.slice(-1)];
  if (ms === undefined || !/^\d{1,8}.$/.test(header)) {
    throw new MokvError('INTERNAL', 'invalid grpc-timeout: expected up to 8 digits and a unit');
  }
  return Number.parseInt(header, 10) * ms;
}
