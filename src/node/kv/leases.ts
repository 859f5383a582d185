import type { ByteString } from '../../shared/byte-string.ts';
import type { Items } from './items.ts';
import { KeysOfLease, type ReadonlyKeysOfLease } from './keys-of-lease.ts';
import { numberOrder, type OrderedMap, orderedMap, TimeOrder } from './ordered-map.ts';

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
  readonly keys: ReadonlyKeysOfLease;
}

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

/** By id. */
export type LeaseTerms = OrderedMap<number, LeaseTerm>;

export function noLeases(): LeaseTerms {
  return orderedMap(numberOrder);
}

/** What a lease takes beside its owner's name and its keys, measured. */
const leaseBytes = 200;

/** Keys that were deleted together, and that leases may still list. */
interface DeletedRange {
  readonly start: ByteString;
  readonly end: ByteString | undefined;
  next?: DeletedRange;
}

interface Attached {
  readonly keys: KeysOfLease;
  /** The last range whose keys are gone from them. */
  seen: Pick<DeletedRange, 'next'>;
}

/** The leases that were granted and have neither expired nor been revoked. */
export class Leases {
  readonly #terms: LeaseTerms;
  readonly #keys = new Map<number, Attached>();
  /** Those of them that hold items, too. */
  readonly #large = new Set<number>();
  readonly #expiries = new TimeOrder<number>();
  readonly #idOfAlias = new Map<string, number>();
  #lastDeleted: Attached['seen'] = {};
  #lastId: number;
  #bytes = 0;

  constructor(terms: LeaseTerms, lastId: number) {
    this.#terms = terms;
    this.#lastId = lastId;
    for (const term of terms.values()) this.#index(term);
  }

  /** The last one that the store chose. */
  get lastId(): number {
    return this.#lastId;
  }

  get bytes(): number {
    return this.#bytes;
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

  /** By id or alias. */
  term(name: number | string): LeaseTerm | undefined {
    return this.#terms.get(typeof name === 'number' ? name : (this.#idOfAlias.get(name) ?? 0));
  }

  /** By id or alias. */
  get(name: number | string): Lease | undefined {
    const term = this.term(name);
    return term && { ...term, keys: this.#keysOf(term.id) ?? noKeys };
  }

  /** By id, as they are when the first one is taken. */
  *all(): Generator<Lease, void, undefined> {
    for (const term of this.view().values()) {
      yield { ...term, keys: this.#keysOf(term.id) ?? noKeys };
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
    this.#forgetKeys(id);
    this.#expiries.delete(expiresAtMs, id);
    this.#bytes -= leaseBytes + owner.length;
  }

  /** To be called whenever the item of a key with this lease has changed in `items`. */
  attach(id: number, key: ByteString, items: Items): void {
    let keys = this.#keysOf(id);
    if (keys === undefined) {
      keys = new KeysOfLease();
      this.#keys.set(id, { keys, seen: this.#lastDeleted });
    }
    keys.add(key, items);
    if (keys.isLarge) this.#large.add(id);
  }

  detach(id: number, key: ByteString): void {
    const keys = this.#keysOf(id);
    keys?.delete(key);
    if (keys?.size === 0) this.#forgetKeys(id);
  }

  /** Detaches all keys of a range at once. A small lease drops its own when it is next used. */
  detachRange(start: ByteString, end: ByteString | undefined): void {
    const range: DeletedRange = { start, end };
    this.#lastDeleted.next = range;
    this.#lastDeleted = range;
    // These would keep the deleted values in memory.
    for (const id of this.#large) this.#keysOf(id);
  }

  /** Undefined when the lease has none. */
  #keysOf(id: number): KeysOfLease | undefined {
    const attached = this.#keys.get(id);
    if (attached === undefined) return undefined;
    const { keys, seen } = attached;
    for (let range = seen.next; range; range = range.next) keys.deleteRange(range.start, range.end);
    attached.seen = this.#lastDeleted;
    if (keys.size > 0) return keys;
    this.#forgetKeys(id);
    return undefined;
  }

  #forgetKeys(id: number): void {
    this.#keys.delete(id);
    this.#large.delete(id);
  }

  #index({ id, alias, expiresAtMs, owner }: LeaseTerm): void {
    if (alias !== undefined) this.#idOfAlias.set(alias, id);
    this.#expiries.add(expiresAtMs, id);
    this.#bytes += leaseBytes + owner.length;
  }
}

const noKeys: ReadonlyKeysOfLease = new KeysOfLease();
