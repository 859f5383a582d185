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

/** The limits that the configuration sets. Only for store-bytes-max, 0 means no limit. */
export interface ServiceLimits {
  /** Writes that would make the store larger than this are refused. */
  readonly storeBytesMax: number;
  readonly writesPerUserMax: number;
  /** The number of lists and ranges that one user may have under way. */
  readonly listsPerUserMax: number;
  readonly watchesPerUserMax: number;
  readonly watchesMax: number;
}

export interface UserSemaphoreOptions {
  /** What is counted, in the plural, for the error message. */
  readonly what: string;
  readonly perUserMax: number;
  /** The limit for all users together. */
  readonly totalMax?: number;
  /** The configuration keys of these limits, for the hint. */
  readonly perUserKey?: string;
  readonly totalKey?: string;
}

/** Limits the concurrent calls of one kind, for each user and in total. */
export class UserSemaphore {
  readonly #options: UserSemaphoreOptions;
  readonly #taken = new Map<string, number>();
  #total = 0;

  constructor(options: UserSemaphoreOptions) {
    this.#options = options;
  }

  /** @throws RESOURCE_EXHAUSTED */
  take(user: string): Disposable {
    const {
      what,
      perUserKey,
      totalKey,
      perUserMax,
      totalMax = Number.POSITIVE_INFINITY,
    } = this.#options;
    const taken = this.#taken.get(user) ?? 0;
    if (taken >= perUserMax) {
      throw new MokvError('RESOURCE_EXHAUSTED', `user "${user}" has ${taken} ${what} under way`, {
        hint: perUserKey && `end some of them, or raise ${perUserKey}`,
      });
    }
    if (this.#total >= totalMax) {
      throw new MokvError('RESOURCE_EXHAUSTED', `${this.#total} ${what} are under way`, {
        hint: totalKey ? `ask another server, or raise ${totalKey}` : 'ask another server',
      });
    }
    this.#taken.set(user, taken + 1);
    this.#total += 1;
    return { [Symbol.dispose]: () => this.#release(user) };
  }

  #release(user: string): void {
    this.#total -= 1;
    const taken = this.#taken.get(user) ?? 1;
    if (taken > 1) this.#taken.set(user, taken - 1);
    else this.#taken.delete(user);
  }
}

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
