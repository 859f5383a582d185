import { overloadError } from '../../../shared/cluster/leader-errors.ts';
import { MokvError } from '../../../shared/errors.ts';

const limits = {
  /** Queued calls are rejected if none of their user's slots is released for this long. */
  idleTimeoutMs: 2000,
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
interface WaitQueue {
  readonly waiting: (() => void)[];
  readonly idleTimer: NodeJS.Timeout;
}

/** A class, because V8 builds an object literal with a computed key several times more slowly. */
class Slot implements Disposable {
  readonly #release: () => void;

  constructor(release: () => void) {
    this.#release = release;
  }

  [Symbol.dispose](): void {
    this.#release();
  }
}

/** Limits the concurrent calls of one kind, for each user and in total. */
export class UserSemaphore {
  readonly #options: UserSemaphoreOptions;
  readonly #taken = new Map<string, number>();
  readonly #queues = new Map<string, WaitQueue>();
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
    if (this.#total >= totalMax) {
      const hint = totalKey ? `use another server, or raise ${totalKey}` : 'use another server';
      throw overloadError(`this node already has ${this.#total} active ${what}`, hint);
    }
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
    this.#taken.set(user, taken + 1);
    this.#total += 1;
    return new Slot(() => this.#release(user));
  }

  /**
   * Like `take`, but waits for a slot if the user is at its limit, because many clients may share one user and call
   * simultaneously. Rejects if the user releases no slot for `idleTimeoutMs`.
   */
  async takeOrWait(user: string): Promise<Disposable> {
    if ((this.#taken.get(user) ?? 0) < this.#options.perUserMax) return this.take(user);
    const { waiting } = this.#queues.get(user) ?? this.#createQueue(user);
    const take = async (): Promise<Disposable> => this.take(user);
    return new Promise((resolve) => waiting.push(() => resolve(take())));
  }

  #createQueue(user: string): WaitQueue {
    const giveUp = (): void => {
      this.#queues.delete(user);
      for (const take of queue.waiting) take();
    };
    const queue: WaitQueue = {
      waiting: [],
      idleTimer: setTimeout(giveUp, limits.idleTimeoutMs).unref(),
    };
    this.#queues.set(user, queue);
    return queue;
  }

  #release(user: string): void {
    this.#total -= 1;
    const taken = this.#taken.get(user) ?? 1;
    if (taken > 1) this.#taken.set(user, taken - 1);
    else this.#taken.delete(user);
    const queue = this.#queues.get(user);
    queue?.idleTimer.refresh();
    queue?.waiting.shift()?.();
  }
}
