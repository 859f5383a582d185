import { internal } from '../actor.ts';
import type { LocalNode } from '../local-node.ts';
import type { Origin } from './origin.ts';

const limits = {
  /** Further leases have no known holder. An entry takes up to about 400 bytes. */
  leasesMax: 20_000,
  /** Entries checked for expiry on each grant or renewal. More than one, so that they go faster than they come. */
  sweepSteps: 2,
} as const;

interface Holder {
  readonly origin: Origin;
  /** The expiry that this holder set. Any other value means that the lease was renewed under another leader. */
  readonly expiresAtMs: number;
}

/**
 * Remembers where the latest grant or renewal of each lease came from. This is not replicated, so a new leader learns
 * each holder at its next renewal.
 */
export class LeaseHolders {
  readonly #node: Pick<LocalNode, 'read'>;
  readonly #holders = new Map<number, Holder>();
  #sweep = this.#holders.keys();

  constructor(node: Pick<LocalNode, 'read'>) {
    this.#node = node;
  }

  /** Call once the grant or renewal is applied. */
  note(leaseId: number, origin: Origin): void {
    const expiresAtMs = this.#node.read(internal).lease(leaseId)?.expiresAtMs;
    const hasRoom = this.#holders.size < limits.leasesMax || this.#holders.has(leaseId);
    if (expiresAtMs !== undefined && hasRoom) this.#holders.set(leaseId, { origin, expiresAtMs });
    for (let step = 0; step < limits.sweepSteps; step += 1) {
      const { value: id } = this.#sweep.next();
      if (id === undefined) this.#sweep = this.#holders.keys();
      else if (this.#node.read(internal).lease(id) === undefined) this.#holders.delete(id);
    }
  }

  of(leaseId: number): Origin | undefined {
    const holder = this.#holders.get(leaseId);
    const isCurrent =
      holder && this.#node.read(internal).lease(leaseId)?.expiresAtMs === holder.expiresAtMs;
    return isCurrent ? holder.origin : undefined;
  }

  get leaseIds(): Iterable<number> {
    return this.#holders.keys();
  }
}
