import type { ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { ClientSecurity } from './credentials.ts';
import { type Attempt, Http2Session, type StreamKind } from './http2-session.ts';

const limits = {
  /**
   * Connection timeout. Calls fail over sooner than this, but on a slow link the session can be ready by the time they
   * retry this server.
   */
  connectMs: 10_000,
  /**
   * Interval for starting parallel connection attempts until one completes. A load balancer may have routed earlier
   * attempts to a hung server, but aborting them would prevent a slow link from ever connecting.
   */
  nextAttemptMs: 1000,
  attemptsMax: 5,
  /** Connection timeout for an overflow session that replaces an unresponsive one. */
  connectAfterSilenceMs: 2000,
  /** Minimum interval between checks for renewed certificates. */
  renewalMs: 1000,
} as const;

/**
 * A subchannel in gRPC terms: the HTTP/2 session to one server, re-established by calling `connect`.
 *
 *     idle -> connecting -> ready -> idle      (any) -> closed
 *
 * Servers limit the streams per session. Long-lived streams such as watches may use half of them and then spill into
 * overflow sessions, so they never block other calls.
 */
export class Subchannel {
  readonly #endpoint: HostPort;
  readonly #security: ClientSecurity;
  #main: Http2Session | undefined;
  readonly #further = new Set<Http2Session>();
  #lookedAtMs = performance.now();
  #connecting: Promise<Attempt> | undefined;
  #isClosed = false;

  constructor(endpoint: HostPort, security: ClientSecurity) {
    this.#endpoint = endpoint;
    this.#security = security;
  }

  get state(): 'idle' | 'connecting' | 'ready' | 'closed' {
    if (this.#isClosed) return 'closed';
    const state = this.#main?.state ?? 'retired';
    return state === 'retired' ? 'idle' : state;
  }

  /** The session that the next call is sent on. */
  get session(): Http2Session | undefined {
    return this.#main;
  }

  /** Starts a connection attempt, or joins the one in progress. */
  async connect(): Promise<Attempt> {
    if (this.state === 'idle') this.#connecting = this.#dial();
    return this.#connecting ?? 'failed';
  }

  /** Forces new calls to use new sessions. In-flight calls continue. */
  retire(): void {
    for (const session of [this.#main, ...this.#further]) session?.retire();
  }

  /**
   * Retires sessions after a certificate renewal, because servers reject calls on a session whose certificate has
   * expired.
   */
  followRenewal(): void {
    const nowMs = performance.now();
    if (this.#security === 'insecure' || nowMs - this.#lookedAtMs < limits.renewalMs) return;
    this.#lookedAtMs = nowMs;
    const current = this.#security.secureContext();
    for (const session of [this.#main, ...this.#further]) {
      if (session?.secureContext !== current) session?.retire();
    }
  }

  /** Opens a stream on the main session. Returns undefined if the session is not ready. */
  open(headers: OutgoingHttpHeaders): ClientHttp2Stream | undefined {
    return this.#main?.state === 'ready' ? this.#main.open(headers, 'brief') : undefined;
  }

  /** Opens a long-lived stream. The call must be safe to retry, because an overflow session may fail to connect. */
  openLasting(headers: OutgoingHttpHeaders, kind: StreamKind): ClientHttp2Stream | undefined {
    const main = this.#main;
    if (main?.state !== 'ready') return undefined;
    if (main.lastingStreams < Math.floor(main.streamsMax / 2)) return main.open(headers, kind);
    let retired: Http2Session | undefined;
    for (const session of this.#further) {
      if (session.state === 'retired') {
        this.#further.delete(session);
        retired = session;
      } else if (session.lastingStreams < main.streamsMax) return session.open(headers, kind);
    }
    const connectMs = retired?.wasSilent ? limits.connectAfterSilenceMs : limits.connectMs;
    const session = new Http2Session(this.#endpoint, this.#security, connectMs);
    this.#further.add(session);
    return session.open(headers, kind);
  }

  /** Does not close open streams. Each call closes its own. */
  close(): void {
    this.#isClosed = true;
    this.retire();
  }

  /** The first session to become ready is the main one. If the first attempt fails, the others are aborted. */
  async #dial(): Promise<Attempt> {
    const first = new Http2Session(this.#endpoint, this.#security, limits.connectMs);
    this.#main = first;
    const sessions = [first];
    const { promise, resolve } = Promise.withResolvers<Attempt>();
    void first.attempt.then(resolve);
    const dialAgain = (): void => {
      const next = new Http2Session(this.#endpoint, this.#security, limits.connectMs);
      if (sessions.push(next) < limits.attemptsMax)
        timer = setTimeout(dialAgain, limits.nextAttemptMs).unref();
      void next.attempt.then((attempt) => {
        if (attempt !== 'ready' || this.#main !== first || first.state !== 'connecting') return;
        this.#main = next;
        resolve(attempt);
      });
    };
    let timer = setTimeout(dialAgain, limits.nextAttemptMs).unref();
    const attempt = await promise;
    clearTimeout(timer);
    for (const session of sessions) if (session !== this.#main) session.retire();
    return attempt;
  }
}
