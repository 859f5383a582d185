import { setMaxListeners } from 'node:events';
import type { OutgoingHttpHeaders } from 'node:http2';
import { clusterHeader } from '../../api/cluster-header.ts';
import { keysService, type Method } from '../../api/services.ts';
import { isFromMokvServer } from '../../api/status.ts';
import { tokenInfoHeader } from '../../api/token-header.ts';
import { within } from '../../shared/async/within.ts';
import { ChurningMap } from '../../shared/churning-map.ts';
import { MokvError } from '../../shared/errors.ts';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { type DialTarget, resolver } from '../../shared/net/resolver.ts';
import { type AttemptControl, type CallLimits, pause, remainingMs } from './call-limits.ts';
import { type FailedCall, malformedResponse } from './call-status.ts';
import type { ClusterPin } from './cluster-pin.ts';
import { ConnectError, diagnoseConnection, unresolvedError } from './connection-failure.ts';
import type { ClientSecurity } from './credentials.ts';
import type { Http2Session } from './http2-session.ts';
import { type CallListener, MessageQueue, OpenCall } from './open-call.ts';
import { reportRevisions } from './response-revisions.ts';
import { Subchannel } from './subchannel.ts';

const limits = {
  /** How long a call waits for a connection before trying other servers. Connecting continues in the background. */
  connectMs: 2000,
  /**
   * Replaces `connectMs` for calls that can fall back to another server. Measured from the start of the connection
   * attempt.
   */
  shortWaitMs: 300,
  /**
   * Delay before reconnecting after a transient failure, i.e. when connecting failed but a follow-up diagnostic
   * connection succeeded.
   */
  reconnectMs: 100,
  /** The grpc-timeout value is limited to eight digits (gRPC over HTTP/2, "Timeout"). */
  timeoutMax: 99_999_999,
} as const;

/** How long a call waits for a connection. */
export type Wait = 'fully' | 'briefly';

/** The pseudo-headers that are the same for all calls to one server. */
interface CallTarget {
  readonly scheme: 'http' | 'https';
  readonly authority: string;
}

/**
 * Makes gRPC calls to one server, without retries. Callers await `ready` before each call, which separates connection
 * errors (nothing was sent) from call errors (the request may have been sent).
 */
export class Connection {
  readonly #endpoint: DialTarget;
  readonly #security: ClientSecurity;
  readonly #target: CallTarget;
  readonly #pin: ClusterPin;
  readonly #headers: OutgoingHttpHeaders;
  readonly #subchannel: Subchannel;
  readonly #calls = new ChurningMap<object, { cancel(): void }>();
  readonly #closing = new AbortController();
  /**
   * The in-progress diagnosis of a connection failure. Shared by all waiting calls, because it opens its own
   * connection.
   */
  #diagnosis: Promise<MokvError | undefined> | undefined;
  #isMokv = false;

  constructor(
    endpoint: DialTarget,
    security: ClientSecurity,
    pin: ClusterPin,
    headers: OutgoingHttpHeaders = {},
  ) {
    this.#headers = headers;
    // Once calls carry a cluster ID, another cluster's servers reject them.
    this.#endpoint = { ...endpoint, isVerified: () => pin.id !== undefined };
    this.#pin = pin;
    this.#security = security;
    this.#target = buildTarget(endpoint, security);
    this.#subchannel = new Subchannel(this.#endpoint, security);
    setMaxListeners(0, this.#closing.signal);
  }

  /** The server's address, as host:port. */
  get address(): string {
    return formatHostPort(this.#endpoint);
  }

  /** The number of calls in flight. */
  get inFlight(): number {
    return this.#calls.size;
  }

  /**
   * Whether a response has shown that the server runs mokv. Otherwise it may be mökv (the Go project), which does not
   * deduplicate writes by request ID.
   */
  get isMokv(): boolean {
    return this.#isMokv;
  }

  /** The number of bytes received on the current HTTP/2 session. */
  get bytesRead(): number {
    return this.#subchannel.session?.bytesRead ?? 0;
  }

  /**
   * The current HTTP/2 session, or undefined if it is not ready. Behind a load balancer, each session may reach a
   * different server.
   */
  get session(): Pick<Http2Session, 'forwards' | 'startedMs' | 'state'> | undefined {
    return this.#subchannel.state === 'ready' ? this.#subchannel.session : undefined;
  }

  /**
   * Resolves when the connection is ready. Rejects with UNAVAILABLE, UNAUTHENTICATED or CANCELLED, in which case
   * nothing was sent.
   */
  async ready(call: CallLimits, wait: Wait = 'fully'): Promise<void> {
    const { perfDeadline, signal } = call;
    this.#subchannel.checkRenewal();
    const giveUpAt = Math.min(perfDeadline, performance.now() + this.#waitMs(wait));
    for (;;) {
      const { state } = this.#subchannel;
      if (signal?.aborted) throw new MokvError('CANCELLED', 'interrupted');
      if (state === 'closed') throw new MokvError('CANCELLED', 'the client was closed');
      if (state === 'ready') return;
      if (performance.now() >= giveUpAt) throw this.#timeoutError();
      this.#isMokv = false;
      const attempt = await withinLimits(this.#subchannel.connect(), giveUpAt, call);
      if (attempt === 'abandoned') throw this.#timeoutError();
      if (attempt !== 'failed' || this.#closing.signal.aborted) continue;
      await this.#diagnose();
      await pause(limits.reconnectMs, signal, this.#closing.signal);
    }
  }

  /** Makes a unary call. Rejects with a FailedCall on failure. */
  unary<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    callLimits: CallLimits,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const listener = this.#unaryListener(resolve, reject);
      this.#open(method, callLimits, listener, request).sendOnly(request);
    });
  }

  /** Makes a server-streaming call. Throws a FailedCall on failure. Breaking out of the loop cancels the call. */
  async *stream<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    request: RequestShape,
    callLimits: CallLimits,
  ): AsyncGenerator<Response, void, void> {
    const unread = new MessageQueue<Response>();
    const call = this.#open(method, callLimits, unread, request);
    try {
      call.sendOnly(request);
      yield* unread.of(call);
    } finally {
      call.cancel();
    }
  }

  /**
   * Makes a client-streaming call. Rejects with a FailedCall on failure. If `requests` throws, cancels the call and
   * rejects with that error.
   */
  upload<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    requests: AsyncIterable<RequestShape>,
    callLimits: CallLimits,
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const listener = this.#unaryListener(resolve, reject);
      const call = this.#open(method, callLimits, listener);
      sendAll(call, requests).catch((error: unknown) => {
        reject(error);
        call.cancel();
      });
    });
  }

  /** Opens a bidirectional stream with no deadline. */
  duplex<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    listener: CallListener<Response>,
    control?: AttemptControl,
  ): OpenCall<RequestShape, Response> {
    return this.#open(method, { perfDeadline: Number.POSITIVE_INFINITY, control }, listener);
  }

  /** Forces new calls to reconnect, to another address if the host name has several. In-flight calls continue. */
  redial(): void {
    this.#subchannel.session?.demote();
    this.#subchannel.retire();
  }

  /**
   * Abandons the session to an unresponsive server, so that new calls reconnect. Does not interrupt a handshake in
   * progress.
   */
  markUnresponsive(): void {
    if (this.#subchannel.state === 'ready') this.#subchannel.session?.markUnresponsive();
  }

  /** Closes the connection and fails its in-flight calls with CANCELLED. */
  close(): void {
    this.#closing.abort();
    for (const call of this.#calls.values()) call.cancel();
    this.#subchannel.close();
  }

  /** Diagnoses a failed connection attempt, and rejects with the cause if one is found. */
  async #diagnose(): Promise<void> {
    this.#diagnosis ??= diagnoseConnection(this.#endpoint, this.#security).finally(() => {
      this.#diagnosis = undefined;
    });
    const failure = await this.#diagnosis;
    if (failure !== undefined) throw failure;
  }

  #waitMs(wait: Wait): number {
    if (wait === 'fully') return limits.connectMs;
    const { session } = this.#subchannel;
    const elapsedMs = session?.state === 'connecting' ? performance.now() - session.startedMs : 0;
    return limits.shortWaitMs - elapsedMs;
  }

  /** Throws UNAVAILABLE, without sending anything, if the connection was lost after `ready` resolved. */
  #open<RequestShape, Request, ResponseShape, Response>(
    method: Method<RequestShape, Request, ResponseShape, Response>,
    callLimits: CallLimits,
    listener: CallListener<Response>,
    request?: RequestShape,
  ): OpenCall<RequestShape, Response> {
    const clusterId = this.#pin.id;
    const isLongLived = method.responseStream && !method.requestStream;
    // Don't ask the server to forward long-lived streams to the leader. Any node can serve them, and they might run on
    // a different HTTP/2 session from the one for which forwarding was enabled.
    const forwards = !isLongLived && this.#subchannel.session?.forwards;
    const headers = callHeaders(this.#target, method.path, callLimits.perfDeadline);
    headers[forwards ? clusterHeader.forwardName : clusterHeader.name] =
      clusterId ?? clusterHeader.unknown;
    Object.assign(headers, this.#headers);
    const onTokenInfo = addToken(headers, this.#security);
    const kind = method.path === keysService.watch.path ? 'watch' : 'long-lived';
    const stream = isLongLived
      ? this.#subchannel.openLongLived(headers, kind)
      : this.#subchannel.open(headers);
    if (stream === undefined) throw new MokvError('UNAVAILABLE', 'the connection was lost');
    const { rollbacks } = this.#pin;
    const sent = rollbacks.seen;
    const observe = (revision: number, isLinearizable: boolean): void => {
      // Without an ID, the revisions may be another cluster's, or differ between nodes because of Go mökv's snapshots.
      if (this.#pin.id !== undefined) rollbacks.observe(sent, revision, isLinearizable);
    };
    const call = new OpenCall<RequestShape, Response>(stream, method, callLimits, {
      message: (response) => {
        this.#isMokv ||= isMokvResponse(method.path, response);
        // A pipeline response may hold only rejections, so the client's `ready` state confirms the pin instead.
        if (!method.requestStream) this.#pin.confirm(method.path, response);
        reportRevisions(method.path, request, response, observe);
        listener.message(response);
      },
      ended: (failure) => {
        this.#isMokv ||= failure !== undefined && isFromMokvServer(failure);
        this.#calls.delete(call);
        if (failure !== undefined) reportRevisions(method.path, request, failure, observe);
        listener.ended(failure);
      },
    });
    this.#calls.set(call, call);
    if (onTokenInfo !== undefined) {
      stream.prependOnceListener('response', ({ [tokenInfoHeader]: info }) => {
        if (typeof info === 'string') onTokenInfo(info);
      });
    }
    if (clusterId === undefined) {
      // Discard the response if a concurrent call has pinned the client to a different cluster in the meantime.
      stream.prependOnceListener('response', (received) => {
        if (!this.#pin.accepts(received)) call.abandon();
      });
    }
    return call;
  }

  /** Creates a listener for a call that returns a single response message. */
  #unaryListener<Response>(
    resolve: (response: Response) => void,
    reject: (failure: FailedCall) => void,
  ): CallListener<Response> {
    const responses: Response[] = [];
    return {
      message: (response) => responses.push(response),
      ended: (failure) => {
        const [received] = responses;
        if (failure === undefined && received !== undefined) resolve(received);
        else reject(failure ?? malformedResponse('no message received'));
      },
    };
  }

  #timeoutError(): MokvError {
    const { host, isVerified } = this.#endpoint;
    if (resolver.isUnresolved(host, isVerified?.())) return unresolvedError(this.address);
    return new ConnectError(this.address, 'timed out', {
      hint: 'check the address and any firewall rules',
    });
  }
}

function buildTarget(endpoint: DialTarget, security: ClientSecurity): CallTarget {
  if (security === 'insecure') return { scheme: 'http', authority: formatHostPort(endpoint) };
  const host = security.serverName ?? endpoint.host;
  return { scheme: 'https', authority: formatHostPort({ ...endpoint, host }) };
}

/** Awaits `result`, but resolves with undefined if the deadline passes or the signal aborts first. */
function withinLimits<Result>(
  result: Promise<Result>,
  perfDeadline: number,
  { signal, control }: CallLimits,
): Promise<Result | 'abandoned' | undefined> {
  const abandoned = Promise.withResolvers<'abandoned'>();
  if (control !== undefined) control.abandon = () => abandoned.resolve('abandoned');
  return within(Math.max(remainingMs(perfDeadline), 0), result, abandoned.promise, signal);
}

async function sendAll<RequestShape>(
  call: OpenCall<RequestShape, unknown>,
  requests: AsyncIterable<RequestShape>,
): Promise<void> {
  for await (const request of requests) {
    if (!call.send(request)) await call.waitForDrain();
    if (call.isFinished) return;
  }
  call.endSending();
}

/** Builds the request headers, including the client's timeout (gRPC over HTTP/2, PROTOCOL-HTTP2.md). */
function callHeaders(
  { scheme, authority }: CallTarget,
  path: string,
  perfDeadline: number,
): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {
    ':method': 'POST',
    ':scheme': scheme,
    ':authority': authority,
    ':path': path,
    te: 'trailers',
    'content-type': 'application/grpc',
  };
  if (perfDeadline !== Number.POSITIVE_INFINITY)
    headers['grpc-timeout'] = formatGrpcTimeout(Math.max(remainingMs(perfDeadline), 1));
  return headers;
}

/** Adds the token, if any, to the request headers. Returns a listener if they also ask for `tokenInfoHeader`. */
function addToken(
  headers: OutgoingHttpHeaders,
  security: ClientSecurity,
): ((info: string) => void) | undefined {
  if (security === 'insecure' || security.token === undefined) return undefined;
  const token = security.token();
  // Send the token in a custom header, because nghttp2 never adds `authorization` to the HPACK table. The server would
  // have to decode that header on every call, adding about 17% to the cost of a Get.
  headers.token = token;
  const listener = security.infoListener?.(token);
  if (listener !== undefined) headers[tokenInfoHeader] = '?';
  return listener;
}

function formatGrpcTimeout(ms: number): string {
  if (ms <= limits.timeoutMax) return `${Math.ceil(ms)}m`;
  return `${Math.min(Math.ceil(ms / 1000), limits.timeoutMax)}S`;
}

/**
 * Whether the response proves that the server is mokv rather than mökv (the Go project), which only serves api.KV and
 * never returns revisions.
 */
function isMokvResponse(path: string, response: unknown): boolean {
  if (path.startsWith('/mokv.v1.')) return true;
  const hasRevision = typeof response === 'object' && response !== null && 'revision' in response;
  return hasRevision && response.revision !== 0;
}
