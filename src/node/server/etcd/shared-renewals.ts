import { within } from '../../../shared/async/within.ts';

const limits = {
  /** A renewal counts as slow after this long. Leaves room for network delay below clientv3's retry interval. */
  slowMs: 300,
  /** Clients give up a lease once the TTL in its last response has passed, so report at least this share of it. */
  ttlShareMin: 0.75,
  /** A node that takes longer to look up a lease, such as one with a slow disk, renews it at the leader instead. */
  lookupMsMax: 1000,
} as const;

/** Both functions resolve to the lease's full TTL in seconds, or to 0 if it does not exist. */
interface Leases {
  renew(id: bigint): Promise<number>;
  /** A linearizable read. */
  lookUp(id: bigint): Promise<number>;
}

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
  readonly #leases: Leases;
  readonly #now: () => number;
  readonly #inFlight = new Map<bigint, InFlight>();

  /** `now` is monotonic milliseconds. */
  constructor(leases: Leases, now: () => number) {
    this.#leases = leases;
    this.#now = now;
  }

  renew(id: bigint): Promise<number> {
    const earlier = this.#inFlight.get(id);
    if (earlier !== undefined) {
      earlier.next ??= earlier.ttl.then((ttl) => this.#renewAfter(id, ttl, earlier.startedMs));
      return earlier.next;
    }
    const startedMs = this.#now();
    const ttl = this.#leases.renew(id).finally(() => this.#inFlight.delete(id));
    this.#inFlight.set(id, { startedMs, ttl });
    return ttl;
  }

  /**
   * Serves the requests that arrived during a renewal. Its TTL may have started before they were sent, so they get
   * either a renewal of their own or, if it was slow and the lease has not been revoked since, the time that is left.
   */
  async #renewAfter(id: bigint, ttl: number, startedMs: number): Promise<number> {
    if (this.#now() - startedMs < limits.slowMs) return this.renew(id);
    const lookup = this.#leases.lookUp(id).catch(() => undefined);
    const isUnchanged = (await within(limits.lookupMsMax, lookup)) === ttl;
    const left = ttl - Math.ceil((this.#now() - startedMs) / 1000);
    return isUnchanged && left >= limits.ttlShareMin * ttl ? left : this.renew(id);
  }
}
