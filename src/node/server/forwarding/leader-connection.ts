import type { Duplex } from 'node:stream';
import { ChurningMap } from '../../../shared/churning-map.ts';
import { leaderChange, leaderLostError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError, messageOf } from '../../../shared/errors.ts';
import { onRetired } from '../../runtime/retired-connection.ts';
import {
  type ForwardedCall,
  type LeaderCallResult,
  toFailureResult,
} from '../grpc/leader-calls.ts';
import { decodeCallResult, encodeCall } from './call-messages.ts';
import { MessageSocket } from './message-socket.ts';

const limits = {
  /** A connection with pending calls is closed after this many consecutive checks with no incoming data. */
  idleChecksMax: 10,
} as const;

/**
 * A liveness probe. Every node immediately rejects a call with an empty method, which proves that the connection works.
 */
const ping: ForwardedCall = {
  method: '',
  request: Buffer.alloc(0),
  caller: { user: undefined, peer: '', auth: {} },
  deadline: Number.POSITIVE_INFINITY,
  isCancelled: () => false,
};

export interface LeaderConnectionOptions {
  /** The remote node's name. */
  readonly peer: string;
  /** Resolves with undefined if the peer's version does not support forwarding. */
  readonly dial: (signal: AbortSignal) => Promise<Duplex | undefined>;
  readonly clusterId: () => string | undefined;
}

type ResolveCall = (ending: LeaderCallResult) => void;

/** A connection for forwarding calls to a peer. It does not reconnect once closed. */
export class LeaderConnection {
  readonly #options: LeaderConnectionOptions;
  readonly #open = new ChurningMap<number, ResolveCall>();
  readonly #dialAbort = new AbortController();
  readonly #dialed: Promise<'open' | 'refused' | LeaderCallResult>;
  #messages: MessageSocket | undefined;
  #socket: Duplex | undefined;
  #lastId = 0;
  #idleChecks = 0;
  #isDialing = true;
  #isClosed = false;
  #isRetired = false;

  constructor(options: LeaderConnectionOptions) {
    this.#options = options;
    this.#dialed = this.#dial();
  }

  /** Whether the connection is still being established, in which case no call has been sent on it. */
  get isDialing(): boolean {
    return this.#isDialing;
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /**
   * Whether the connection's certificates are outdated, so new calls need a new connection. A retired connection closes
   * after its last call.
   */
  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Resolves with `refused` if the peer's version does not support forwarding. */
  async call(call: ForwardedCall): Promise<LeaderCallResult | 'refused'> {
    const dialed = await this.#dialed;
    if (dialed !== 'open') return dialed;
    if (call.isCancelled())
      return toFailureResult(new MokvError('CANCELLED', 'the caller canceled the call'));
    return this.#send(call);
  }

  /**
   * Checks liveness; call once per second. A firewall may silently drop this connection while the Raft connections keep
   * working.
   */
  checkLiveness(): void {
    if (this.#open.size === 0) {
      if (this.#isRetired) this.close('connection replaced');
      return;
    }
    this.#idleChecks += 1;
    if (this.#idleChecks > limits.idleChecksMax) this.close('no response');
    else if (this.#idleChecks === 2) void this.#send(ping);
  }

  /** Fails pending calls with OUTCOME_UNKNOWN, since the peer may have executed them. */
  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#dialAbort.abort();
    this.#socket?.destroy();
    for (const [id, end] of this.#open) {
      this.#open.delete(id);
      end(leaderLostFailure(this.#options.peer, reason));
    }
  }

  async #dial(): Promise<'open' | 'refused' | LeaderCallResult> {
    try {
      const socket = await this.#options.dial(this.#dialAbort.signal);
      this.#isClosed ||= socket === undefined;
      if (socket === undefined) return 'refused';
      this.#attach(socket);
      // Ping first: the peer may still reject the connection after the handshake, which would leave the outcome of a
      // real call unknown.
      await this.#send(ping);
      this.#isDialing = false;
      return 'open';
    } catch (error) {
      this.#isClosed = true;
      return this.#unreachableFailure(messageOf(error));
    }
  }

  #send(call: ForwardedCall): Promise<LeaderCallResult> {
    if (this.#messages === undefined || this.#isClosed) {
      return Promise.resolve(this.#unreachableFailure('the connection is closed'));
    }
    this.#lastId += 1;
    this.#messages.send(encodeCall(this.#lastId, call, this.#options.clusterId()));
    return new Promise((resolve) => this.#open.set(this.#lastId, resolve));
  }

  #attach(socket: Duplex): void {
    let reason = 'connection closed';
    this.#socket = socket;
    // No size limit here: a response that is too large for one caller must not close the connection shared by other
    // calls.
    this.#messages = new MessageSocket(socket, Number.POSITIVE_INFINITY, (message) =>
      this.#onResponse(message),
    );
    socket.on('data', () => {
      this.#idleChecks = 0;
    });
    socket.on('error', (error) => {
      reason = messageOf(error);
    });
    socket.on('end', () => socket.destroy());
    socket.once('close', () => this.close(reason));
    onRetired(socket, () => {
      this.#isRetired = true;
    });
    if (this.#isClosed) socket.destroy();
  }

  #onResponse(message: Buffer): void {
    const { id, ending } = decodeCallResult(message);
    this.#open.get(id)?.(ending);
    this.#open.delete(id);
  }

  #unreachableFailure(reason: string): LeaderCallResult {
    const message = `the leader ${this.#options.peer} cannot be reached: ${reason}`;
    return toFailureResult(
      new MokvError('UNAVAILABLE', message, { hint: 'retry', metadata: { reason: leaderChange } }),
    );
  }
}

export function leaderLostFailure(peer: string, reason: string): LeaderCallResult {
  const message = `lost the connection to leader ${peer} (${reason}): the call may or may not have taken effect`;
  return toFailureResult(leaderLostError(message));
}
