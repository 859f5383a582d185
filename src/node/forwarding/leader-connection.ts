import type { Duplex } from 'node:stream';
import { leaderChange, leaderLost } from '../../shared/cluster/leader-errors.ts';
import { MokvError, messageOf } from '../../shared/errors.ts';
import { onRetired } from '../runtime/retired-connection.ts';
import { type CallEnding, type ForwardedCall, failureOf } from '../server/grpc/leader-calls.ts';
import { decodeEnding, encodeCall } from './call-messages.ts';
import { MessageSocket } from './message-socket.ts';

const limits = {
  /** So many looks in a row without a sign of life end a connection on which calls wait. */
  silentLooksMax: 10,
} as const;

/** A call of no method, which every node refuses at once. Its answer shows that the connection works. */
const ping: ForwardedCall = {
  method: '',
  request: Buffer.alloc(0),
  caller: { user: undefined, peer: '', auth: {} },
  deadline: Number.POSITIVE_INFINITY,
  isCancelled: () => false,
};

export interface LeaderConnectionOptions {
  /** The name of the node at the other end. */
  readonly peer: string;
  /** Resolves with undefined if the program of the peer takes no calls. */
  readonly dial: (signal: AbortSignal) => Promise<Duplex | undefined>;
  readonly clusterId: () => string | undefined;
}

type End = (ending: CallEnding) => void;

/** A connection on which another node executes calls for this one. It is never opened again. */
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

  /** Whether it is still being established, so that no call was sent on it. */
  get isDialing(): boolean {
    return this.#isDialing;
  }

  /** Whether a call on it would fail. */
  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Whether its certificates are outdated, so that further calls need another one. It closes after its last call. */
  get isRetired(): boolean {
    return this.#isRetired;
  }

  /** Resolves with `refused` if the program of the peer takes no calls. */
  async call(call: ForwardedCall): Promise<CallEnding | 'refused'> {
    const dialled = await this.#dialled;
    if (dialled !== 'open') return dialled;
    if (call.isCancelled()) return failureOf(new MokvError('CANCELLED', 'the caller has left'));
    return this.#send(call);
  }

  /** To be called every second. A firewall may drop this connection without a word, while those of Raft work. */
  look(): void {
    if (this.#open.size === 0) {
      if (this.#isRetired) this.close('it was replaced');
      return;
    }
    this.#silentLooks += 1;
    if (this.#silentLooks > limits.silentLooksMax) this.close('it answers nothing');
    else if (this.#silentLooks === 2) void this.#send(ping);
  }

  /** Calls without an answer may have been executed. */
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
      // The peer may refuse a connection after its handshake. Nobody could tell what became of a call on that one.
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
    let reason = 'it was closed';
    this.#socket = socket;
    // An answer that is too large for its caller must not cost the other calls their connection.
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
  const message = `the connection to the leader ${peer} was lost (${reason}): the call may or may not be in effect`;
  const details = { hint: 'read the key to find out', metadata: { reason: leaderLost } };
  return failureOf(new MokvError('OUTCOME_UNKNOWN', message, details));
}
