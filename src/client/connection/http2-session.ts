import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';
import type { HostPort } from '../../shared/host-port.ts';
import { type ClientSecurity, tlsOptions } from './credentials.ts';

const limits = {
  /** Longer than a call waits before it tries other servers: on a slow line, it finds the session when it returns. */
  connectMs: 10_000,
  /**
   * How much a server may send before the client reads it, of one call and of all together. With the 64 KiB that
   * HTTP/2 begins with, a list comes at 2 MB/s when the round trip takes 20 ms.
   */
  streamWindowBytes: 1024 * 1024,
  connectionWindowBytes: 2 * 1024 * 1024,
  /** A connection whose server is gone is given up after the sum of both. */
  keepaliveMs: 10_000,
  keepaliveAnswerMs: 5000,
} as const;

/** How an attempt to connect ended. */
export type Attempt = 'ready' | 'failed' | 'late';

/**
 * One HTTP/2 session with a server, over mutual TLS or in plain text. Only its open streams keep the process alive.
 *
 *     connecting -> ready -> retired
 *
 * It is retired when it ends, or when the server sends GOAWAY: open calls go on, and the next needs another session.
 */
export class Http2Session {
  state: 'connecting' | 'ready' | 'retired' = 'connecting';
  readonly attempt: Promise<Attempt>;
  /** The certificates that it was made with. */
  readonly secureContext: SecureContext | undefined;
  /** How many streams the server allows at once. Further ones wait until others end. */
  streamsMax = Number.POSITIVE_INFINITY;
  /** How many of the open streams may last for any time. */
  lastingStreams = 0;
  /** By performance.now(). */
  readonly begunMs = performance.now();
  /**
   * Whether its server is asked to forward calls to the leader. A node of 0.2.0 does not check the cluster of such a
   * call, so this is set only after the server has checked one on this session: the next may lead to another server.
   */
  forwards = false;
  #streams = 0;
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;

  constructor(endpoint: HostPort, security: ClientSecurity) {
    const tls = security === 'insecure' ? undefined : tlsOptions(endpoint, security);
    this.secureContext = tls?.secureContext;
    this.#socket = tls ? connectTls(tls) : connectPlain({ ...endpoint, noDelay: true });
    this.#socket.unref();
    this.#session = connectHttp2(tls ? 'https://mokv' : 'http://mokv', {
      createConnection: () => this.#socket,
      settings: { enablePush: false, initialWindowSize: limits.streamWindowBytes },
      // By default Node refuses calls while many answers wait to be read. Flow control limits those already.
      maxSessionMemory: Number.MAX_SAFE_INTEGER,
    });
    this.#session.once('goaway', () => this.retire());
    // An error is always followed by 'close'.
    this.#session.on('error', () => undefined);
    this.attempt = this.#connect();
  }

  /** While it connects, the stream waits. Undefined when the session is over. */
  open(headers: OutgoingHttpHeaders, duration: 'brief' | 'lasting'): ClientHttp2Stream | undefined {
    // Node tells of the end of a session only when its socket has closed. Node 20 marks it as closed before that.
    if (this.#session.destroyed || this.#session.closed) this.retire();
    if (this.state === 'retired') return undefined;
    const stream = this.#session.request(headers);
    const lasting = duration === 'lasting' ? 1 : 0;
    this.lastingStreams += lasting;
    this.#streams += 1;
    if (this.#streams === 1) this.#socket.ref();
    stream.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ERR_HTTP2_OUT_OF_STREAMS') this.retire();
    });
    stream.once('close', () => {
      this.lastingStreams -= lasting;
      this.#streams -= 1;
      if (this.#streams > 0) return;
      this.#socket.unref();
      if (this.state === 'retired') this.#session.close();
    });
    return stream;
  }

  /** Begins no more calls. It closes only after the last one, because Node sends no pings on a session that closes. */
  retire(): void {
    const wasConnecting = this.state === 'connecting';
    this.state = 'retired';
    if (wasConnecting) this.#destroy();
    else if (this.#streams === 0) this.#session.close();
  }

  #connect(): Promise<Attempt> {
    return new Promise((resolve) => {
      let timer = setTimeout(() => {
        this.retire();
        resolve('late');
      }, limits.connectMs).unref();
      // In TLS 1.3 a server may still refuse a certificate after the handshake; then no settings come.
      this.#session.once('remoteSettings', ({ maxConcurrentStreams }) => {
        if (this.state !== 'connecting') return;
        clearTimeout(timer);
        timer = setInterval(() => this.#probe(), limits.keepaliveMs).unref();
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

  /** Ends a session whose server does not answer a ping. */
  #probe(): void {
    if (this.#streams === 0 || this.#session.destroyed) return;
    const timer = setTimeout(() => this.#destroy(), limits.keepaliveAnswerMs);
    const isSent = this.#session.ping(() => clearTimeout(timer));
    if (!isSent) clearTimeout(timer);
  }

  /** The session alone would wait until its socket has sent everything. */
  #destroy(): void {
    this.#session.destroy();
    this.#socket.destroy();
  }
}
