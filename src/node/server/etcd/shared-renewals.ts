/**
 * Coalesces lease renewals on one stream. clientv3 retries every 500 ms until it gets a response, which would pile work
 * onto a slow cluster. Requests that arrive during a renewal share the next one. They cannot share the renewal in
 * flight, because its TTL started before they were sent.
 */
export class SharedRenewals {
  readonly #renew: (id: bigint) => Promise<number>;
  readonly #inFlight = new Map<bigint, { readonly ttl: Promise<number>; next?: Promise<number> }>();

  constructor(renew: (id: bigint) => Promise<number>) {
    this.#renew = renew;
  }

  renew(id: bigint): Promise<number> {
    const earlier = this.#inFlight.get(id);
    if (earlier !== undefined) {
      earlier.next ??= earlier.ttl.then(() => this.renew(id));
      return earlier.next;
    }
    const ttl = this.#renew(id).finally(() => this.#inFlight.delete(id));
    this.#inFlight.set(id, { ttl });
    return ttl;
  }
}
