import type { ByteString } from '../../shared/keys/byte-string.ts';
import { type KeyRange, rangeOfKey } from './key-range.ts';
import { byteOrder, numberOrder, type OrderedMap, orderedMap, TimeOrder } from './ordered-map.ts';

/** A lease. Its keys expire together unless it is renewed. */
export interface Lease {
  readonly id: number;
  /** The decimal ID chosen by an etcd client, if the mokv API cannot represent it as a number. */
  readonly alias?: string;
  /** The user the lease was granted to. */
  readonly owner: ByteString;
  readonly ttlMs: number;
  /** Expiry time on the lease clock, which advances only while the cluster has a leader (keyspace.ts). */
  readonly expiresAtMs: number;
  /** The attached keys. This is a live reference that reflects later writes. */
  readonly keys: Omit<LeaseKeySet, 'add' | 'delete'>;
}

/** Placeholder owner for leases imported from etcd, where leases have no owner. */
export const noOwner = '' as ByteString;

/** A reference to a lease from a command or item. The alias takes precedence if both are set. */
export interface LeaseRef {
  readonly leaseId?: number;
  readonly leaseAlias?: string;
}

export function isAlias(text: string): boolean {
  return /^-?\d{1,19}$/.test(text);
}

/** The 64-bit lease ID as seen by etcd clients, or 0 for no lease. */
export function wideLeaseId(name: LeaseRef | undefined): bigint {
  return BigInt(name?.leaseAlias ?? name?.leaseId ?? 0);
}

/** The stored form of a lease. It omits the keys, because each key records its own lease. */
export type LeaseTerm = Omit<Lease, 'keys'>;

/** Keyed by lease ID. */
export type LeaseTerms = OrderedMap<number, LeaseTerm>;

export function noLeases(): LeaseTerms {
  return orderedMap(numberOrder);
}

/** Measured memory overhead per lease, excluding the owner name and keys. */
export const leaseBytes = 200;

/** The keys attached to a lease, in byte order. Values are held only in the store. */
class LeaseKeySet implements Iterable<ByteString> {
  readonly #keys: OrderedMap<ByteString, undefined> = orderedMap(byteOrder);

  get size(): number {
    return this.#keys.size;
  }

  /** The smallest range containing all the keys, or undefined if there are none. */
  get span(): KeyRange | undefined {
    const [start, last] = [this.#keys.minKey(), this.#keys.maxKey()];
    return start && last && { start, end: rangeOfKey(last).end };
  }

  /** Iterates over a point-in-time copy of the keys. */
  [Symbol.iterator](): Iterator<ByteString> {
    return this.#keys.clone().keys();
  }

  add(key: ByteString): void {
    this.#keys.set(key, undefined);
  }

  delete(key: ByteString): void {
    this.#keys.delete(key);
  }
}

/** The active leases. */
export class Leases {
  readonly #terms: LeaseTerms;
  readonly #keys = new Map<number, LeaseKeySet>();
  readonly #expiries = new TimeOrder<number>();
  readonly #idsByAlias = new Map<string, number>();
  #lastId: number;
  #bytes = 0;

  constructor(terms: LeaseTerms, lastId: number) {
    this.#terms = terms;
    this.#lastId = lastId;
    for (const term of terms.values()) this.#index(term);
  }

  /** The last ID assigned by the store. */
  get lastId(): number {
    return this.#lastId;
  }

  get size(): number {
    return this.#terms.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Number of leases with attached keys. */
  get withKeys(): number {
    return this.#keys.size;
  }

  /** The lease that expires first. */
  get firstExpiring(): Lease | undefined {
    const { first } = this.#expiries;
    return first && this.get(first.id);
  }

  /** The earliest lease expiry time, or Infinity if there are no leases. */
  get firstExpiryMs(): number {
    return this.#expiries.first?.timeMs ?? Number.POSITIVE_INFINITY;
  }

  /** Looks up a lease by ID or alias. */
  term(name: number | string): LeaseTerm | undefined {
    return this.#terms.get(typeof name === 'number' ? name : (this.#idsByAlias.get(name) ?? 0));
  }

  /** Looks up a lease by ID or alias. */
  get(name: number | string): Lease | undefined {
    const term = this.term(name);
    return term && { ...term, keys: this.#keys.get(term.id) ?? noKeys };
  }

  /** Yields the leases in ID order, as of the start of iteration. */
  *all(): Generator<Lease, void, undefined> {
    for (const term of this.view().values()) {
      yield { ...term, keys: this.#keys.get(term.id) ?? noKeys };
    }
  }

  /** Returns a point-in-time view of the leases, without their keys, in O(1). */
  view(): LeaseTerms {
    return this.#terms.clone();
  }

  /** Allocates the next ID, skipping any that clients have chosen. */
  nextId(): number {
    do this.#lastId += 1;
    while (this.#terms.has(this.#lastId));
    return this.#lastId;
  }

  /** Adds a lease. Its ID and alias must not be in use. */
  grant(term: LeaseTerm): void {
    this.#terms.set(term.id, term);
    this.#index(term);
  }

  /** Renews the lease until `expiresAtMs`. */
  renew({ keys: _, ...term }: Lease, expiresAtMs: number): void {
    this.#expiries.delete(term.expiresAtMs, term.id);
    this.#terms.set(term.id, { ...term, expiresAtMs });
    this.#expiries.add(expiresAtMs, term.id);
  }

  /** Removes a lease. The caller is responsible for deleting its keys from the store. */
  delete({ id, alias, expiresAtMs, owner }: Lease): void {
    if (alias !== undefined) this.#idsByAlias.delete(alias);
    this.#terms.delete(id);
    this.#keys.delete(id);
    this.#expiries.delete(expiresAtMs, id);
    this.#bytes -= leaseBytes + owner.length;
  }

  attach(id: number, key: ByteString): void {
    const keys = this.#keys.getOrInsertComputed(id, () => new LeaseKeySet());
    keys.add(key);
  }

  detach(id: number, key: ByteString): void {
    const keys = this.#keys.get(id);
    keys?.delete(key);
    if (keys?.size === 0) this.#keys.delete(id);
  }

  #index({ id, alias, expiresAtMs, owner }: LeaseTerm): void {
    if (alias !== undefined) this.#idsByAlias.set(alias, id);
    this.#expiries.add(expiresAtMs, id);
    this.#bytes += leaseBytes + owner.length;
  }
}

const noKeys = new LeaseKeySet();
