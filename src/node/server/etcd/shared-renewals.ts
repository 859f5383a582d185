/**
 * The renewals of one stream. clientv3 asks again every half second until it is answered, so a slow cluster would get
 * ever more work. Requests that come while their lease is being renewed share the next renewal. The one under way will
 * not do: its time began before they were sent.
 */
export class SharedRenewals {
  readonly #renew: (id: bigint) => Promise<number>;
  readonly #underWay = new Map<bigint, { readonly ttl: Promise<number>; next?: Promise<number> }>();

  constructor(renew: (id: bigint) => Promise<number>) {
    this.#renew = renew;
  }

  renew(id: bigint): Promise<number> {
    const earlier = this.#underWay.get(id);
    if (earlier !== undefined) {
      earlier.next ??= earlier.ttl.then(() => this.renew(id));
      return earlier.next;
    }
    const ttl = this.#renew(id).finally(() => this.#underWay.delete(id));
    this.#underWay.set(id, { ttl });
    return ttl;
  }
}
