import { ChurningMap } from '../../../shared/churning-map.ts';
import { MokvError } from '../../../shared/errors.ts';

const limits = {
  /** A request or a response that holds no more than this is not counted. */
  freeBytes: 64 * 1024,
  /** Limit for incomplete requests of one user: 512 concurrent writes of the largest value. */
  arrivingBytesMax: 512 * 1024 * 1024,
  /** Limit for messages that one user's calls have not read yet. */
  unreadBytesMax: 512 * 1024 * 1024,
  /** Beyond that limit, a call whose caller has read nothing for so long makes room for the others. */
  stalledMs: 5000,
  /** How often, at most, all calls of the user are looked at for that. */
  lookMs: 100,
} as const;

/** A call with responses that its caller has not read. */
export interface SendingCall {
  stalledMs(): number;
  giveUp(): void;
}

/** The memory that a node uses for one user because the connections of that user are slow. */
export class UserMemory {
  connections = 0;
  unreadBytes = 0;
  readonly sendingCalls = new ChurningMap<SendingCall, SendingCall>();
  #lookedAtMs = Number.NEGATIVE_INFINITY;
  #arrivingBytes = 0;

  /**
   * Updates the bytes of one incomplete request from `counted` to `heldBytes`. @returns the bytes that are counted for
   * it from then on. @throws RESOURCE_EXHAUSTED when the user has reached the limit; then the count stays as it was.
   */
  countArriving(heldBytes: number, counted: number, freeBytes: number = limits.freeBytes): number {
    const due = heldBytes > freeBytes ? heldBytes : 0;
    const bytes = this.#arrivingBytes + due - counted;
    if (due > counted && bytes > limits.arrivingBytesMax) {
      throw new MokvError(
        'RESOURCE_EXHAUSTED',
        `${this.#arrivingBytes} bytes of requests of this user have arrived in part`,
        { hint: 'nothing was done; send fewer large requests at once' },
      );
    }
    this.#arrivingBytes = bytes;
    return due;
  }

  /** Counts a large response until the returned function is called. */
  countUnread(bytes: number): (() => void) | undefined {
    if (bytes <= limits.freeBytes) return undefined;
    this.unreadBytes += bytes;
    return () => {
      this.unreadBytes -= bytes;
    };
  }

  /**
   * Whether more may wait for this user to read it. If not, its stalled calls are given up: a fleet shares a user, and
   * a few programs that hang must not stop the others.
   */
  makeRoom(): boolean {
    const hasRoom = (): boolean => this.unreadBytes <= limits.unreadBytesMax;
    if (hasRoom()) return true;
    if (performance.now() - this.#lookedAtMs < limits.lookMs) return false;
    this.#lookedAtMs = performance.now();
    for (const call of [...this.sendingCalls.values()]) {
      if (call.stalledMs() >= limits.stalledMs && !hasRoom()) call.giveUp();
    }
    return hasRoom();
  }
}
