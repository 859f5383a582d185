import type { ClientHttp2Stream, OutgoingHttpHeaders } from 'node:http2';
import type { HostPort } from '../../shared/host-port.ts';
import type { ClientSecurity } from './credentials.ts';
import { type Attempt, Http2Session } from './http2-session.ts';

const limits = {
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
    if (this.state === 'idle') this.#main = new Http2Session(this.#endpoint, this.#security);
    return this.#main?.attempt ?? 'failed';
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

  /** For a call that may last. It must be one that can be repeated, since its session may fail to connect. */
  openLasting(headers: OutgoingHttpHeaders): ClientHttp2Stream | undefined {
    const main = this.#main;
    if (main?.state !== 'ready') return undefined;
    if (main.lastingStreams < Math.floor(main.streamsMax / 2)) return main.open(headers, 'lasting');
    for (const session of this.#further) {
      if (session.state === 'retired') this.#further.delete(session);
      else if (session.lastingStreams < main.streamsMax) return session.open(headers, 'lasting');
    }
    const session = new Http2Session(this.#endpoint, this.#security);
    this.#further.add(session);
    return session.open(headers, 'lasting');
  }

  /** Open streams are not ended: that is for their calls. */
  close(): void {
    this.#isClosed = true;
    for (const session of [this.#main, ...this.#further]) session?.retire();
  }
}
