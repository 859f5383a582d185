import { randomBytes } from 'node:crypto';
import { MokvError } from '../../../../shared/errors.ts';
import { hashPassword, hmacSign, isSameSecret } from './secrets.ts';

const limits = {
  waitingMax: 8192,
  /**
   * How far the login queue may grow beyond `waitingMax` before the excess logins are rejected. The queue is also
   * trimmed before each batch of logins is processed.
   */
  overflowMax: 256,
  /** Maximum number of cached logins handled per event loop tick. A full batch takes a few milliseconds. */
  batchMax: 64,
  /** The response to a wrong password is delayed by this much per recent failure from the same address. */
  delayStepMs: 250,
  /** Maximum delay after a wrong password. Stays below etcdctl's 2 s timeout. */
  delayMsMax: 1500,
  /** Failure counts are reset at this interval. */
  recentMs: 60_000,
  cacheSizeMax: 10_000,
} as const;

export const { waitingMax: waitingLoginsMax } = limits;

export interface PasswordCaller {
  /** The client's address and port. */
  readonly peer: string;
  readonly cancelled: boolean;
}

interface Waiter {
  /**
   * The keys under which this caller's failed logins are counted: address, user and connection. The queue is sorted by
   * these counts, in that order.
   */
  readonly sources: readonly string[];
  readonly caller: PasswordCaller;
  /** Processes the queued request. Returns a promise only if a password must be hashed. */
  run(): Promise<void> | undefined;
  reject(error: unknown): void;
}

/**
 * The login queue. Hashes one password at a time, which bounds memory and CPU use and slows brute-force attacks. There
 * is no account lockout: callers with recent failures move to the back of the queue and are rejected first when it is
 * full.
 */
export class PasswordQueue {
  readonly #hash: typeof hashPassword;
  #waiting: Waiter[] = [];
  #isDraining = false;
  readonly #failures = new Map<string, number>();
  #failuresSinceMs = 0;
  /**
   * Cached login results, keyed by an HMAC with a per-process key. A password that many clients send is hashed only
   * once, whether it is right or wrong.
   */
  readonly #cachedValid = new Set<string>();
  readonly #cachedInvalid = new Set<string>();
  readonly #key = randomBytes(32);

  constructor(hash = hashPassword) {
    this.#hash = hash;
  }

  /** Hashes a new password through the login queue. Rejects with UNAVAILABLE if the queue is full. */
  newHash(password: string, caller: PasswordCaller): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#enqueue({ sources: [], caller, reject, run: () => this.#hash(password).then(resolve) });
    });
  }

  /**
   * Verifies a password against the `stored` hash. To prevent timing leaks, the password is hashed even if `stored` is
   * empty (unknown user or no password). Rejects with UNAVAILABLE if the login queue is full.
   */
  async verify(
    { name, password }: { readonly name: string; readonly password: string },
    stored: string,
    caller: PasswordCaller,
  ): Promise<boolean> {
    const address = caller.peer.replace(/:\d+$/, '');
    const user = hmacSign(this.#key, name);
    const sources = [`at ${address}`, `as ${user}`, `on ${caller.peer}`];
    const attempt = hmacSign(this.#key, `${user} ${stored} ${password}`);
    const isValid = await new Promise<boolean>((resolve, reject) => {
      const answer = (): undefined => {
        const matches = this.#cachedValid.has(attempt);
        if (!matches) this.#countFailure(sources);
        resolve(matches);
      };
      const run = () =>
        this.#cachedValid.has(attempt) || this.#cachedInvalid.has(attempt)
          ? answer()
          : this.#check(attempt, password, stored).then(answer);
      // Queue cached attempts too. If a cached correct password skipped the queue, an attacker could tell from the
      // delay alone that a guess is wrong.
      this.#enqueue({ sources, caller, reject, run });
    });
    if (isValid) return true;
    const earlierFailures = this.#failuresOf(sources[0]) - 1;
    const delayMs = Math.min(limits.delayMsMax, limits.delayStepMs * earlierFailures);
    if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs).unref());
    return false;
  }

  async #check(attempt: string, password: string, stored: string): Promise<void> {
    const matches = isSameSecret(await this.#hash(password, stored), stored);
    const known = matches ? this.#cachedValid : this.#cachedInvalid;
    if (known.size >= limits.cacheSizeMax) known.clear();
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

  /**
   * Processes a batch of queued logins. Stops at the first one that needs hashing, because its failure may reorder the
   * queue.
   */
  #runBatch(): Promise<void> | undefined {
    for (let count = 0; count < limits.batchMax; count += 1) {
      const waiter = this.#waiting.shift();
      if (waiter === undefined) return undefined;
      const hashed = waiter.run();
      if (hashed !== undefined) return hashed.catch(waiter.reject);
    }
    return new Promise((resolve) => setImmediate(resolve));
  }

  /** Sorts the queue by recent failures, and rejects canceled callers and any beyond the limit. */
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
      else waiter.reject(queueFullError);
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

const queueFullError = new MokvError('UNAVAILABLE', 'too many pending logins', {
  hint: 'retry, or try another server',
});
