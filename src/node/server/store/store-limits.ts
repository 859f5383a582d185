import type { ByteString } from '../../../shared/byte-string.ts';
import { isChangesetId } from '../../../shared/changeset.ts';
import { MokvError } from '../../../shared/errors.ts';
import { limits as sizes } from '../../../shared/size-limits.ts';
import type { TransactionOperation } from '../../kv/commands/command.ts';
import { type Condition, conditionHolds } from '../../kv/commands/condition.ts';
import type { Signature } from '../../kv/stamp.ts';
import { invalid } from '../refusals.ts';

const limits = {
  /** Ten years of 365 days. */
  ttlMsMax: 10 * 365 * 24 * 3600 * 1000,
  /** The unanswered writes of all users may be so many, and so many more than those of one. */
  writesMin: 8192,
  writesOfOthersMin: 4096,
  /** Calls wait for a place of their user until none has become free for so long. */
  standstillMs: 2000,
} as const;

/** The limits that the configuration sets. */
export interface ServiceLimits {
  readonly writesPerUserMax: number;
  /** The number of lists and ranges that one user may have under way. */
  readonly listsPerUserMax: number;
  readonly watchesPerUserMax: number;
  readonly watchesMax: number;
}

/** How many writes of all users may be unanswered. */
export function writesMaxOf(writesPerUserMax: number): number {
  return Math.max(limits.writesMin, writesPerUserMax + limits.writesOfOthersMin);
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

/** The calls of a user that wait for a place. Each function takes one, or rejects its call. */
interface Line {
  readonly waiting: (() => void)[];
  readonly standstill: NodeJS.Timeout;
}

/** Limits the concurrent calls of one kind, for each user and in total. */
export class UserSemaphore {
  readonly #options: UserSemaphoreOptions;
  readonly #taken = new Map<string, number>();
  readonly #lines = new Map<string, Line>();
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

  /** Like `take`, but at the user's limit it waits for as long as the line moves. A fleet is one user, and calls at once. */
  async takeInTurn(user: string): Promise<Disposable> {
    if ((this.#taken.get(user) ?? 0) < this.#options.perUserMax) return this.take(user);
    const { waiting } = this.#lines.get(user) ?? this.#beginLine(user);
    const take = async (): Promise<Disposable> => this.take(user);
    return new Promise((resolve) => waiting.push(() => resolve(take())));
  }

  #beginLine(user: string): Line {
    const giveUp = (): void => {
      this.#lines.delete(user);
      for (const take of line.waiting) take();
    };
    const line: Line = { waiting: [], standstill: setTimeout(giveUp, limits.standstillMs).unref() };
    this.#lines.set(user, line);
    return line;
  }

  #release(user: string): void {
    this.#total -= 1;
    const taken = this.#taken.get(user) ?? 1;
    if (taken > 1) this.#taken.set(user, taken - 1);
    else this.#taken.delete(user);
    const line = this.#lines.get(user);
    line?.standstill.refresh();
    line?.waiting.shift()?.();
  }
}

/** Checks what no API may ask for. @throws INVALID_ARGUMENT, and RESOURCE_EXHAUSTED for a value that is too large */
export function checkOperation(operation: TransactionOperation & Signature): void {
  if (operation.note) checkNote(operation.note);
  if (operation.changeset) checkChangeset(operation.changeset);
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

function checkChangeset(id: string): void {
  if (!isChangesetId(id)) throw invalid('the changeset must be an ID that NewChangeset returned');
}

function checkNote({ length }: ByteString): void {
  if (length > sizes.noteBytesMax)
    throw invalid(`the note has ${length} bytes, at most ${sizes.noteBytesMax} are allowed`);
}

function checkCondition(condition: Condition): void {
  if (conditionHolds(condition, undefined) === undefined)
    throw invalid('a condition of no known kind');
  if (condition.value) checkValueSize(condition.value);
}
