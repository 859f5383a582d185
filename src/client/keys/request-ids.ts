import { randomUUID } from 'node:crypto';
import type { api } from '../../api/gen/messages.js';
import type { RequestId } from '../kv-api.ts';

const limits = {
  /**
   * Maximum distance between a client name's lowest open sequence number and its next one. The cluster stores twice as
   * many outcomes.
   */
  windowMax: 512,
  /** How many writes with unknown outcomes are kept open, so that `outcome` can still look them up. */
  unresolvedMax: 64,
} as const;

/** The window of sequence numbers for one client name. */
interface Numbering {
  readonly client: string;
  next: number;
  /** The lowest open sequence number, or `next` if none is open. */
  firstOpen: number;
  openCount: number;
  /** One flag per sequence number in the window, indexed by `sequence % windowMax`. */
  readonly isOpen: Uint8Array;
}

/**
 * Allocates a client's request IDs. The cluster discards outcomes below the lowest open sequence number, so a number
 * stays open until its caller has the result. The cluster also caps the outcomes stored per client, so if a number
 * stays open until the window fills, later writes switch to a new client name.
 */
export class RequestIds {
  #client: string | undefined;
  #names = 1;
  #current: Numbering | undefined;
  /** The current window and any older windows that still have open sequence numbers. */
  readonly #numberings = new Map<string, Numbering>();
  readonly #unresolved: RequestId[] = [];

  constructor(client?: string) {
    this.#client = client;
  }

  open(): RequestId {
    // Generated lazily, because the first random bytes take milliseconds and read-only clients never need a name.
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

  /** Releases an ID once the caller has the result. */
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

  /** Keeps an ID with an unknown outcome open for a while, so that the cluster retains the outcome. */
  leaveUnresolved(id: RequestId): void {
    if (!this.#numberings.has(id.client)) return;
    this.#unresolved.push(id);
    if (this.#unresolved.length <= limits.unresolvedMax) return;
    const oldest = this.#unresolved.shift();
    if (oldest !== undefined) this.close(oldest);
  }

  /**
   * Converts an ID to its wire form. Only IDs allocated here include `firstOpen`, which lets the cluster discard older
   * outcomes.
   */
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
