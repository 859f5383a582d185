import type { ByteString } from '../../../shared/byte-string.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits as sizes } from '../../../shared/size-limits.ts';
import type { TransactionOperation } from '../../kv/commands/command.ts';
import { type Condition, conditionHolds } from '../../kv/commands/condition.ts';
import { invalid } from '../refusals.ts';

const limits = {
  /** Ten years of 365 days. */
  ttlMsMax: 10 * 365 * 24 * 3600 * 1000,
} as const;

/** The limits that the configuration sets. */
export interface ServiceLimits {
  readonly writesPerUserMax: number;
  /** The number of lists and ranges that one user may have under way. */
  readonly listsPerUserMax: number;
  readonly watchesPerUserMax: number;
  readonly watchesMax: number;
}

export interface UserSemaphoreOptions {
  /** What is counted, in the plural, for the error message. */
  readonly what: string;
  readonly perUserMax: number;
  /** The limit for all users together. */
  readonly totalMax?: number;
  /** The configuration keys of these limits, for the hint. */
  readonly perUserKey?: string;
  readonly totalKey?: string;
}

/** Limits the concurrent calls of one kind, for each user and in total. */
export class UserSemaphore {
  readonly #options: UserSemaphoreOptions;
  readonly #taken = new Map<string, number>();
  #total = 0;

  constructor(options: UserSemaphoreOptions) {
    this.#options = options;
  }

  /** @throws RESOURCE_EXHAUSTED */
  take(user: string): Disposable {
    const {
      what,
      perUserKey,
      totalKey,
      perUserMax,
      totalMax = Number.POSITIVE_INFINITY,
    } = this.#options;
    const taken = this.#taken.get(user) ?? 0;
    if (taken >= perUserMax) {
      throw new MokvError('RESOURCE_EXHAUSTED', `user "${user}" has ${taken} ${what} under way`, {
        hint: perUserKey && `end some of them, or raise ${perUserKey}`,
      });
    }
    if (this.#total >= totalMax) {
      throw new MokvError('RESOURCE_EXHAUSTED', `${this.#total} ${what} are under way`, {
        hint: totalKey ? `ask another server, or raise ${totalKey}` : 'ask another server',
      });
    }
    this.#taken.set(user, taken + 1);
    this.#total += 1;
    return { [Symbol.dispose]: () => this.#release(user) };
  }

  #release(user: string): void {
    this.#total -= 1;
    const taken = this.#taken.get(user) ?? 1;
    if (taken > 1) this.#taken.set(user, taken - 1);
    else this.#taken.delete(user);
  }
}

/** Checks what no API may ask for. @throws INVALID_ARGUMENT, and RESOURCE_EXHAUSTED for a value that is too large */
export function checkOperation(operation: TransactionOperation): void {
  if (operation.type === 'txn') {
    for (const { key } of operation.compares) checkKeySize(key);
    for (const each of operation.success.concat(operation.failure)) checkOperation(each);
  }
  if (operation.type === 'set' && operation.keepTtl && (operation.ttlMs || operation.leaseId)) {
    throw invalid('keep_ttl goes with neither ttl_ms nor lease_id');
  }
  if ('key' in operation) checkKeySize(operation.key);
  if ('value' in operation) checkValueSize(operation.value);
  if ('condition' in operation) checkCondition(operation.condition);
  if ('ttlMs' in operation && operation.ttlMs > limits.ttlMsMax) {
    throw invalid(
      `a ttl of ${operation.ttlMs} ms, at most ${limits.ttlMsMax} (ten years) are allowed`,
    );
  }
}

export function checkKeySize({ length }: ByteString | Uint8Array): void {
  if (length === 0) throw invalid('the key is empty');
  if (length > sizes.keyBytesMax)
    throw invalid(`the key has ${length} bytes, at most ${sizes.keyBytesMax} are allowed`);
}

export function checkValueSize({ length }: Uint8Array): void {
  if (length <= sizes.valueBytesMax) return;
  throw new MokvError(
    'RESOURCE_EXHAUSTED',
    `the value has ${length} bytes, at most ${sizes.valueBytesMax} are allowed`,
  );
}

function checkCondition(condition: Condition): void {
  if (conditionHolds(condition, undefined) === undefined)
    throw invalid('a condition of no known kind');
  if (condition.value) checkValueSize(condition.value);
}
