import type { MokvError } from '../../shared/errors.ts';
import { withoutStack } from '../../shared/errors.ts';
import { overloaded } from '../../shared/leader-errors.ts';
import { formatBytes } from '../../shared/quantity.ts';
import type { Footprint } from '../kv/footprint.ts';
import type { Retention } from '../kv/retention/retention.ts';

const limits = {
  /** The writes under way, or a restore, may take a store to this multiple of its budget. */
  overshoot: 1.25,
  /** A store counts as if it had a value of this size, too: its first few keys say little of the others. */
  priorBytes: 1024 * 1024,
} as const;

/** What the store may take on one member. */
export interface MemberBudget extends Footprint {
  readonly member: string;
}

/** A store, or the keys of a restore. */
export interface Held {
  readonly bytes: number;
  readonly footprint: Footprint;
  readonly retention?: Retention;
}

/** How large the store may become: as `store-bytes-max` says, or without it as the smallest member allows. */
export class StoreQuota {
  /** The budgets of the other members, as far as they are known. */
  others: readonly MemberBudget[] = [];
  readonly #store: () => Held;
  readonly #own: MemberBudget;
  readonly #setting: number | undefined;

  /** A `setting` of 0 means no limit. */
  constructor(store: () => Held, own: MemberBudget, setting: number | undefined) {
    this.#store = store;
    this.#own = own;
    this.#setting = setting;
  }

  /** The size of keys and values at which the store is full; 0 for no limit. */
  get bytesMax(): number {
    return this.#setting ?? this.#smallestFor(this.#store()).bytes;
  }

  /** The size for which this node has memory, whatever the limit is. */
  get ownBytesMax(): number {
    return fittingBytes(this.#store(), this.#own);
  }

  get isFull(): boolean {
    return this.#setting !== 0 && this.#store().bytes >= this.bytesMax;
  }

  get isSet(): boolean {
    return this.#setting !== undefined;
  }

  get wayToShrink(): string {
    const keptBytes = this.#store().retention?.kept.bytes ?? 0;
    const purge = `, free the ${formatBytes(keptBytes)} of kept versions with 'mokv retention purge'`;
    return `delete keys or leases${keptBytes > 0 ? purge : ''}`;
  }

  get remedy(): string {
    if (this.isSet) return `${this.wayToShrink}, or raise store-bytes-max on every node`;
    const { member } = this.#smallestFor(this.#store());
    return `${this.wayToShrink}, or give ${member} more memory (memory-max); store-bytes-max overrides this limit`;
  }

  /** Why nothing may be added while writes of `underWayBytes` wait for their commit; undefined if it may. */
  refusalToGrow(underWayBytes: number): MokvError | undefined {
    if (this.#setting === 0) return undefined;
    const [{ bytes }, { bytesMax }] = [this.#store(), this];
    if (bytes >= bytesMax) {
      return full(`the store holds ${bytes} bytes, at most ${bytesMax} are allowed`, this.remedy);
    }
    if (this.isSet || bytes + underWayBytes < limits.overshoot * bytesMax) return undefined;
    return overloaded(
      'the writes under way could fill the store',
      'nothing was written; try again later',
    );
  }

  /** Why the keys of a restore are too many. A setting can allow more than the memory does, but not less. */
  refusalToRestore(staged: Held): MokvError | undefined {
    const { member, bytes } = this.#smallestFor(staged);
    const bytesMax = Math.max(bytes, this.#setting ?? 0);
    if (this.#setting === 0 || staged.bytes < limits.overshoot * bytesMax) return undefined;
    return full(
      `the keys to restore take more than the ${formatBytes(bytesMax)} that the store may hold`,
      `nothing was changed; give ${member} more memory (memory-max), or raise store-bytes-max`,
    );
  }

  #smallestFor(held: Held): { readonly member: string; readonly bytes: number } {
    const measured = { bytes: held.bytes, footprint: held.footprint };
    let smallest = { member: this.#own.member, bytes: fittingBytes(measured, this.#own) };
    for (const other of this.others) {
      const bytes = fittingBytes(measured, other);
      if (bytes < smallest.bytes) smallest = { member: other.member, bytes };
    }
    return smallest;
  }
}

/** The size at which keys and values like these use up the budget. It is at most their own once they have. */
function fittingBytes({ bytes, footprint }: Held, budget: Footprint): number {
  const growth = Math.min(
    (budget.bytes - footprint.bytes) / (footprint.bytes + limits.priorBytes),
    (budget.heapBytes - footprint.heapBytes) / footprint.heapBytes,
  );
  return Math.max(Math.floor(bytes + growth * (bytes + limits.priorBytes)), 1);
}

function full(message: string, hint: string): MokvError {
  return withoutStack('RESOURCE_EXHAUSTED', message, { hint, metadata: { reason: 'store-full' } });
}
