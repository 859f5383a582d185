import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  // biome-ignore lint/style/noRestrictedImports: the session runs over a socket from connectTls.
  connect as connectHttp2,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { connect as connectPlain, type Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { formatHostPort } from '../../shared/net/host-port.ts';
import { type DialTarget, dialOptions, resolver } from '../../shared/net/resolver.ts';
import { connectTls } from '../../shared/net/tls-client.ts';
import { connectionLostError } from './call-status.ts';
import { type ClientSecurity, tlsOptions } from './credentials.ts';

const limits = {
  /**
   * HTTP/2 flow-control window sizes. The default of 64 KiB would limit a key listing to 2 MB/s at a round-trip time of
   * 20 ms.
   */
  streamWindowBytes: 1024 * 1024,
  connectionWindowBytes: 2 * 1024 * 1024,
  /** Interval between liveness checks. */
  checkIntervalMs: 1000,
  /**
   * Keepalive thresholds. A session with open calls sends a PING after `pingMs` without incoming data, and is closed
   * after `msMax`. Both are long, because grpc-go penalizes frequent pings, and because closing a healthy session would
   * leave the outcome of non-retryable calls unknown.
   */
  silence: { pingMs: 10_000, msMax: 15_000 },
  /**
   * Shorter keepalive thresholds for a session with watches, which have no deadline to detect a stalled server.
   * Frequent pings are safe, because a server that supports watches is mokv, which does not rate-limit pings. Pings are
   * used instead of watch progress notifications, which add overhead per watch and are not received while the reader is
   * paused.
   */
  watchSilence: { pingMs: 1000, msMax: 4000 },
} as const;

/** A stream's expected lifetime. `long-lived` and `watch` streams may stay open indefinitely. */
export type StreamKind = 'short' | 'long-lived' | 'watch';

/** The result of a connection attempt. `late` means that it timed out. */
export type Attempt = 'ready' | 'failed' | 'late';

/**
 * An HTTP/2 session with a server, over mutual TLS or plaintext. It keeps the process alive only while it has open
 * streams.
 *
 *     connecting -> ready -> retired
 *
 * A session is retired when it closes or the server sends GOAWAY. In-flight calls continue, but new calls need a new
 * session.
 */
export class Http2Session {
  state: 'connecting' | 'ready' | 'retired' = 'connecting';
  readonly attempt: Promise<Attempt>;
  /** The TLS context that the session was created with. */
  readonly secureContext: SecureContext | undefined;
  /** The server's concurrent stream limit. Streams beyond the limit are queued. */
  streamsMax = Number.POSITIVE_INFINITY;
  /** The number of open long-lived streams. */
  longLivedStreams = 0;
  /** The `performance.now()` time at which the connection attempt started. */
  readonly startedMs = performance.now();
  /**
   * Whether calls on this session ask the server to forward them to the leader. Set after the server has responded with
   * NOT_LEADER. Tracked per session, because the next session may reach a different server.
   */
  forwards = false;
  /** Whether the session was abandoned because the server stopped responding. */
  wasUnresponsive = false;
  #streams = 0;
  readonly #watches = new Set<ClientHttp2Stream>();
  #silentMs = 0;
  #bytesRead = 0;
  /** Kept separately, because a closed socket has no address. */
  #ip: string | undefined;
  readonly #endpoint: DialTarget;
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;

  constructor(endpoint: DialTarget, security: ClientSecurity, connectMs: number) {
    this.#endpoint = endpoint;
    const tls = security === 'insecure' ? undefined : tlsOptions(endpoint, security);
    this.secureContext = tls?.secureContext;
    this.#socket = tls
      ? connectTls(tls)
      : connectPlain({ ...dialOptions(endpoint), noDelay: true });
    // Destroy the socket on error. After a "certificate required" TLS alert, Node.js would otherwise wait forever for
    // the socket to flush.
    this.#socket.once('error', () => this.#socket.destroy());
    this.#socket.once('lookup', (_error, first) => {
      this.#ip = first;
    });
    this.#socket.once('connect', () => {
      this.#ip = this.#socket.remoteAddress;
    });
    this.#socket.unref();
    this.#session = connectHttp2(tls ? 'https://mokv' : 'http://mokv', {
      createConnection: () => this.#socket,
      settings: { enablePush: false, initialWindowSize: limits.streamWindowBytes },
      // Disable the session memory limit, which makes Node.js reject new streams while many responses are unread. Flow
      // control already bounds the memory used by unread responses.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    this.#session.once('goaway', () => this.retire());
    // Ignore errors here, because each one is followed by a 'close' event.
    this.#session.on('error', () => undefined);
    this.attempt = this.#connect(connectMs);
  }

  get bytesRead(): number {
    return this.#socket.bytesRead;
  }

  /**
   * Opens a stream, which is queued if the session is still connecting. Returns undefined if the session is retired.
   */
  open(headers: OutgoingHttpHeaders, kind: StreamKind): ClientHttp2Stream | undefined {
    // Retire the session if it is already closed. Node.js marks a session as closed before emitting 'close', which
    // only fires once the socket has closed.
    if (this.#session.destroyed || this.#session.closed) this.retire();
    if (this.state === 'retired') return undefined;
    const stream = this.#session.request(headers);
    if (kind === 'watch') {
      // The first watch switches the session to the shorter keepalive thresholds. Reset the idle time, so that the
      // server is pinged before it can be declared unresponsive.
      if (this.#watches.size === 0) this.#silentMs = 0;
      this.#watches.add(stream);
    }
    const longLived = kind === 'short' ? 0 : 1;
    this.longLivedStreams += longLived;
    this.#streams += 1;
    if (this.#streams === 1) this.#socket.ref();
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ERR_HTTP2_OUT_OF_STREAMS') this.retire();
    });
    stream.on('close', () => {
      this.#watches.delete(stream);
      this.longLivedStreams -= longLived;
      this.#streams -= 1;
      if (this.#streams > 0) return;
      this.#socket.unref();
      if (this.wasUnresponsive) this.#destroy();
      else if (this.state === 'retired') this.#session.close();
    });
    return stream;
  }

  /**
   * Stops accepting new calls. The session closes only after the last call finishes, because Node.js does not send
   * pings on a closing session.
   */
  retire(): void {
    const wasConnecting = this.state === 'connecting';
    this.state = 'retired';
    if (wasConnecting) this.#destroy();
    else if (this.#streams === 0) this.#session.close();
  }

  /**
   * Retires the session because the server is unresponsive. After the last call, it closes without waiting for the
   * server.
   */
  markUnresponsive(): void {
    this.wasUnresponsive = true;
    this.demote();
    if (this.#streams === 0) this.#destroy();
    this.retire();
  }

  /** Makes new sessions to this host name try its other addresses first. */
  demote(): void {
    resolver.demote(this.#endpoint.host, this.#ip);
  }

  #connect(connectMs: number): Promise<Attempt> {
    return new Promise((resolve) => {
      let timer = setTimeout(() => {
        this.retire();
        resolve('late');
      }, connectMs).unref();
      // Wait for SETTINGS, because a TLS 1.3 server can still reject the client certificate after the handshake.
      this.#session.once('remoteSettings', ({ maxConcurrentStreams }) => {
        if (this.state !== 'connecting') return;
        clearTimeout(timer);
        timer = setInterval(() => this.#checkLiveness(), limits.checkIntervalMs).unref();
        this.state = 'ready';
        this.streamsMax = maxConcurrentStreams ?? this.streamsMax;
        this.#session.setLocalWindowSize(limits.connectionWindowBytes);
        resolve('ready');
      });
      this.#session.once('close', () => {
        clearTimeout(timer);
        this.state = 'retired';
        resolve('failed');
      });
    });
  }

  /**
   * Periodic keepalive check that detects a hung or unreachable server. Any received byte counts as activity, because
   * on a slow link the PING ack is queued behind earlier data. Each check adds a fixed interval to the idle time
   * instead of reading the clock, so that a pause in this process is not mistaken for an unresponsive server.
   */
  #checkLiveness(): void {
    if (this.#session.destroyed) return;
    const { bytesRead } = this.#socket;
    const isSilent = this.#streams > 0 && bytesRead === this.#bytesRead;
    this.#bytesRead = bytesRead;
    this.#silentMs = isSilent ? this.#silentMs + limits.checkIntervalMs : 0;
    const hasWatches = this.#watches.size > 0;
    const { pingMs, msMax } = hasWatches ? limits.watchSilence : limits.silence;
    if (this.#silentMs === pingMs) this.#session.ping(() => undefined);
    if (this.#silentMs < msMax) return;
    // After GOAWAY, Node.js stops sending pings, so an idle session does not prove that the server is down. In that
    // case, make the watches reconnect without marking the server unresponsive.
    if (this.#session.closed) this.#failWatches('is closing the connection');
    else if (hasWatches) {
      this.markUnresponsive();
      this.#failWatches('is not responding');
    } else this.#destroy();
  }

  /**
   * Retires the session and fails its watches. Other calls continue, because the server may only appear unresponsive
   * while a large write is being sent over a slow link.
   */
  #failWatches(reason: string): void {
    this.retire();
    const failure = connectionLostError(`${formatHostPort(this.#endpoint)} ${reason}`);
    for (const stream of this.#watches) stream.destroy(failure);
  }

  /**
   * Destroys the session and its socket. If only the session were destroyed, Node.js would wait for the socket to
   * flush.
   */
  #destroy(): void {
    this.#session.destroy();
    this.#socket.destroy();
  }
}
