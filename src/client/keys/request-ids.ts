import { randomUUID } from 'node:crypto';
import type { api } from '../../api/gen/messages.js';
import type { RequestId } from '../kv-api.ts';

const limits = {
  /**
   * The largest distance from the lowest open sequence of a name to the next one. The cluster remembers twice as many.
   */
  windowMax: 512,
  /** Writes with an unknown outcome that the cluster is to remember, so that `outcome` finds them. */
  unresolvedMax: 64,
} as const;

/** The sequences of one name. */
interface Numbering {
  readonly client: string;
  next: number;
  /** The lowest open sequence; `next` when none is. */
  firstOpen: number;
  openCount: number;
  /** A flag for each sequence of the window, at `sequence % windowMax`. */
  readonly isOpen: Uint8Array;
}

/**
 * The request ids of one client. The cluster forgets what was answered below the lowest open sequence, so
 * a sequence stays open until its caller has an answer. It also forgets the lowest ones of a client that has
 * too many; so when one stays open for long, the next ones get another name.
 */
export class RequestIds {
  #client: string | undefined;
  #names = 1;
  #current: Numbering | undefined;
  /** The current numbering, and those with open sequences. */
  readonly #numberings = new Map<string, Numbering>();
  readonly #unresolved: RequestId[] = [];

  constructor(client?: string) {
    this.#client = client;
  }

  open(): RequestId {
    // The name is made late: the first random bytes take milliseconds, and a program that only reads needs none.
    this.#client ??= randomUUID();
    this.#current ??= this.#start(this.#client);
    if (this.#current.next - this.#current.firstOpen >= limits.windowMax) {
      this.#names += 1;
      this.#current = this.#start(`${this.#client}.${this.#names}`);
    }
    const { client, next: sequence, isOpen } = this.#current;
    this.#current.next += 1;
    this.#current.openCount += 1;
    isOpen[sequence % limits.windowMax] = 1;
    return { client, sequence };
  }

  /** Notes that the caller has the answer. */
  close({ client, sequence }: RequestId): void {
    const numbering = this.#numberings.get(client);
    if (numbering === undefined || !isOpen(numbering, sequence)) return;
    numbering.isOpen[sequence % limits.windowMax] = 0;
    numbering.openCount -= 1;
    while (numbering.firstOpen < numbering.next && !isOpen(numbering, numbering.firstOpen)) {
      numbering.firstOpen += 1;
    }
    if (numbering.openCount === 0 && numbering !== this.#current) this.#numberings.delete(client);
  }

  /** Keeps an id open whose outcome is unknown, so that the cluster remembers it for some time. */
  leaveUnresolved(id: RequestId): void {
    if (!this.#numberings.has(id.client)) return;
    this.#unresolved.push(id);
    if (this.#unresolved.length <= limits.unresolvedMax) return;
    const oldest = this.#unresolved.shift();
    if (oldest !== undefined) this.close(oldest);
  }

  /** The id as it is sent. Only an id of this client says below which sequence the cluster may forget. */
  messageOf({ client, sequence }: RequestId): api.IRequestId {
    const numbering = this.#numberings.get(client);
    if (numbering === undefined) return { client, sequence };
    return { client, sequence, firstOpen: Math.min(numbering.firstOpen, sequence) };
  }

  #start(client: string): Numbering {
    const isOpen = new Uint8Array(limits.windowMax);
    const numbering: Numbering = { client, next: 1, firstOpen: 1, openCount: 0, isOpen };
    this.#numberings.set(client, numbering);
    return numbering;
  }
}

function isOpen({ firstOpen, next, isOpen: flags }: Numbering, sequence: number): boolean {
  return sequence >= firstOpen && sequence < next && flags[sequence % limits.windowMax] === 1;
}
