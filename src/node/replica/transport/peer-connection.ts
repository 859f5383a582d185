import type { Duplex } from 'node:stream';
import { backoffMs, withJitter } from '../../../shared/async/backoff.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import type { Random } from '../../../shared/random.ts';
import { quoted } from '../../../shared/text/quoted.ts';
import type { RaftRequest, RaftResponse } from '../../raft/messages.ts';
import type { RaftSettings } from '../../raft/settings.ts';
import { onRetired } from '../../runtime/retired-connection.ts';
import { encodeRequest } from './request-codec.ts';
import { decodeResponse } from './response-codec.ts';
import { ResponseParser } from './rpc-parser.ts';

export const limits = {
  /** Maximum requests awaiting a response per connection. The core sends far fewer. */
  pendingMax: 64,
  pendingBytesMax: 64 * 1024 * 1024,
  /** Idle timeout for the connection. The next request reconnects. */
  idleMs: 60_000,
  /** Event loop ticks to wait after a timeout, so that buffered responses are read before the connection is failed. */
  readTicks: 3,
  /**
   * How long a connection that is being replaced stays open after its last use, as a multiple of the RPC timeout. This
   * gives the replacement time to connect, since a follower assumes that the leader crashed when its last connection
   * closes.
   */
  lingerTimeouts: 1.5,
  redial: { initialMs: 10, maxMs: 1000 },
} as const;

export interface PeerConnectionOptions {
  dial(signal: AbortSignal): Promise<Duplex>;
  /** Read on every use, because the timeout changes with the cluster's election timeout. */
  readonly settings: Pick<RaftSettings, 'rpcTimeoutMs'>;
  readonly random: Random;
  onResponse(response: RaftResponse): void;
  /** Called for each request that will get no response, but never from inside `send`. */
  onFailed(request: RaftRequest): void;
  onConnected(): void;
  /** Called with a reason to log when requests fail. */
  onBroken(reason: string): void;
}

interface PendingRequest {
  readonly request: RaftRequest;
  readonly bytes: Buffer;
  deadline: number;
}

/**
 * ```
 * idle --send--> dialing --connected--> open
 *   ^               |                     |
 *   +- failed, timed out, closed, retired +          any state --close--> closed
 * ```
 */
type State =
  | { readonly type: 'idle' }
  | { readonly type: 'dialing'; readonly attempt: AbortController }
  | { readonly type: 'open'; readonly socket: Duplex; readonly parser: ResponseParser }
  | { readonly type: 'closed' };

/**
 * A pipelined connection to a peer: requests are sent immediately and responses arrive in order. Connects on demand.
 * Responses carry no ID, so any error fails all pending requests. After a failed attempt, requests fail fast until the
 * backoff expires.
 */
export class PeerConnection {
  readonly #options: PeerConnectionOptions;
  readonly #delay: ReconnectBackoff;
  readonly #pending: PendingRequest[] = [];
  #pendingBytes = 0;
  #state: State = { type: 'idle' };
  /**
   * A socket that must be replaced because its certificates are outdated. It is used until it has no pending requests.
   */
  #retired: Duplex | undefined;
  /** The deadline of the newest request. */
  #lastDeadline = 0;
  /**
   * A single timeout timer shared by all pending requests, because per-request timers are too expensive. It fires no
   * later than the earliest deadline.
   */
  #timer: NodeJS.Timeout | undefined;

  constructor(options: PeerConnectionOptions) {
    this.#options = options;
    this.#delay = new ReconnectBackoff(options.random);
  }

  get isIdle(): boolean {
    return this.#state.type === 'idle' && this.#pending.length === 0;
  }

  send(request: RaftRequest): void {
    const bytes = encodeRequest(request);
    if (!this.#canAccept(bytes.length)) {
      setImmediate(() => this.#options.onFailed(request));
      return;
    }
    this.#releaseRetired();
    const deadline = performance.now() + this.#options.settings.rpcTimeoutMs;
    this.#lastDeadline = deadline;
    this.#pending.push({ request, bytes, deadline });
    this.#pendingBytes += bytes.length;
    if (this.#state.type === 'open') this.#state.socket.write(bytes);
    if (this.#state.type === 'idle') this.#connect();
    if (this.#timer === undefined) this.#setTimer(this.#options.settings.rpcTimeoutMs);
  }

  /** Resets the deadlines of pending requests because the peer is still processing them. */
  extendDeadlines(): void {
    if (this.#state.type !== 'open') return;
    const deadline = performance.now() + this.#options.settings.rpcTimeoutMs;
    for (const pending of this.#pending) pending.deadline = deadline;
  }

  /** Lets the next request connect immediately. Called when a message arrives from the peer. */
  resetBackoff(): void {
    this.#delay.reset();
  }

  close(): void {
    this.#disconnect('closed');
    this.#retired?.destroy();
    this.#pending.length = 0;
  }

  #releaseRetired(): void {
    const state = this.#state;
    if (state.type !== 'open' || state.socket !== this.#retired || this.#pending.length > 0) return;
    this.#state = { type: 'idle' };
    const lingerMs = limits.lingerTimeouts * this.#options.settings.rpcTimeoutMs;
    setTimeout(() => state.socket.destroy(), lingerMs).unref();
  }

  #canAccept(bytes: number): boolean {
    if (this.#state.type === 'closed') return false;
    if (this.#state.type === 'idle' && !this.#delay.isOver(performance.now())) return false;
    if (this.#pending.length === 0) return true;
    return (
      this.#pending.length < limits.pendingMax &&
      this.#pendingBytes + bytes <= limits.pendingBytesMax
    );
  }

  #connect(): void {
    const attempt = new AbortController();
    this.#state = { type: 'dialing', attempt };
    this.#options.dial(attempt.signal).then(
      (socket) => this.#onOpened(attempt, socket),
      (error) => {
        if (this.#isDialing(attempt)) this.#fail(messageOf(error));
      },
    );
  }

  #isDialing(attempt: AbortController): boolean {
    return this.#state.type === 'dialing' && this.#state.attempt === attempt;
  }

  #onOpened(attempt: AbortController, socket: Duplex): void {
    if (!this.#isDialing(attempt)) {
      socket.destroy();
      return;
    }
    const parser = new ResponseParser();
    this.#state = { type: 'open', socket, parser };
    // With TLS 1.3, an early close is the only sign that the peer rejected this node's certificate.
    let reason = "the peer closed the connection before responding; check the peer's log";
    socket.once('data', () => {
      reason = 'the peer closed the connection';
    });
    const isCurrent = () => this.#state.type === 'open' && this.#state.socket === socket;
    socket.on('error', (error) => {
      reason = messageOf(error);
    });
    socket.on('close', () => {
      if (isCurrent()) this.#fail(reason);
    });
    socket.on('end', () => socket.destroy());
    onRetired(socket, () => {
      if (!isCurrent()) return;
      this.#retired = socket;
      this.#releaseRetired();
    });
    socket.on('data', (chunk: Buffer) => {
      if (isCurrent()) this.#receive(parser, chunk);
    });
    this.#options.onConnected();
    for (const { bytes } of this.#pending) socket.write(bytes);
  }

  #receive(parser: ResponseParser, chunk: Buffer): void {
    try {
      parser.push(chunk);
      for (let frame = parser.next(); frame !== undefined; frame = parser.next()) {
        this.#onResponse(frame);
        if (this.#state.type !== 'open') return;
      }
    } catch (error) {
      if (!(error instanceof MokvError)) throw error;
      this.#fail(error.message);
    }
  }

  #onResponse(frame: Buffer): void {
    const head = this.#pending[0];
    if (head === undefined)
      throw new MokvError('INVALID_ARGUMENT', 'received a response with no pending request');
    const decoded = decodeResponse(frame, head.request);
    this.#pending.shift();
    this.#pendingBytes -= head.bytes.length;
    this.#delay.reset();
    if (decoded.type === 'answered') {
      this.#options.onResponse(decoded.message);
      return;
    }
    this.#options.onBroken(`the peer returned an error: ${quoted(decoded.reason)}`);
    this.#options.onFailed(head.request);
  }

  #setTimer(delayMs: number): void {
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      this.#checkDeadlines();
    }, delayMs);
    this.#timer.unref();
  }

  #checkDeadlines(): void {
    const { rpcTimeoutMs } = this.#options.settings;
    const now = performance.now();
    const head = this.#pending[0];
    if (head === undefined) {
      const unusedMs = now - this.#lastDeadline + rpcTimeoutMs;
      if (unusedMs < limits.idleMs) this.#setTimer(rpcTimeoutMs);
      else if (this.#state.type === 'open') this.#disconnect('idle');
    } else if (now < head.deadline) this.#setTimer(head.deadline - now);
    else this.#expire(head, limits.readTicks);
  }

  /**
   * Fails the connection unless a response is read first. After a process pause, Node.js runs timers before reading
   * sockets, so the response may already be buffered.
   */
  #expire(head: PendingRequest, ticks: number): void {
    if (this.#pending[0] !== head || performance.now() < head.deadline) {
      if (this.#timer === undefined && this.#state.type !== 'closed') this.#checkDeadlines();
    } else if (ticks > 0) setImmediate(() => this.#expire(head, ticks - 1));
    else this.#fail(`no response within ${this.#options.settings.rpcTimeoutMs} ms`);
  }

  /** Closes the connection or aborts the dial. */
  #disconnect(type: 'idle' | 'closed'): void {
    const state = this.#state;
    this.#state = { type };
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (state.type === 'dialing') state.attempt.abort();
    if (state.type === 'open') state.socket.destroy();
  }

  #fail(reason: string): void {
    const wasDialing = this.#state.type === 'dialing';
    this.#disconnect('idle');
    const lost = this.#pending.splice(0);
    this.#pendingBytes = 0;
    // Closing an idle connection is normal for a peer, and does not mean that the next attempt will
    // fail.
    if (lost.length > 0 || wasDialing) {
      this.#delay.extend(performance.now());
      this.#options.onBroken(reason);
    }
    for (const { request } of lost) this.#options.onFailed(request);
  }
}

export class ReconnectBackoff {
  readonly #random: Random;
  #failures = 0;
  #until = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  isOver(now: number): boolean {
    return now >= this.#until;
  }

  extend(now: number): void {
    this.#until = now + withJitter(backoffMs(limits.redial, this.#failures), this.#random);
    this.#failures += 1;
  }

  reset(): void {
    this.#failures = 0;
    this.#until = 0;
  }
}
