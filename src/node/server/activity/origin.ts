import type { Socket } from 'node:net';

const limits = {
  /** The User-Agent header is truncated to this many characters. */
  programCharsMax: 80,
} as const;

/** Where calls come from. A forwarded call has the origin that it had on the node that received it. */
export class Origin {
  /** Empty if the caller is not authenticated. */
  readonly user: string;
  /** The address and port of the connection. */
  readonly peer: string;
  /** The User-Agent header, which the client chooses freely. */
  readonly program: string;
  #client: string | undefined;

  constructor(user: string, peer: string, program: string) {
    this.user = user;
    this.peer = peer;
    this.program = program;
  }

  /** The peer without the prefix that a dual-stack listener adds to IPv4 addresses. */
  get address(): string {
    const plain = this.peer.replace(/^::ffff:/, '');
    return plain.replace(/^(.*:.*)(:\d+)$/, '[$1]$2');
  }

  get host(): string {
    return this.address.replace(/^\[|]?:\d+$/g, '');
  }

  /** Identifies the client. It omits the port, so that the short connections of a script add up. */
  get client(): string {
    this.#client ??= `${this.user}\n${this.host}\n${this.program}`;
    return this.#client;
  }
}

export interface Traffic {
  readonly receivedBytes: number;
  readonly sentBytes: number;
}

/** What a client connection has revealed about itself, and how much it has transferred. */
export class ClientConnection {
  readonly openedMs = performance.now();
  /** The origin of the latest call. With tokens, each call can have a different user. */
  origin: Origin;
  /** `mokv`, `etcd` or `http`. Empty until a call other than a health check or reflection. */
  api = '';
  hasCalled = false;
  readonly #socket: Pick<Socket, 'bytesRead' | 'bytesWritten'>;
  #takenRead = 0;
  #takenWritten = 0;

  constructor(socket: Pick<Socket, 'bytesRead' | 'bytesWritten'>, user: string, peer: string) {
    this.#socket = socket;
    this.origin = new Origin(user, peer, '');
  }

  /** Identifies the program by its first call. */
  noteCall(userAgent: string | undefined, method: string, isHttp: boolean): void {
    if (this.api !== '') return;
    this.api = isHttp ? 'http' : apiOf(method);
    if (this.hasCalled) return;
    this.hasCalled = true;
    // Copy the text, because a slice would keep the whole header in memory.
    const program = Buffer.from((userAgent ?? '').slice(0, limits.programCharsMax), 'latin1');
    this.origin = new Origin(this.origin.user, this.origin.peer, program.toString());
  }

  /** Returns the bytes transferred since the last call. The socket counts them, so requests pay nothing for it. */
  takeTraffic(): Traffic {
    const { bytesRead, bytesWritten = this.#takenWritten } = this.#socket;
    const traffic = {
      receivedBytes: bytesRead - this.#takenRead,
      sentBytes: bytesWritten - this.#takenWritten,
    };
    this.#takenRead = bytesRead;
    this.#takenWritten = bytesWritten;
    return traffic;
  }
}

function apiOf(path: string): string {
  if (/^\/(etcdserverpb|v3lockpb|v3electionpb)\./.test(path)) return 'etcd';
  return /^\/(api|mokv)\./.test(path) ? 'mokv' : '';
}
