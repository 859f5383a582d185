import { MokvError } from '../../../shared/errors.ts';

const limits = {
  /** Queued calls are rejected if none of their user's slots is released for this long. */
  standstillMs: 2000,
} as const;

interface UserSemaphoreOptions {
  /** Plural noun for the counted resource, used in error messages. */
  readonly what: string;
  readonly perUserMax: number;
  /** The limit across all users. */
  readonly totalMax?: number;
  /** Names of the settings for these limits, used in hints. */
  readonly perUserKey?: string;
  readonly totalKey?: string;
}

/** A user's calls waiting for a slot. Each callback either acquires a slot or rejects its call. */
interface Line {
  readonly waiting: (() => void)[];
  readonly standstill: NodeJS.Timeout;
}

/** Limits the concurrent calls of one kind, for each user and in total. */
export class UserSemaphore {
  readonly #options: UserSemaphoreOptions;
  readonly #taken = new Map<string, number>();
  readonly #lines = new Map<string, Line>();
  #total = 0;

  constructor(options: UserSemaphoreOptions) {
    this.#options = options;
  }

  /**
   * Acquires a slot until the result is disposed.
   * @throws RESOURCE_EXHAUSTED if the per-user or total limit is reached
   */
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
      throw new MokvError(
        'RESOURCE_EXHAUSTED',
        `user "${user}" already has ${taken} active ${what}`,
        {
          hint: perUserKey && `close some of them, or raise ${perUserKey}`,
        },
      );
    }
    if (this.#total >= totalMax) {
      throw new MokvError(
        'RESOURCE_EXHAUSTED',
        `this node already has ${this.#total} active ${what}`,
        {
          hint: totalKey ? `use another server, or raise ${totalKey}` : 'use another server',
        },
      );
    }
    this.#taken.set(user, taken + 1);
    this.#total += 1;
    return { [Symbol.dispose]: () => this.#release(user) };
  }

  /**
   * Like `take`, but waits for a slot if the user is at its limit, because many clients may share one user and call
   * simultaneously. Rejects if the user releases no slot for `standstillMs`.
   */
  async takeInTurn(user: string): Promise<Disposable> {
    if ((this.#taken.get(user) ?? 0) < this.#options.perUserMax) return this.take(user);
    const { waiting } = this.#lines.get(user) ?? this.#beginLine(user);
    const take = async (): Promise<Disposable> => this.take(user);
    return new Promise((resolve) => waiting.push(() => resolve(take())));
  }

  #beginLine(user: string): Line {
    const giveUp = (): void => {
      this.#lines.delete(user);
      for (const take of line.waiting) take();
    };
    const line: Line = { waiting: [], standstill: setTimeout(giveUp, limits.standstillMs).unref() };
    this.#lines.set(user, line);
    return line;
  }

  #release(user: string): void {
    this.#total -= 1;
    const taken = this.#taken.get(user) ?? 1;
    if (taken > 1) this.#taken.set(user, taken - 1);
    else this.#taken.delete(user);
    const line = this.#lines.get(user);
    line?.standstill.refresh();
    line?.waiting.shift()?.();
  }
}
