import { Socket } from 'node:net';
import { fleetCosts } from '../../memory/budget.ts';
import type { Crowd } from '../../pacer/crowd.ts';

export const strangerLimits = {
  /** For all together: 1,024 silent ones, half of the connections that the smallest node allows. */
  heldBytesMax: 64 * 1024 * 1024,
  /** What a call takes until its response is read, about. */
  callBytes: 32 * 1024,
  /** These two count over the life of a connection, so they also bound its work and its unread responses. */
  callsMax: 16,
  readBytesMax: 32 * 1024,
  /** So much is read in one step. Tiny requests or chunks cost a thousand times as much as other bytes. */
  stepBytes: 1024,
  /** What comes later is dropped, because some clients read their refusal only when they have sent all. */
  droppedBytesMax: 5 * 1024 * 1024,
  /** A request without a valid credential on any connection, also decompressed. A log-in fits. */
  requestBytesMax: 8 * 1024,
} as const;

/** Bounds the connections that have shown neither a certificate nor a valid token. `ConnectionUsers` bounds their time. */
export class Strangers {
  readonly crowd: Pick<Crowd, 'later'>;
  /** What each holds, the oldest first. */
  readonly #ofAddress = new Map<string, Map<Stranger, number>>();
  #heldBytes = 0;

  constructor(crowd: Pick<Crowd, 'later'>) {
    this.crowd = crowd;
  }

  /** The oldest of the address with most give way. Otherwise silent connections would lock out everybody with a token. */
  hold(stranger: Stranger, bytes: number): void {
    const neighbours = this.#ofAddress.get(stranger.address) ?? new Map<Stranger, number>();
    this.#heldBytes += bytes - (neighbours.get(stranger) ?? 0);
    this.#ofAddress.set(stranger.address, neighbours.set(stranger, bytes));
    while (this.#heldBytes > strangerLimits.heldBytesMax) {
      const [oldest] = [...this.#ofAddress.values()]
        .reduce((most, each) => (each.size > most.size ? each : most))
        .keys();
      oldest?.cutOff();
    }
  }

  remove(stranger: Stranger): void {
    const neighbours = this.#ofAddress.get(stranger.address);
    this.#heldBytes -= neighbours?.get(stranger) ?? 0;
    neighbours?.delete(stranger);
    if (neighbours?.size === 0) this.#ofAddress.delete(stranger.address);
  }
}

/** One such connection. While it listens for `readable`, the socket gives its server only what is read here. */
export class Stranger {
  readonly address: string;
  readonly #all: Strangers;
  readonly #socket: Socket;
  readonly #dismiss: () => void;
  #calls = 0;
  #readBytes = 0;
  #isWaiting = false;
  #hasLeft = false;

  /** `dismiss` takes no further request, and ends the connection when those so far are answered. */
  constructor(all: Strangers, socket: Socket, dismiss: () => void) {
    this.address = socket.remoteAddress ?? '';
    this.#all = all;
    this.#socket = socket;
    this.#dismiss = dismiss;
    socket.on('readable', this.#queue).on('close', this.#leave);
    // HTTP/1.1 ends with this. It would reset a client that still sends, which then loses its refusal.
    socket.destroySoon = socket.end;
    this.#weigh();
  }

  /** Counts a request that has brought no valid token. */
  countCall(): void {
    this.#calls += 1;
    if (this.#calls === strangerLimits.callsMax) this.#dismiss();
    this.#weigh();
  }

  /** It has shown a token. */
  release(): void {
    this.#leave();
    this.#socket.off('readable', this.#queue).off('close', this.#leave);
    this.#socket.destroySoon = Socket.prototype.destroySoon;
  }

  cutOff(): void {
    this.#leave();
    this.#socket.destroy();
  }

  readonly #leave = (): void => {
    this.#hasLeft = true;
    this.#all.remove(this);
  };

  readonly #queue = (): void => {
    if (!this.#isWaiting) this.#all.crowd.later(() => this.#read());
    this.#isWaiting = true;
    this.#weigh();
  };

  #read(): void {
    const socket = this.#socket;
    this.#isWaiting = false;
    if (this.#hasLeft || socket.destroyed) return;
    const isDropped = this.#readBytes >= strangerLimits.readBytesMax || socket.writableEnded;
    if (isDropped && socket.listenerCount('data') > 0) {
      socket.removeAllListeners('data');
      this.#dismiss();
    }
    const isPart = !isDropped && socket.readableLength > strangerLimits.stepBytes;
    const piece: Buffer | null = socket.read(isPart ? strangerLimits.stepBytes : undefined);
    this.#readBytes += piece?.length ?? 0;
    if (this.#readBytes > strangerLimits.droppedBytesMax) this.cutOff();
    else if (socket.readableLength > 0) this.#queue();
  }

  #weigh(): void {
    if (this.#hasLeft) return;
    const { callBytes, readBytesMax } = strangerLimits;
    const arrived = Math.min(this.#readBytes, readBytesMax) + this.#socket.readableLength;
    this.#all.hold(this, fleetCosts.connectionBytes + this.#calls * callBytes + arrived);
  }
}
