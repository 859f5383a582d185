import {
  type ClientHttp2Session,
  type ClientHttp2Stream,
  connect as connectHttp2,
  type OutgoingHttpHeaders,
} from 'node:http2';
import { connect as connectPlain, type Socket } from 'node:net';
import { connect as connectTls, type SecureContext } from 'node:tls';
import { formatHostPort, type HostPort } from '../../shared/net/host-port.ts';
import { lostCall } from './call-status.ts';
import { type ClientSecurity, tlsOptions } from './credentials.ts';

const limits = {
  /**
   * How much a server may send before the client reads it, of one call and of all together. With the 64 KiB that
   * HTTP/2 begins with, a list comes at 2 MB/s when the round trip takes 20 ms.
   */
  streamWindowBytes: 1024 * 1024,
  connectionWindowBytes: 2 * 1024 * 1024,
  /** How often a session looks whether its server has sent anything. */
  lookMs: 1000,
  /** After so much silence a session with open calls sends a ping, and is given up. grpc-go punishes frequent pings. */
  silence: { pingMs: 10_000, msMax: 15_000 },
  /** Watches are given up sooner, because no deadline ends them. Only mokv serves them, and it does not count pings. */
  watchSilence: { pingMs: 1000, msMax: 4000 },
} as const;

/** A stream is `lasting` if it may be open for any time, and so is a `watch`. */
export type StreamKind = 'brief' | 'lasting' | 'watch';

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
  /** When the attempt to connect began, by `performance.now()`. */
  readonly begunMs = performance.now();
  /**
   * Whether its server is asked to forward calls to the leader. A node of 0.2.0 does not check the cluster of such a
   * call, so this is set only after the server has checked one on this session: the next may lead to another server.
   */
  forwards = false;
  /** Whether it was given up because the server was silent. */
  wasSilent = false;
  #streams = 0;
  readonly #watches = new Set<ClientHttp2Stream>();
  #silentMs = 0;
  #bytesRead = 0;
  readonly #endpoint: HostPort;
  readonly #socket: Socket;
  readonly #session: ClientHttp2Session;

  constructor(endpoint: HostPort, security: ClientSecurity, connectMs: number) {
    this.#endpoint = endpoint;
    const tls = security === 'insecure' ? undefined : tlsOptions(endpoint, security);
    this.secureContext = tls?.secureContext;
    this.#socket = tls ? connectTls(tls) : connectPlain({ ...endpoint, noDelay: true });
    // After the alert "certificate required", Node would wait for ever until the socket has sent everything.
    this.#socket.once('error', () => this.#socket.destroy());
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
    this.attempt = this.#connect(connectMs);
  }

  get bytesRead(): number {
    return this.#socket.bytesRead;
  }

  /** While it connects, the stream waits. Undefined when the session is over. */
  open(headers: OutgoingHttpHeaders, kind: StreamKind): ClientHttp2Stream | undefined {
    // Node tells of the end of a session only when its socket has closed. Node 20 marks it as closed before that.
    if (this.#session.destroyed || this.#session.closed) this.retire();
    if (this.state === 'retired') return undefined;
    const stream = this.#session.request(headers);
    if (kind === 'watch') {
      // The silence so far says nothing, because no ping has asked for an answer.
      if (this.#watches.size === 0) this.#silentMs = 0;
      this.#watches.add(stream);
    }
    const lasting = kind === 'brief' ? 0 : 1;
    this.lastingStreams += lasting;
    this.#streams += 1;
    if (this.#streams === 1) this.#socket.ref();
    stream.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ERR_HTTP2_OUT_OF_STREAMS') this.retire();
    });
    stream.once('close', () => {
      this.#watches.delete(stream);
      this.lastingStreams -= lasting;
      this.#streams -= 1;
      if (this.#streams > 0) return;
      this.#socket.unref();
      if (this.wasSilent) this.#destroy();
      else if (this.state === 'retired') this.#session.close();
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

  /** Retires it because the server is silent. After the last call it closes without waiting for the server. */
  giveUp(): void {
    this.wasSilent = true;
    if (this.#streams === 0) this.#destroy();
    this.retire();
  }

  #connect(connectMs: number): Promise<Attempt> {
    return new Promise((resolve) => {
      let timer = setTimeout(() => {
        this.retire();
        resolve('late');
      }, connectMs).unref();
      // In TLS 1.3 a server may still refuse a certificate after the handshake; then no settings come.
      this.#session.once('remoteSettings', ({ maxConcurrentStreams }) => {
        if (this.state !== 'connecting') return;
        clearTimeout(timer);
        timer = setInterval(() => this.#look(), limits.lookMs).unref();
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
   * Finds a server that is frozen or out of reach. Any byte is a sign of life, because on a slow line the answer to a
   * ping waits for what was sent before. Silence is counted in looks and not by the clock: a process that was held up
   * reads what has arrived before it looks again.
   */
  #look(): void {
    if (this.#session.destroyed) return;
    const { bytesRead } = this.#socket;
    const isSilent = this.#streams > 0 && bytesRead === this.#bytesRead;
    this.#bytesRead = bytesRead;
    this.#silentMs = isSilent ? this.#silentMs + limits.lookMs : 0;
    const hasWatches = this.#watches.size > 0;
    const { pingMs, msMax } = hasWatches ? limits.watchSilence : limits.silence;
    if (this.#silentMs === pingMs) this.#session.ping(() => undefined);
    if (this.#silentMs < msMax) return;
    // After a GOAWAY Node sends no ping, so silence says nothing. Watches move all the same.
    if (this.#session.closed) this.#endWatches('closes the connection');
    else if (hasWatches) {
      this.giveUp();
      this.#endWatches('does not answer');
    } else this.#destroy();
  }

  /** Other calls stay: a large write on a slow line may be the cause of the silence. */
  #endWatches(why: string): void {
    this.retire();
    const failure = lostCall(`${formatHostPort(this.#endpoint)} ${why}`);
    for (const stream of this.#watches) stream.destroy(failure);
  }

  /** Destroys the socket too, because the session would wait until that has sent everything. */
  #destroy(): void {
    this.#session.destroy();
    this.#socket.destroy();
  }
}
