import { overloaded } from '../../shared/cluster/leader-errors.ts';
import type { MokvError } from '../../shared/errors.ts';
import { withoutStack } from '../../shared/errors.ts';
import { formatBytes } from '../../shared/text/quantity.ts';
import type { StoreFootprint } from '../kv/footprint.ts';
import type { Retention } from '../kv/retention/retention.ts';
import type { StoreCeiling } from '../kv/state-limits.ts';
import { type MemberBudget, restoreOvershoot, withoutClients } from './member-budget.ts';

const limits = {
  /** Writes in flight, and deletes under a retention rule, may take a store to this multiple of its budget. */
  overshoot: 1.25,
  /** A store counts as if it had a value of this size, too: its first few keys say little of the others. */
  priorBytes: 1024 * 1024,
} as const;

/** A store, or the keys of a restore. */
export interface Held {
  readonly bytes: number;
  readonly footprint: StoreFootprint;
}

export interface QuotaStore extends Held {
  readonly retention?: Retention;
  readonly stagedFootprint?: StoreFootprint;
}

/** How large the store may become: as `store-bytes-max` says, or without it as the smallest member allows. */
export class StoreQuota {
  /** The budgets of the other members, as far as they are known. */
  others: readonly MemberBudget[] = [];
  own: MemberBudget;
  readonly #store: () => QuotaStore;
  readonly #setting: number | undefined;

  /** A `setting` of 0 means no limit. */
  constructor(store: () => QuotaStore, own: MemberBudget, setting: number | undefined) {
    this.#store = store;
    this.own = own;
    this.#setting = setting;
  }

  /** The size of keys and values at which the store is full; 0 for no limit. */
  get bytesMax(): number {
    return this.#setting ?? this.#smallest().bytes;
  }

  /** The size for which this node has memory, whatever the limit is. */
  get ownBytesMax(): number {
    return fittingBytes(this.#store(), this.own);
  }

  get isFull(): boolean {
    return this.#setting !== 0 && this.#store().bytes >= this.bytesMax;
  }

  get hasRules(): boolean {
    return Boolean(this.#store().retention?.rules.length);
  }

  get isSet(): boolean {
    return this.#setting !== undefined;
  }

  /** Undefined without a limit. It ignores clients, because they come and go, and dropped versions do not come back. */
  get ceiling(): StoreCeiling | undefined {
    if (this.#setting === 0) return undefined;
    const all = this.#all();
    const above = (...sizes: number[]): number => Math.floor(limits.overshoot * Math.min(...sizes));
    return {
      bytes: above(...all.map(({ max }) => max.storeBytes)),
      heapBytes: above(...all.map(({ heapBytes }) => heapBytes)),
      storeBytes: above(this.#setting ?? 0),
    };
  }

  get wayToShrink(): string {
    const keptBytes = this.#store().retention?.kept.bytes ?? 0;
    const purge = `, free the ${formatBytes(keptBytes)} of kept versions with 'mokv retention purge'`;
    return `delete keys or leases${keptBytes > 0 ? purge : ''}`;
  }

  get remedy(): string {
    if (this.isSet) return `${this.wayToShrink}, or raise store-bytes-max on every node`;
    const { budget } = this.#smallest();
    const close = this.isLimitedByClients(budget) ? `${closeClients(budget)}, ` : '';
    return `${close}${this.wayToShrink}, or ${moreMemory(budget)}; store-bytes-max overrides this limit`;
  }

  /** Whether the member's clients have lowered its budget, and the store would have room to grow without them. */
  isLimitedByClients(budget: MemberBudget): boolean {
    const store = this.#store();
    const isLowered = budget.present.storeBytes < budget.max.storeBytes;
    return isLowered && store.bytes < fittingBytes(store, withoutClients(budget));
  }

  /** Why nothing may be added while writes of `inFlightBytes` wait for their commit; undefined if it may. */
  refusalToGrow(inFlightBytes: number): MokvError | undefined {
    if (this.#setting === 0) return undefined;
    const [{ bytes }, { bytesMax }] = [this.#store(), this];
    if (bytes >= bytesMax) {
      const { budget } = this.#smallest();
      const isOfClients = !this.isSet && this.isLimitedByClients(budget);
      const cause = isOfClients ? ` ${nextToClients(budget)}` : '';
      const message = `the store holds ${bytes} bytes, at most ${bytesMax} are allowed${cause}`;
      return full(message, this.remedy);
    }
    if (this.isSet) return undefined;
    if (bytes + inFlightBytes < limits.overshoot * bytesMax)
      return this.#refusalDuringRestore(inFlightBytes);
    return overloaded('the writes under way could fill the store', tryLater);
  }

  #refusalDuringRestore(inFlightBytes: number): MokvError | undefined {
    const store = this.#store();
    const stagedBytes = store.stagedFootprint?.bytes ?? 0;
    if (stagedBytes === 0) return undefined;
    const storeBytes = store.footprint.bytes;
    const costPerByte = (storeBytes + limits.priorBytes) / (store.bytes + limits.priorBytes);
    const bytes = storeBytes + stagedBytes + costPerByte * inFlightBytes;
    const budget = this.#all().find(({ present }) => bytes >= present.withRestoreBytes);
    return (
      budget &&
      overloaded(
        `a restore in progress uses the free memory of ${budget.member}`,
        `${tryLater}; if the restore was interrupted, 'mokv leader transfer' frees that memory`,
      )
    );
  }

  /**
   * Why the keys of a restore do not fit, also if the store is discarded first; undefined if they do. A setting can
   * allow more than the memory does, but not less.
   */
  refusalToRestore(staged: Held, discardsStore = false): MokvError | undefined {
    const setting = this.#setting;
    if (setting === 0 || staged.bytes < limits.overshoot * (setting ?? 0)) return undefined;
    const all = this.#all();
    const tooSmall = all.find((budget) => !fitsAlone(staged, withoutClients(budget)));
    if (tooSmall) {
      const bytesMax = Math.max(fittingBytes(staged, withoutClients(tooSmall)), setting ?? 0);
      return full(
        `the keys to restore take more than the ${formatBytes(bytesMax)} that the store may hold`,
        `nothing was changed; ${moreMemory(tooSmall)}, or raise store-bytes-max`,
      );
    }
    const busy = all.find((budget) => !fitsAlone(staged, budget));
    if (busy) {
      return full(
        `the keys to restore do not fit in memory ${nextToClients(busy)}`,
        `nothing was changed; ${closeClients(busy)}, or ${moreMemory(busy)}`,
      );
    }
    const bytes = staged.footprint.bytes + (discardsStore ? 0 : this.#store().footprint.bytes);
    const crowded = all.find(({ present }) => bytes > present.withRestoreBytes);
    if (crowded === undefined) return undefined;
    const close = bytes > crowded.max.withRestoreBytes ? '' : `, ${closeClients(crowded)}`;
    return full(
      `the keys to restore do not fit next to the existing data: together they need ${formatBytes(bytes)} of memory or more, and ${crowded.member} has ${formatBytes(crowded.present.withRestoreBytes)}`,
      `nothing was changed; save a backup, then discard the existing data first with 'mokv snapshot restore FILE --discard-existing'${close}, or ${moreMemory(crowded)}`,
    );
  }

  #all(): MemberBudget[] {
    return [this.own, ...this.others];
  }

  #smallest(): { readonly budget: MemberBudget; readonly bytes: number } {
    const store = this.#store();
    const measured = { bytes: store.bytes, footprint: store.footprint };
    let smallest = { budget: this.own, bytes: fittingBytes(measured, this.own) };
    for (const budget of this.others) {
      const bytes = fittingBytes(measured, budget);
      if (bytes < smallest.bytes) smallest = { budget, bytes };
    }
    return smallest;
  }
}

/** The size at which keys and values like these use up the budget. It is at most their own once they have. */
function fittingBytes({ bytes, footprint }: Held, budget: MemberBudget): number {
  const usedBytes = budget.isLegacy ? footprint.legacyBytes : footprint.bytes;
  const growth = Math.min(
    (budget.present.storeBytes - usedBytes) / (usedBytes + limits.priorBytes),
    (budget.heapBytes - footprint.heapBytes) / footprint.heapBytes,
  );
  return Math.max(Math.floor(bytes + growth * (bytes + limits.priorBytes)), 1);
}

/** Whether a restore fits in an empty store. A member of version 0.3.0 keeps the check of that version. */
function fitsAlone(staged: Held, budget: MemberBudget): boolean {
  if (budget.isLegacy) return staged.bytes < limits.overshoot * fittingBytes(staged, budget);
  const { bytes, heapBytes } = staged.footprint;
  return (
    bytes <= restoreOvershoot * budget.present.storeBytes &&
    heapBytes <= restoreOvershoot * budget.heapBytes
  );
}

const tryLater = 'nothing was written; try again later';

function nextToClients({ member }: MemberBudget): string {
  return `next to the connections and watches on ${member}`;
}

function closeClients({ member }: MemberBudget): string {
  return `close connections or watches on ${member}`;
}

function moreMemory({ member, isLegacy }: MemberBudget): string {
  return isLegacy
    ? `upgrade ${member} or give it more memory (memory-max)`
    : `give ${member} more memory (memory-max)`;
}

function full(message: string, hint: string): MokvError {
  return withoutStack('RESOURCE_EXHAUSTED', message, { hint, metadata: { reason: 'store-full' } });
}
