import type { ByteString } from '../../shared/keys/byte-string.ts';
import { type KeyRange, rangeOfKey } from './key-range.ts';
import { byteOrder, numberOrder, type OrderedMap, orderedMap, TimeOrder } from './ordered-map.ts';

/** Keys that expire together unless somebody keeps them alive. */
export interface Lease {
  readonly id: number;
  /** The id that a client of etcd chose, in decimal digits, if mokv's own API cannot carry it in a number. */
  readonly alias?: string;
  /** The user that was granted it. */
  readonly owner: ByteString;
  readonly ttlMs: number;
  /** By the lease clock (keyspace.ts). */
  readonly expiresAtMs: number;
  /** Not a copy: later writes show in it. */
  readonly keys: Omit<KeysOfLease, 'add' | 'delete'>;
}

/** The owner of a lease that came from etcd, where leases have none. */
export const noOwner = '' as ByteString;

/** How a command or an item names a lease. The alias counts where it has both. */
export interface LeaseName {
  readonly leaseId?: number;
  readonly leaseAlias?: string;
}

export function isAlias(text: string): boolean {
  return /^-?\d{1,19}$/.test(text);
}

/** The id of 64 bits by which the clients of etcd know a lease; 0 for none. */
export function wideLeaseId(name: LeaseName | undefined): bigint {
  return BigInt(name?.leaseAlias ?? name?.leaseId ?? 0);
}

/** A lease without its keys, as it is stored: each key stores which lease it has. */
export type LeaseTerm = Omit<Lease, 'keys'>;

/** The key is the id of the lease. */
export type LeaseTerms = OrderedMap<number, LeaseTerm>;

export function noLeases(): LeaseTerms {
  return orderedMap(numberOrder);
}

/** What a lease takes beside its owner's name and its keys, measured. */
export const leaseBytes = 200;

/** The keys of a lease, in byte order. Their items are only in the store. */
class KeysOfLease implements Iterable<ByteString> {
  readonly #keys: OrderedMap<ByteString, undefined> = orderedMap(byteOrder);

  get size(): number {
    return this.#keys.size;
  }

  /** The smallest range that has all of them; undefined when there is none. */
  get span(): KeyRange | undefined {
    const [start, last] = [this.#keys.minKey(), this.#keys.maxKey()];
    return start && last && { start, end: rangeOfKey(last).end };
  }

  /** The keys as they are, unaffected by later changes. */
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

/** The leases that were granted and have neither expired nor been revoked. */
export class Leases {
  readonly #terms: LeaseTerms;
  readonly #keys = new Map<number, KeysOfLease>();
  readonly #expiries = new TimeOrder<number>();
  readonly #idOfAlias = new Map<string, number>();
  #lastId: number;
  #bytes = 0;

  constructor(terms: LeaseTerms, lastId: number) {
    this.#terms = terms;
    this.#lastId = lastId;
    for (const term of terms.values()) this.#index(term);
  }

  /** The last id that the store chose. */
  get lastId(): number {
    return this.#lastId;
  }

  get size(): number {
    return this.#terms.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** How many have keys. */
  get withKeys(): number {
    return this.#keys.size;
  }

  /** The lease that expires first. */
  get firstExpiring(): Lease | undefined {
    const { first } = this.#expiries;
    return first && this.get(first.id);
  }

  /** When the first lease expires; infinite without any. */
  get firstExpiryMs(): number {
    return this.#expiries.first?.timeMs ?? Number.POSITIVE_INFINITY;
  }

  /** The name is an id or an alias. */
  term(name: number | string): LeaseTerm | undefined {
    return this.#terms.get(typeof name === 'number' ? name : (this.#idOfAlias.get(name) ?? 0));
  }

  /** The name is an id or an alias. */
  get(name: number | string): Lease | undefined {
    const term = this.term(name);
    return term && { ...term, keys: this.#keys.get(term.id) ?? noKeys };
  }

  /** The leases in the order of their ids, as they are when the first one is taken. */
  *all(): Generator<Lease, void, undefined> {
    for (const term of this.view().values()) {
      yield { ...term, keys: this.#keys.get(term.id) ?? noKeys };
    }
  }

  /** The leases without their keys, unaffected by later changes. O(1). */
  view(): LeaseTerms {
    return this.#terms.clone();
  }

  /** Counts on, past the ids that clients have chosen. */
  nextId(): number {
    do this.#lastId += 1;
    while (this.#terms.has(this.#lastId));
    return this.#lastId;
  }

  /** Its id and alias must be free. */
  grant(term: LeaseTerm): void {
    this.#terms.set(term.id, term);
    this.#index(term);
  }

  /** Keeps the lease until another time. */
  keep({ keys: _, ...term }: Lease, expiresAtMs: number): void {
    this.#expiries.delete(term.expiresAtMs, term.id);
    this.#terms.set(term.id, { ...term, expiresAtMs });
    this.#expiries.add(expiresAtMs, term.id);
  }

  /** The caller deletes its keys. */
  delete({ id, alias, expiresAtMs, owner }: Lease): void {
    if (alias !== undefined) this.#idOfAlias.delete(alias);
    this.#terms.delete(id);
    this.#keys.delete(id);
    this.#expiries.delete(expiresAtMs, id);
    this.#bytes -= leaseBytes + owner.length;
  }

  attach(id: number, key: ByteString): void {
    const keys = this.#keys.get(id) ?? new KeysOfLease();
    this.#keys.set(id, keys);
    keys.add(key);
  }

  detach(id: number, key: ByteString): void {
    const keys = this.#keys.get(id);
    keys?.delete(key);
    if (keys?.size === 0) this.#keys.delete(id);
  }

  #index({ id, alias, expiresAtMs, owner }: LeaseTerm): void {
    if (alias !== undefined) this.#idOfAlias.set(alias, id);
    this.#expiries.add(expiresAtMs, id);
    this.#bytes += leaseBytes + owner.length;
  }
}

const noKeys = new KeysOfLease();
