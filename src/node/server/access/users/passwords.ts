import { randomBytes } from 'node:crypto';
import { MokvError } from '../../../../shared/errors.ts';
import { hashOfPassword, isSameSecret, signatureOf } from './secrets.ts';

const limits = {
  waitingMax: 256,
  /** The answer to a wrong password is so much later for each recent one from its address, ... */
  delayStepMs: 250,
  /** ... but comes before the 2 s after which etcdctl gives up. */
  delayMsMax: 1500,
  /** Wrong passwords count for at most this long. One hash at a time bounds how many that can be. */
  recentMs: 60_000,
  knownMax: 10_000,
} as const;

export interface PasswordCaller {
  /** Address and port. */
  readonly peer: string;
  readonly cancelled: boolean;
}

interface Waiter {
  /** What wrong passwords are counted by, the weightiest first. */
  readonly sources: readonly string[];
  readonly caller: PasswordCaller;
  begin(): void;
  refuse(error: MokvError): void;
}

/**
 * Hashes one password at a time, because the log's writes need the other threads. That also limits guessing. No user is
 * ever locked: those who have recently been wrong wait behind all others, and are the first to be turned away.
 */
export class Passwords {
  readonly #hash: typeof hashOfPassword;
  #waiting: Waiter[] = [];
  #isBusy = false;
  readonly #wrong = new Map<string, number>();
  #wrongSinceMs = 0;
  /** Passwords that were right, signed by a key of this process. A fleet logs in with one hash. */
  readonly #known = new Set<string>();
  readonly #key = randomBytes(32);

  constructor(hash = hashOfPassword) {
    this.#hash = hash;
  }

  /** Rejects with UNAVAILABLE. */
  async newHash(password: string, caller: PasswordCaller): Promise<string> {
    using _turn = await this.#turn([], caller);
    return await this.#hash(password);
  }

  /** `stored` is empty for a name without a password, which takes as long. Rejects with UNAVAILABLE. */
  async isRight(
    { name, password }: { readonly name: string; readonly password: string },
    stored: string,
    caller: PasswordCaller,
  ): Promise<boolean> {
    const address = caller.peer.replace(/:\d+$/, '');
    const sources = [`at ${address}`, `as ${signatureOf(this.#key, name)}`, `on ${caller.peer}`];
    {
      // A known password waits for its turn, too. Otherwise the lack of a quick answer would tell that a guess is wrong.
      using _turn = await this.#turn(sources, caller);
      if (await this.#matches(password, stored)) return true;
      for (const source of sources) this.#wrong.set(source, this.#wrongOf(source) + 1);
    }
    const delayMs = Math.min(
      limits.delayMsMax,
      limits.delayStepMs * (this.#wrongOf(sources[0]) - 1),
    );
    if (delayMs > 0) await new Promise((resolve) => setTimeout(resolve, delayMs).unref());
    return false;
  }

  async #matches(password: string, stored: string): Promise<boolean> {
    const signed = signatureOf(this.#key, `${stored} ${password}`);
    if (this.#known.has(signed)) return true;
    if (!isSameSecret(await this.#hash(password, stored), stored)) return false;
    if (this.#known.size >= limits.knownMax) this.#known.clear();
    this.#known.add(signed);
    return true;
  }

  async #turn(sources: readonly string[], caller: PasswordCaller): Promise<Disposable> {
    await new Promise<void>((begin, refuse) => {
      this.#waiting.push({ sources, caller, begin, refuse });
      if (!this.#isBusy) this.#next();
      else if (this.#waiting.length > limits.waitingMax) this.#arrange();
    });
    return { [Symbol.dispose]: () => this.#next() };
  }

  #next(): void {
    this.#arrange();
    const next = this.#waiting.shift();
    this.#isBusy = next !== undefined;
    next?.begin();
  }

  /** Sorts the waiters, and turns away those who have left or do not fit. */
  #arrange(): void {
    const waiting = this.#waiting.sort((a, b) => this.#compare(a, b));
    this.#waiting = [];
    for (const waiter of waiting) {
      const stays = !waiter.caller.cancelled && this.#waiting.length < limits.waitingMax;
      if (stays) this.#waiting.push(waiter);
      else waiter.refuse(tooManyLogIns);
    }
    if (performance.now() - this.#wrongSinceMs < limits.recentMs) return;
    this.#wrong.clear();
    this.#wrongSinceMs = performance.now();
  }

  #compare({ sources: a }: Waiter, { sources: b }: Waiter): number {
    const difference = (at: number): number => this.#wrongOf(a[at]) - this.#wrongOf(b[at]);
    return difference(0) || difference(1) || difference(2);
  }

  #wrongOf(source = ''): number {
    return this.#wrong.get(source) ?? 0;
  }
}

const tooManyLogIns = new MokvError('UNAVAILABLE', 'too many passwords wait to be checked', {
  hint: 'try again, or ask another server',
});
