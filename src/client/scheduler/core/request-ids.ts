import type { api } from '../../../api/gen/messages.js';
import type { RequestId } from '../../kv-api.ts';

const limits = {
  /**
   * Maximum distance between the sequence numbers of the oldest unfinished write and the newest write under one client
   * name. The cluster stores up to twice this many write outcomes per client name for deduplication.
   */
  windowMax: 512,
  /**
   * Maximum number of request IDs kept reserved for writes with unknown outcomes, so that `KvClient.outcome` can still
   * look them up.
   */
  unresolvedMax: 64,
} as const;

/** The window of sequence numbers for one client name. */
interface SequenceWindow {
  readonly client: string;
  next: number;
  /** The sequence number of the oldest unfinished write, or `next` if there is none. */
  firstOpen: number;
  openCount: number;
  /** One flag per sequence number in the window, indexed by `sequence % windowMax`. */
  readonly isOpen: Uint8Array;
}

/**
 * Allocates request IDs, each consisting of a client name and a sequence number. An ID is "open" until its caller has
 * the write's result. To deduplicate retries, the cluster stores write outcomes from the lowest open ID onward, up to a
 * limit per client name. To stay within that limit, the allocator switches to a new client name if an ID stays open for
 * `windowMax` writes.
 */
export class RequestIds {
  readonly #clientName: () => string;
  #client: string | undefined;
  #names = 1;
  #current: SequenceWindow | undefined;
  /** Sequence number windows by client name: the current name, plus earlier names that still have unfinished writes. */
  readonly #windows = new Map<string, SequenceWindow>();
  readonly #unresolved: RequestId[] = [];

  constructor(clientName: () => string) {
    this.#clientName = clientName;
  }

  open(): RequestId {
    // Generate the client name lazily: the first use of the random generator takes milliseconds, and read-only clients
    // never need a name.
    this.#client ??= this.#clientName();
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
    const sequences = this.#windows.get(client);
    if (sequences === undefined || !isOpen(sequences, sequence)) return;
    sequences.isOpen[sequence % limits.windowMax] = 0;
    sequences.openCount -= 1;
    while (sequences.firstOpen < sequences.next && !isOpen(sequences, sequences.firstOpen)) {
      sequences.firstOpen += 1;
    }
    if (sequences.openCount === 0 && sequences !== this.#current) this.#windows.delete(client);
  }

  /**
   * Delays releasing the ID of a write whose outcome is unknown, so that the cluster keeps the outcome for a later
   * lookup.
   */
  leaveUnresolved(id: RequestId): void {
    if (!this.#windows.has(id.client)) return;
    this.#unresolved.push(id);
    if (this.#unresolved.length <= limits.unresolvedMax) return;
    const oldest = this.#unresolved.shift();
    if (oldest !== undefined) this.close(oldest);
  }

  /**
   * Converts an ID to its wire form. Only IDs allocated here include `firstOpen`, which lets the cluster discard older
   * outcomes.
   */
  toMessage({ client, sequence }: RequestId): api.IRequestId {
    const sequences = this.#windows.get(client);
    if (sequences === undefined) return { client, sequence };
    return { client, sequence, firstOpen: Math.min(sequences.firstOpen, sequence) };
  }

  #start(client: string): SequenceWindow {
    const isOpen = new Uint8Array(limits.windowMax);
    const sequences: SequenceWindow = { client, next: 1, firstOpen: 1, openCount: 0, isOpen };
    this.#windows.set(client, sequences);
    return sequences;
  }
}

function isOpen({ firstOpen, next, isOpen: flags }: SequenceWindow, sequence: number): boolean {
  return sequence >= firstOpen && sequence < next && flags[sequence % limits.windowMax] === 1;
}
