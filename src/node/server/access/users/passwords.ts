import { randomBytes } from 'node:crypto';
import { MokvError } from '../../../../shared/errors.ts';
import { hashOfPassword, isSameSecret, signatureOf } from './secrets.ts';

const limits = {
  waitingMax: 8192,
  /** The queue is sorted and trimmed before each batch, and whenever it is this much too long. */
  overflowMax: 256,
  /** So many logins that need no hash are answered in one turn of the event loop, which takes a few milliseconds. */
  batchMax: 64,
  /** The answer to a wrong password is delayed by this much for each recent failure from its address, ... */
  delayStepMs: 250,
  /** ... but comes before the 2 s after which etcdctl gives up. */
  delayMsMax: 1500,
  /** Failures count for at most this long. */
  recentMs: 60_000,
  knownMax: 10_000,
} as const;

export const { waitingMax: waitingLoginsMax } = limits;

export interface PasswordCaller {
  /** Address and port. */
  readonly peer: string;
  readonly cancelled: boolean;
}

interface Waiter {
  /** What failures are counted by, the most significant first. */
  readonly sources: readonly string[];
  readonly caller: PasswordCaller;
  /** Returns a promise if it has to hash. */
  run(): Promise<void> | undefined;
  reject(error: unknown): void;
}

/**
 * The login queue. It hashes one password at a time, which bounds its memory and CPU, and also
 * limits guessing. No user is ever locked: callers with recent failures wait behind all others, and are the first to be
 * rejected when the queue is full.
 */
export class Passwords {
  readonly #hash: typeof hashOfPassword;
  #waiting: Waiter[] = [];
  #isDraining = false;
  readonly #failures = new Map<string, number>();
  #failuresSinceMs = 0;
  /** Checked attempts, signed by a key of this process. A fleet needs one hash, even if its password is wrong. */
  readonly #knownRight = new Set<string>();
  readonly #knownWrong = new Set<string>();
  readonly #key = randomBytes(32);

  constructor(hash = hashOfPassword) {
    this.#hash = hash;
  }

  /** Rejects with UNAVAILABLE. */
  newHash(password: string, caller: PasswordCaller): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#enqueue({ sources: [], caller, reject, run: () => this.#hash(password).then(resolve) });
    });
  }

  /** `stored` is empty for a name without a password, which takes as long. Rejects with UNAVAILABLE. */
  async isRight(
    { name, password }: { readonly name: string; readonly password: string },
    stored: string,
    caller: PasswordCaller,
  ): Promise<boolean> {
    const address = caller.peer.replace(/:\d+$/, '');
    const user = signatureOf(this.#key, name);
    const sources = [`at ${address}`, `as ${user}`, `on ${caller.peer}`];
    const attempt = signatureOf(this.#key, `${user} ${stored} ${password}`);
    const isRight = await new Promise<boolean>((resolve, reject) => {
      const answer = (): undefined => {
        const matches = this.#knownRight.has(attempt);
        if (!matches) this.#countFailure(sources);
        resolve(matches);
      };
      const run = () =>
        this.#knownRight.has(attempt) || this.#knownWrong.has(attempt)
          ? answer()
          : this.#check(attempt, password, stored).then(answer);
      // A known password waits for its turn, too. Otherwise the lack of a quick answer would reveal that a guess is wrong.
      this.#enqueue({ sources, caller, reject, run });
    });
    if (isRight) return true;
    const earlierFailures = this.#failuresOf(sources[0]) - 1;
    const delayMs = Math.min(limits.delayMsMax, limits.delayStepMs * earlierFailures);
    if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs).unref());
    return false;
  }

  async #check(attempt: string, password: string, stored: string): Promise<void> {
    const matches = isSameSecret(await this.#hash(password, stored), stored);
    const known = matches ? this.#knownRight : this.#knownWrong;
    if (known.size >= limits.knownMax) known.clear();
    known.add(attempt);
  }

  #enqueue(waiter: Waiter): void {
    this.#waiting.push(waiter);
    if (!this.#isDraining) void this.#drain();
    else if (this.#waiting.length > limits.waitingMax + limits.overflowMax) this.#sortAndTrim();
  }

  async #drain(): Promise<void> {
    this.#isDraining = true;
    while (this.#waiting.length > 0) {
      this.#sortAndTrim();
      await this.#runBatch();
    }
    this.#isDraining = false;
  }

  /** A batch ends with its first hash, whose result may change the order. */
  #runBatch(): Promise<void> | undefined {
    for (let count = 0; count < limits.batchMax; count += 1) {
      const waiter = this.#waiting.shift();
      if (waiter === undefined) return undefined;
      const hashed = waiter.run();
      if (hashed !== undefined) return hashed.catch(waiter.reject);
    }
    return new Promise((resolve) => setImmediate(resolve));
  }

  /** Rejects the callers that have cancelled or do not fit. */
  #sortAndTrim(): void {
    if (performance.now() - this.#failuresSinceMs >= limits.recentMs) {
      this.#failures.clear();
      this.#failuresSinceMs = performance.now();
    }
    const waiting = this.#failures.size === 0 ? this.#waiting : this.#sortedByFailures();
    this.#waiting = [];
    for (const waiter of waiting) {
      const stays = !waiter.caller.cancelled && this.#waiting.length < limits.waitingMax;
      if (stays) this.#waiting.push(waiter);
      else waiter.reject(queueIsFull);
    }
  }

  #sortedByFailures(): Waiter[] {
    return this.#waiting
      .map((waiter) => ({
        waiter,
        address: this.#failuresOf(waiter.sources[0]),
        user: this.#failuresOf(waiter.sources[1]),
        connection: this.#failuresOf(waiter.sources[2]),
      }))
      .sort((a, b) => a.address - b.address || a.user - b.user || a.connection - b.connection)
      .map(({ waiter }) => waiter);
  }

  #countFailure(sources: readonly string[]): void {
    for (const source of sources) this.#failures.set(source, this.#failuresOf(source) + 1);
  }

  #failuresOf(source = ''): number {
    return this.#failures.get(source) ?? 0;
  }
}

const queueIsFull = new MokvError('UNAVAILABLE', 'too many passwords wait to be checked', {
  hint: 'retry, or ask another server',
});
