import { Socket } from 'node:net';

export const strangerLimits = {
  /** An eighth of what the smallest node allows. A client with a token is a stranger for one round trip. */
  connectionsMax: 256,
  /** These two count over the life of a connection, so they also bound its work and its unread responses. */
  callsMax: 16,
  readBytesMax: 32 * 1024,
  /** What comes after that is dropped, because some clients read their refusal only when they have sent all. */
  droppedBytesMax: 5 * 1024 * 1024,
  /** A request without a valid credential on any connection, also decompressed. A log-in fits. */
  requestBytesMax: 8 * 1024,
} as const;

interface Served {
  /** Takes no further request, and ends the connection when those so far are answered. */
  dismiss(): void;
}

/** Bounds the connections that have shown neither a certificate nor a valid token. `ConnectionUsers` bounds their time. */
export class Strangers {
  /** The oldest first. */
  readonly #ofAddress = new Map<string, Set<Stranger>>();
  #count = 0;

  /** The newest always gets in. Otherwise a few silent connections would lock out everybody with a token. */
  add(socket: Socket, served: Served): Stranger {
    if (this.#count >= strangerLimits.connectionsMax) this.#makeRoom();
    const address = socket.remoteAddress ?? '';
    const neighbours = this.#ofAddress.get(address) ?? new Set();
    const stranger = new Stranger(socket, served, () => {
      if (!neighbours.delete(stranger)) return;
      this.#count -= 1;
      if (neighbours.size === 0) this.#ofAddress.delete(address);
    });
    this.#ofAddress.set(address, neighbours.add(stranger));
    this.#count += 1;
    return stranger;
  }

  #makeRoom(): void {
    const [oldest] = [...this.#ofAddress.values()].reduce((most, each) =>
      each.size > most.size ? each : most,
    );
    oldest?.cutOff();
  }
}

export class Stranger {
  readonly #socket: Socket;
  readonly #served: Served;
  readonly #left: () => void;
  #calls = 0;
  #bytes = 0;

  constructor(socket: Socket, served: Served, left: () => void) {
    this.#socket = socket;
    this.#served = served;
    this.#left = left;
    socket.on('data', this.#read).on('close', left);
    // HTTP/1.1 ends with this. It would reset a client that still sends, which then loses its refusal.
    socket.destroySoon = socket.end;
  }

  /** Counts a request that has brought no valid token. */
  countCall(): void {
    this.#calls += 1;
    if (this.#calls === strangerLimits.callsMax) this.#served.dismiss();
  }

  /** It has shown a token. */
  release(): void {
    this.#socket.off('data', this.#read).off('close', this.#left);
    this.#socket.destroySoon = Socket.prototype.destroySoon;
    this.#bytes = 0; // the chunk with the token may still reach the listener
    this.#left();
  }

  cutOff(): void {
    this.#left();
    this.#socket.destroy();
  }

  /** A chunk counts when the next one comes, because it may have a token and still wait for its turn. */
  readonly #read = ({ length }: Buffer): void => {
    if (this.#bytes >= strangerLimits.readBytesMax) {
      this.#socket.removeAllListeners('data').on('data', this.#drop);
      this.#served.dismiss();
    }
    this.#bytes += length;
  };

  readonly #drop = ({ length }: Buffer): void => {
    this.#bytes += length;
    if (this.#bytes > strangerLimits.droppedBytesMax) this.cutOff();
  };
}
