import type { ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import type { HostPort } from '../../shared/net/host-port.ts';
import type { ClientSecurity } from './credentials.ts';
import { type Attempt, Http2Session, type StreamKind } from './http2-session.ts';

const limits = {
  /**
   * How long an attempt to connect may take. A call tries other servers sooner, and on a slow line finds the session
   * ready when it returns.
   */
  connectMs: 10_000,
  /**
   * While no attempt has completed, another one starts at this interval. A load balancer may have routed the earlier
   * ones to a frozen server, but aborting them would never connect on a slow line.
   */
  nextAttemptMs: 1000,
  attemptsMax: 5,
  /** How long a further session may take to connect after its predecessor went silent. */
  connectAfterSilenceMs: 2000,
  /** How often, at most, calls look whether the certificates were renewed. */
  renewalMs: 1000,
} as const;

/**
 * What gRPC calls a subchannel: the HTTP/2 session with one server, made again when `connect` is called.
 *
 *     idle -> connecting -> ready -> idle      (any) -> closed
 *
 * A server allows only so many streams in a session. Watches and other calls that may last get half of them, and
 * further sessions beyond that, so that no call waits for them.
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

  /** Begins an attempt to connect, or joins the one that is under way. */
  async connect(): Promise<Attempt> {
    if (this.state === 'idle') this.#connecting = this.#dial();
    return this.#connecting ?? 'failed';
  }

  /** Has the next calls make new sessions. Open ones go on. */
  retire(): void {
    for (const session of [this.#main, ...this.#further]) session?.retire();
  }

  /** Becomes idle if the certificates were renewed: a server refuses the calls of a session whose certificate expired. */
  followRenewal(): void {
    const nowMs = performance.now();
    if (this.#security === 'insecure' || nowMs - this.#lookedAtMs < limits.renewalMs) return;
    this.#lookedAtMs = nowMs;
    const current = this.#security.secureContext();
    for (const session of [this.#main, ...this.#further]) {
      if (session?.secureContext !== current) session?.retire();
    }
  }

  /** Undefined when there is no session. */
  open(headers: OutgoingHttpHeaders): ClientHttp2Stream | undefined {
    return this.#main?.state === 'ready' ? this.#main.open(headers, 'brief') : undefined;
  }

  /** Opens a stream for a lasting call. The call must be safe to repeat, because its session may fail to connect. */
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

  /** Leaves open streams alone, because their calls end them. */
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
