import type { Duplex } from 'node:stream';
import { leaderChange, leaderLost } from '../../shared/cluster/leader-errors.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { onRetired } from '../runtime/retired-connection.ts';
import { type CallEnding, type ForwardedCall, failureOf } from '../server/grpc/leader-calls.ts';
import { decodeEnding, encodeCall } from './call-messages.ts';
import { MessageSocket } from './message-socket.ts';

const limits = {
  /** A connection with pending calls is closed after this many consecutive checks with no incoming data. */
  silentLooksMax: 10,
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

type End = (ending: CallEnding) => void;

/** A connection for forwarding calls to a peer. It does not reconnect once closed. */
export class LeaderConnection {
  readonly #options: LeaderConnectionOptions;
  readonly #open = new Map<number, End>();
  readonly #dialling = new AbortController();
  readonly #dialled: Promise<'open' | 'refused' | CallEnding>;
  #messages: MessageSocket | undefined;
  #socket: Duplex | undefined;
  #lastId = 0;
  #silentLooks = 0;
  #isDialing = true;
  #isClosed = false;
  #isRetired = false;

  constructor(options: LeaderConnectionOptions) {
    this.#options = options;
    this.#dialled = this.#dial();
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
  async call(call: ForwardedCall): Promise<CallEnding | 'refused'> {
    const dialled = await this.#dialled;
    if (dialled !== 'open') return dialled;
    if (call.isCancelled())
      return failureOf(new MokvError('CANCELLED', 'the caller canceled the call'));
    return this.#send(call);
  }

  /**
   * Checks liveness; call once per second. A firewall may silently drop this connection while the Raft connections keep
   * working.
   */
  look(): void {
    if (this.#open.size === 0) {
      if (this.#isRetired) this.close('connection replaced');
      return;
    }
    this.#silentLooks += 1;
    if (this.#silentLooks > limits.silentLooksMax) this.close('no response');
    else if (this.#silentLooks === 2) void this.#send(ping);
  }

  /** Fails pending calls with OUTCOME_UNKNOWN, since the peer may have executed them. */
  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#dialling.abort();
    this.#socket?.destroy();
    for (const end of this.#open.values()) end(lostLeader(this.#options.peer, reason));
    this.#open.clear();
  }

  async #dial(): Promise<'open' | 'refused' | CallEnding> {
    try {
      const socket = await this.#options.dial(this.#dialling.signal);
      this.#isClosed ||= socket === undefined;
      if (socket === undefined) return 'refused';
      this.#use(socket);
      // Ping first: the peer may still reject the connection after the handshake, which would leave the outcome of a
      // real call unknown.
      await this.#send(ping);
      this.#isDialing = false;
      return 'open';
    } catch (error) {
      this.#isClosed = true;
      return this.#unreached(messageOf(error));
    }
  }

  #send(call: ForwardedCall): Promise<CallEnding> {
    if (this.#messages === undefined || this.#isClosed) {
      return Promise.resolve(this.#unreached('the connection is closed'));
    }
    this.#lastId += 1;
    this.#messages.send(encodeCall(this.#lastId, call, this.#options.clusterId()));
    return new Promise((resolve) => this.#open.set(this.#lastId, resolve));
  }

  #use(socket: Duplex): void {
    let reason = 'connection closed';
    this.#socket = socket;
    // No size limit here: a response that is too large for one caller must not close the connection shared by other
    // calls.
    this.#messages = new MessageSocket(socket, Number.POSITIVE_INFINITY, (message) =>
      this.#ended(message),
    );
    socket.on('data', () => {
      this.#silentLooks = 0;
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

  #ended(message: Buffer): void {
    const { id, ending } = decodeEnding(message);
    this.#open.get(id)?.(ending);
    this.#open.delete(id);
  }

  #unreached(reason: string): CallEnding {
    const message = `the leader ${this.#options.peer} cannot be reached: ${reason}`;
    return failureOf(
      new MokvError('UNAVAILABLE', message, { hint: 'retry', metadata: { reason: leaderChange } }),
    );
  }
}

export function lostLeader(peer: string, reason: string): CallEnding {
  const message = `lost the connection to leader ${peer} (${reason}): the call may or may not have taken effect`;
  const details = {
    hint: 'read the key to check whether the write was applied',
    metadata: { reason: leaderLost },
  };
  return failureOf(new MokvError('OUTCOME_UNKNOWN', message, details));
}
