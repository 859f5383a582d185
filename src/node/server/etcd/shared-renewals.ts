const limits = {
  /** A renewal counts as slow after this long. Leaves room for network delay below clientv3's retry interval. */
  slowMs: 300,
  /** Clients give up a lease once the TTL in its last response has passed, so report at least this share of it. */
  ttlShareMin: 0.75,
} as const;

interface InFlight {
  readonly startedMs: number;
  /** In seconds. */
  readonly ttl: Promise<number>;
  next?: Promise<number>;
}

/**
 * Coalesces lease renewals on one stream. clientv3 retries every 500 ms until it gets a response. If each retry were
 * renewed, a slow cluster would get several times the load and stay slow.
 */
export class SharedRenewals {
  readonly #renew: (id: bigint) => Promise<number>;
  readonly #now: () => number;
  readonly #inFlight = new Map<bigint, InFlight>();

  /** `renew` resolves to the TTL in seconds. `now` is monotonic milliseconds. */
  constructor(renew: (id: bigint) => Promise<number>, now: () => number) {
    this.#renew = renew;
    this.#now = now;
  }

  renew(id: bigint): Promise<number> {
    const earlier = this.#inFlight.get(id);
    if (earlier !== undefined) {
      earlier.next ??= earlier.ttl.then((ttl) => this.#renewAfter(id, ttl, earlier.startedMs));
      return earlier.next;
    }
    const startedMs = this.#now();
    const ttl = this.#renew(id).finally(() => this.#inFlight.delete(id));
    this.#inFlight.set(id, { startedMs, ttl });
    return ttl;
  }

  /**
   * Serves the requests that arrived during a renewal. Its TTL may have started before they were sent, so they get
   * either a renewal of their own or, if it was slow, the time that is left of it.
   */
  #renewAfter(id: bigint, ttl: number, startedMs: number): Promise<number> | number {
    const tookMs = this.#now() - startedMs;
    const left = ttl - Math.ceil(tookMs / 1000);
    return tookMs >= limits.slowMs && left >= limits.ttlShareMin * ttl ? left : this.renew(id);
  }
}
