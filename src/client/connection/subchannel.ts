import type { ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import type { DialTarget } from '../../shared/net/resolver.ts';
import type { ClientSecurity } from './credentials.ts';
import { type Attempt, Http2Session, type StreamKind } from './http2-session.ts';

const limits = {
  /**
   * Timeout for establishing a session. Calls fail over sooner than this, but connecting continues in the background,
   * so that on a slow link the session can be ready when they retry this server.
   */
  connectMs: 10_000,
  /**
   * While connecting, start another parallel attempt at this interval, in case DNS or a load balancer routed the
   * earlier ones to a hung server. Earlier attempts keep running, because they may just be on a slow link.
   */
  nextAttemptMs: 1000,
  attemptsMax: 5,
  /**
   * Shorter connection timeout, used when an overflow session (an extra session for long-lived streams) replaces one
   * that stopped responding.
   */
  connectAfterSilenceMs: 2000,
  /** Minimum interval between checks for renewed certificates. */
  renewalMs: 1000,
} as const;

/**
 * A subchannel in gRPC terms: the HTTP/2 session to one server, re-established by calling `connect`.
 *
 *     idle -> connecting -> ready -> idle      (any) -> closed
 *
 * Servers limit the number of concurrent streams per session. To avoid blocking other calls, long-lived streams such as
 * watches may use only half of that limit. Additional ones are opened on overflow sessions.
 */
export class Subchannel {
  readonly #endpoint: DialTarget;
  readonly #security: ClientSecurity;
  #main: Http2Session | undefined;
  readonly #overflow = new Set<Http2Session>();
  #checkedAtMs = performance.now();
  #connecting: Promise<Attempt> | undefined;
  #isClosed = false;

  constructor(endpoint: DialTarget, security: ClientSecurity) {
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
    for (const session of [this.#main, ...this.#overflow]) session?.retire();
  }

  /**
   * Retires sessions after a certificate renewal, because servers reject calls on a session whose certificate has
   * expired.
   */
  checkRenewal(): void {
    const nowMs = performance.now();
    if (this.#security === 'insecure' || nowMs - this.#checkedAtMs < limits.renewalMs) return;
    this.#checkedAtMs = nowMs;
    const current = this.#security.secureContext();
    for (const session of [this.#main, ...this.#overflow]) {
      if (session?.secureContext !== current) session?.retire();
    }
  }

  /** Opens a stream on the main session. Returns undefined if the session is not ready. */
  open(headers: OutgoingHttpHeaders): ClientHttp2Stream | undefined {
    return this.#main?.state === 'ready' ? this.#main.open(headers, 'short') : undefined;
  }

  /**
   * Opens a long-lived stream, on an extra session if necessary. The call must be safe to retry, because that session
   * may fail to connect.
   */
  openLongLived(headers: OutgoingHttpHeaders, kind: StreamKind): ClientHttp2Stream | undefined {
    const main = this.#main;
    if (main?.state !== 'ready') return undefined;
    if (main.longLivedStreams < Math.floor(main.streamsMax / 2)) return main.open(headers, kind);
    let retired: Http2Session | undefined;
    for (const session of this.#overflow) {
      if (session.state === 'retired') {
        this.#overflow.delete(session);
        retired = session;
      } else if (session.longLivedStreams < main.streamsMax) return session.open(headers, kind);
    }
    const connectMs = retired?.wasUnresponsive ? limits.connectAfterSilenceMs : limits.connectMs;
    const session = new Http2Session(this.#endpoint, this.#security, connectMs);
    this.#overflow.add(session);
    return session.open(headers, kind);
  }

  /** Closes the subchannel to new calls. Does not close streams that are already open. */
  close(): void {
    this.#isClosed = true;
    this.retire();
  }

  /**
   * Connects using staggered parallel attempts. The first session to become ready is used as the main session. If the
   * initial attempt fails, the others are aborted.
   */
  async #dial(): Promise<Attempt> {
    const first = new Http2Session(this.#endpoint, this.#security, limits.connectMs);
    this.#main = first;
    const sessions = [first];
    const { promise, resolve } = Promise.withResolvers<Attempt>();
    void first.attempt.then(resolve);
    const dialAgain = (): void => {
      sessions.at(-1)?.demote();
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
    if (attempt === 'failed') first.demote();
    for (const session of sessions) if (session !== this.#main) session.retire();
    return attempt;
  }
}
