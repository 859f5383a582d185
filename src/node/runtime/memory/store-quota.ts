import { overloadError } from '../../../shared/cluster/leader-errors.ts';
import type { MokvError } from '../../../shared/errors.ts';
import { withoutStack } from '../../../shared/errors.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import type { Footprint } from '../../kv/footprint.ts';
import type { Retention } from '../../kv/retention/retention.ts';
import type { StoreCeiling } from '../../kv/state-limits.ts';
import { type MemberBudget, restoreOvershoot, withoutClients } from './member-budget.ts';

const limits = {
  /**
   * The store may exceed its budget by this factor because of in-flight writes, or deletes that add retained versions.
   */
  overshoot: 1.25,
  /**
   * Smoothing term added to the store size when estimating memory per stored byte, because the first few keys are not
   * representative.
   */
  priorBytes: 1024 * 1024,
  /** A node with this share of another's capacity is the same size. Identical machines report slightly different memory. */
  sameSizeShare: 0.95,
} as const;

/** The size of a store or of a staged restore. */
export interface StoreSize {
  readonly bytes: number;
  readonly footprint: Footprint;
}

export interface QuotaStore extends StoreSize {
  /** If given, the sizes must change only when it does. */
  readonly appliedIndex?: number;
  readonly retention?: Retention;
  readonly stagedFootprint?: Footprint;
}

/** The member with the least capacity, and the inputs that it was chosen from. */
interface Smallest extends Pick<StoreQuota, 'own' | 'others'> {
  readonly appliedIndex: number | undefined;
  readonly budget: MemberBudget;
  readonly bytes: number;
}

/**
 * The store size limit: the lowest nonzero `store-bytes-max` of the running members. On a node without the setting, the
 * capacity of the member with the least memory also applies.
 */
export class StoreQuota {
  /** The known budgets of the other members. */
  others: readonly MemberBudget[] = [];
  /** The nonzero `store-bytes-max` of the other running members, by name. */
  otherSettings: ReadonlyMap<string, number> = new Map();
  own: MemberBudget;
  /** Whether only the other members' budgets and settings limit the store (membership/admission.ts). */
  isExempt = false;
  readonly #store: () => QuotaStore;
  readonly #ownSetting: number | undefined;
  #lastSmallest: Smallest | undefined;

  /** @param setting the value of `store-bytes-max`: 0 for no limit, or undefined to derive the limit from memory */
  constructor(store: () => QuotaStore, own: MemberBudget, setting: number | undefined) {
    this.#store = store;
    this.own = own;
    this.#ownSetting = setting;
  }

  /** Infinite if no member has a nonzero setting. */
  get #lowestSetting(): number {
    let lowest = (!this.isExempt && this.#ownSetting) || Number.POSITIVE_INFINITY;
    for (const bytes of this.otherSettings.values()) lowest = Math.min(lowest, bytes);
    return lowest;
  }

  /** The value that replaces the memory-based limit, or undefined. Only a node's own setting can lift that limit. */
  get #setting(): number | undefined {
    if (!this.isSet || this.isExempt) return undefined;
    const lowest = this.#lowestSetting;
    return Number.isFinite(lowest) ? lowest : 0;
  }

  /** The size of keys and values at which the store is full; 0 for no limit. */
  get bytesMax(): number {
    return this.#setting ?? Math.min(this.#lowestSetting, this.#smallest().bytes);
  }

  /** The maximum store size that fits in this node's memory, regardless of the configured limit. */
  get ownBytesMax(): number {
    return fittingBytes(this.#store(), this.own);
  }

  /**
   * This node's capacity without clients if the store exceeds it, or undefined. A node as large as the smallest other
   * member always suffices, so that a cluster with a full store can replace a machine.
   */
  get insufficientBytesMax(): number | undefined {
    if (this.isSet || this.others.length === 0) return undefined;
    const store = this.#store();
    const capacityOf = (budget: MemberBudget): number =>
      fittingBytes(store, withoutClients(budget));
    const own = capacityOf(this.own);
    const isSmallest = own < limits.sameSizeShare * Math.min(...this.others.map(capacityOf));
    return isSmallest && store.bytes >= own ? own : undefined;
  }

  get isFull(): boolean {
    return this.#setting !== 0 && this.#store().bytes >= this.bytesMax;
  }

  /** Whether the store is so far above what fits in memory that it must not even be rearranged. */
  get isOverrun(): boolean {
    return !this.isSet && this.#store().bytes >= limits.overshoot * this.#smallest().bytes;
  }

  get hasRules(): boolean {
    return Boolean(this.#store().retention?.rules.length);
  }

  /** Whether this node has the setting. */
  get isSet(): boolean {
    return this.#ownSetting !== undefined;
  }

  get hasLowestSetting(): boolean {
    return this.#ownSetting === this.#lowestSetting;
  }

  /** Whether `bytesMax` is a member's setting, and not derived from memory. */
  get #isLimitedBySetting(): boolean {
    return this.#setting !== undefined || this.#lowestSetting <= this.#smallest().bytes;
  }

  /**
   * The store size above which retained versions of deleted keys are dropped, or undefined if there is no limit. Memory
   * used by client connections and watches does not lower this size, because a temporary spike in clients must not
   * cause a permanent loss of versions.
   */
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

  get shrinkHint(): string {
    const keptBytes = this.#store().retention?.kept.bytes ?? 0;
    const purge = `, free ${formatBytes(keptBytes)} of retained versions with 'mokv retention purge'`;
    return `delete keys or leases${keptBytes > 0 ? purge : ''}`;
  }

  get fix(): string {
    if (this.#isLimitedBySetting) return `${this.shrinkHint}, or ${this.#raiseHint}`;
    const { budget } = this.#smallest();
    const close = this.isLimitedByClients(budget) ? `${closeClientsHint(budget)}, ` : '';
    return `${close}${this.shrinkHint}, or ${addMemoryHint(budget)}; store-bytes-max overrides this limit`;
  }

  get #raiseHint(): string {
    const all = [...this.otherSettings, [this.own.member, this.#ownSetting] as const];
    const names = all.filter(([, bytes]) => bytes === this.#lowestSetting).map(([name]) => name);
    const isEveryNode = names.length > this.others.length;
    return `raise store-bytes-max on ${isEveryNode ? 'every node' : names.sort().join(', ')}`;
  }

  /** Whether the memory used by the member's connections and watches is what limits the store's growth. */
  isLimitedByClients(budget: MemberBudget): boolean {
    const store = this.#store();
    const isLowered = budget.present.storeBytes < budget.max.storeBytes;
    return isLowered && store.bytes < fittingBytes(store, withoutClients(budget));
  }

  /** Returns an error if the store cannot grow, given `inFlightBytes` of uncommitted writes. */
  checkGrowth(inFlightBytes: number): MokvError | undefined {
    if (this.#setting === 0) return undefined;
    const { bytes } = this.#store();
    const { bytesMax } = this;
    if (bytes >= bytesMax) {
      const { budget } = this.#smallest();
      const isDueToClients = !this.#isLimitedBySetting && this.isLimitedByClients(budget);
      const cause = isDueToClients ? ` ${formatClientCause(budget)}` : '';
      const message = `the store is full: ${bytes} bytes used, limit is ${bytesMax}${cause}`;
      return storeFullError(message, `${this.fix}; 'mokv du' shows the largest folders`);
    }
    if (this.isSet) return undefined;
    if (bytes + inFlightBytes < limits.overshoot * this.#smallest().bytes)
      return this.#checkGrowthDuringRestore(inFlightBytes);
    return overloadError("pending writes could exceed the store's size limit", tryLater, 'cluster');
  }

  #checkGrowthDuringRestore(inFlightBytes: number): MokvError | undefined {
    const store = this.#store();
    const stagedBytes = store.stagedFootprint?.bytes ?? 0;
    if (stagedBytes === 0) return undefined;
    const storeBytes = store.footprint.bytes;
    const costPerByte = (storeBytes + limits.priorBytes) / (store.bytes + limits.priorBytes);
    const bytes = storeBytes + stagedBytes + costPerByte * inFlightBytes;
    const budget = this.#all().find(({ present }) => bytes >= present.withRestoreBytes);
    return (
      budget &&
      overloadError(
        `a restore in progress is using the free memory on ${budget.member}`,
        `${tryLater}; if the restore was interrupted, 'mokv leader transfer' frees that memory`,
        'cluster',
      )
    );
  }

  /**
   * Returns an error if the staged restore does not fit. `discardsStore` means that the existing data is dropped first.
   * `store-bytes-max` can raise the memory-based limit for a restore, but not lower it.
   */
  checkRestore(staged: StoreSize, discardsStore = false): MokvError | undefined {
    const setting = this.#setting;
    if (setting === 0 || staged.bytes < limits.overshoot * (setting ?? 0)) return undefined;
    const all = this.#all();
    const tooSmall = all.find((budget) => !fitsAlone(staged, withoutClients(budget)));
    if (tooSmall) {
      const bytesMax = Math.max(fittingBytes(staged, withoutClients(tooSmall)), setting ?? 0);
      return storeFullError(
        `the keys to restore exceed the store limit of ${formatBytes(bytesMax)}`,
        `nothing was changed; ${addMemoryHint(tooSmall)}, or raise store-bytes-max`,
      );
    }
    const busy = all.find((budget) => !fitsAlone(staged, budget));
    if (busy) {
      return storeFullError(
        `the keys to restore do not fit in memory ${formatClientCause(busy)}`,
        `nothing was changed; ${closeClientsHint(busy)}, or ${addMemoryHint(busy)}`,
      );
    }
    const bytes = staged.footprint.bytes + (discardsStore ? 0 : this.#store().footprint.bytes);
    const overBudget = all.find(({ present }) => bytes > present.withRestoreBytes);
    if (overBudget === undefined) return undefined;
    const close =
      bytes > overBudget.max.withRestoreBytes ? '' : `, ${closeClientsHint(overBudget)}`;
    return storeFullError(
      `the keys to restore do not fit alongside the existing data: together they need at least ${formatBytes(bytes)} of memory, but ${overBudget.member} has ${formatBytes(overBudget.present.withRestoreBytes)}`,
      `nothing was changed; save a backup, then discard the existing data first with 'mokv snapshot restore FILE --discard-existing'${close}, or ${addMemoryHint(overBudget)}`,
    );
  }

  #all(): readonly MemberBudget[] {
    return this.isExempt ? this.others : [this.own, ...this.others];
  }

  /** Computed once per log entry, because every write is checked against it. */
  #smallest(): Smallest {
    const store = this.#store();
    const { appliedIndex } = store;
    const { own, others } = this;
    const last = this.#lastSmallest;
    const isSameStore = appliedIndex !== undefined && last?.appliedIndex === appliedIndex;
    if (isSameStore && last.own === own && last.others === others) return last;
    const measured = { bytes: store.bytes, footprint: store.footprint };
    let smallest = { budget: own, bytes: Number.POSITIVE_INFINITY };
    for (const budget of this.#all()) {
      const bytes = fittingBytes(measured, budget);
      if (bytes < smallest.bytes) smallest = { budget, bytes };
    }
    this.#lastSmallest = {
      appliedIndex,
      own,
      others,
      budget: smallest.budget,
      bytes: smallest.bytes,
    };
    return this.#lastSmallest;
  }
}

/**
 * Estimates the total size of keys and values that fits in the budget, assuming that new data resembles the existing
 * data. If the budget is already exhausted, the result is at most the current size.
 */
function fittingBytes({ bytes, footprint }: StoreSize, budget: MemberBudget): number {
  const usedBytes = footprint.bytes;
  const growth = Math.min(
    (budget.present.storeBytes - usedBytes) / (usedBytes + limits.priorBytes),
    (budget.heapBytes - footprint.heapBytes) / footprint.heapBytes,
  );
  return Math.max(Math.floor(bytes + growth * (bytes + limits.priorBytes)), 1);
}

/** Whether a restore would fit in the member's memory if the store were empty. */
function fitsAlone(staged: StoreSize, budget: MemberBudget): boolean {
  const { bytes, heapBytes } = staged.footprint;
  return (
    bytes <= restoreOvershoot * budget.present.storeBytes &&
    heapBytes <= restoreOvershoot * budget.heapBytes
  );
}

const tryLater = 'nothing was written; try again later';

function formatClientCause({ member }: MemberBudget): string {
  return `because of the open connections and watches on ${member}`;
}

function closeClientsHint({ member }: MemberBudget): string {
  return `close connections or watches on ${member}`;
}

function addMemoryHint({ member }: MemberBudget): string {
  return `give ${member} more memory (memory-max)`;
}

function storeFullError(message: string, hint: string): MokvError {
  return withoutStack('RESOURCE_EXHAUSTED', message, { hint, metadata: { reason: 'store-full' } });
}
