import type { Rng } from '../rng.ts';

const limits = { lagMsMin: 1, lagMsMax: 10_000 } as const;

interface Announcement {
  readonly address: string;
  /** Returns the time at which the given machine learns this address. */
  readonly knownFrom: (observer: number) => number;
}

/** Each machine's view of its peers' addresses. As with gossip and DNS, updates are delayed and views may differ. */
export class KnownAddresses {
  readonly #rng: Rng;
  readonly #now: () => number;
  readonly #announcements = new Map<string, Announcement[]>();
  #isOver = false;

  constructor(rng: Rng, now: () => number) {
    this.#rng = rng;
    this.#now = now;
  }

  /**
   * Announces an address, which each machine learns after a random delay. If it belongs to a disk copy that gossip may
   * mistake for the member, some machines never learn it.
   */
  seen(id: string, address: string, isCopy = false): void {
    const since = this.#now();
    const seed = this.#rng.integer(0, 1 << 20);
    const lagMs = this.#rng.magnitude(limits.lagMsMin, limits.lagMsMax);
    const knownFrom = (observer: number): number => {
      const share = ((seed + observer * 7919) % 101) / 101;
      return isCopy && share < 0.5 ? Number.POSITIVE_INFINITY : since + share * lagMs;
    };
    this.#announcements.set(id, [...(this.#announcements.get(id) ?? []), { address, knownFrom }]);
  }

  forget(id: string, address: string): void {
    const others = (this.#announcements.get(id) ?? []).filter((one) => one.address !== address);
    this.#announcements.set(id, others);
  }

  /** Returns the latest address that `observer` has learned for `id`, or undefined if it knows of no move. */
  lastSeen(observer: number, id: string): string | undefined {
    const now = this.#now();
    const isKnown = ({ knownFrom }: Announcement): boolean =>
      this.#isOver || knownFrom(observer) <= now;
    return this.#announcements.get(id)?.findLast(isKnown)?.address;
  }

  /** All machines learn all addresses. */
  heal(): void {
    this.#isOver = true;
  }
}
