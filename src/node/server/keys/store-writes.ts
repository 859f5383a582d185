import { MokvError } from '../../../shared/errors.ts';
import { overloaded } from '../../../shared/leader-errors.ts';
import type { Command, CommandOutcome } from '../../kv/command.ts';
import { operationsOf } from '../../kv/transaction.ts';
import type { ServiceLimits } from '../grpc/per-user-limits.ts';
import type { LocalNode } from '../local-node.ts';
import type { LeaseRights } from './lease-rights.ts';

const limits = {
  /** Unanswered writes of all callers together. */
  writesInFlightMax: 8192,
  /** How long a write waits for the cluster. */
  waitMs: 30_000,
  /** How many answered writes may stay in the queue before it is cleaned up. */
  answeredMax: 1024,
} as const;

/** Receives the fate of a write: exactly one call. */
export interface WriteListener {
  applied(outcome: CommandOutcome): void;
  failed(error: unknown): void;
}

/** A write that the node has not answered. */
interface WaitingWrite {
  readonly dueMs: number;
  /** Undefined after the listener was called. */
  listener: WriteListener | undefined;
}

/**
 * Proposes writes within limits of size, number and time. There is a limit for each user, too, so that one user
 * cannot keep out the others.
 */
export class StoreWrites {
  readonly #node: LocalNode;
  readonly #limits: ServiceLimits;
  readonly #leases: Pick<LeaseRights, 'refusalOf'>;
  readonly #inFlightOf = new Map<string, number>();
  #inFlight = 0;
  /**
   * The oldest write is first. One timer is enough, because all wait for the same time. Some may be answered already.
   */
  #waiting: WaitingWrite[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(
    node: LocalNode,
    serviceLimits: ServiceLimits,
    leases: Pick<LeaseRights, 'refusalOf'>,
  ) {
    this.#node = node;
    this.#limits = serviceLimits;
    this.#leases = leases;
  }

  /** Rejects like LocalNode.propose, and with RESOURCE_EXHAUSTED and OUTCOME_UNKNOWN at the limits. */
  propose(user: string, command: Command): Promise<CommandOutcome> {
    return new Promise((applied, failed) => this.begin(user, command, { applied, failed }));
  }

  /**
   * Like `propose`, but without a promise for each write. The listener is called before this returns when the write
   * is refused.
   */
  begin(user: string, command: Command, listener: WriteListener): void {
    const refusal = this.#refusal(user, command);
    if (refusal !== undefined) {
      listener.failed(refusal);
      return;
    }
    this.#inFlightOf.set(user, (this.#inFlightOf.get(user) ?? 0) + 1);
    this.#inFlight += 1;
    const write = this.#await(listener);
    this.#node.propose(command).then(
      (outcome) => this.#decided(user, write)?.applied(outcome),
      (error: unknown) => this.#decided(user, write)?.failed(error),
    );
  }

  /** To be called when the node has answered every write: the timer would keep objects of the node in memory. */
  close(): void {
    clearTimeout(this.#timer);
  }

  #refusal(user: string, command: Command): MokvError | undefined {
    if (this.#inFlight >= limits.writesInFlightMax) {
      return overloaded(`${this.#inFlight} writes are waiting for their commit`, tryLater);
    }
    const ofUser = this.#inFlightOf.get(user) ?? 0;
    if (ofUser >= this.#limits.writesPerUserMax) {
      const message = `${ofUser} writes of user "${user}" are waiting for their commit`;
      return new MokvError('RESOURCE_EXHAUSTED', message, { hint: tryLater });
    }
    return this.#refusalToGrow(command) ?? this.#leases.refusalOf(user, command);
  }

  #refusalToGrow(command: Command): MokvError | undefined {
    const { storeBytesMax } = this.#limits;
    if (storeBytesMax === 0 || !grows(command)) return undefined;
    const { storeBytes } = this.#node;
    if (storeBytes < storeBytesMax) return undefined;
    return new MokvError(
      'RESOURCE_EXHAUSTED',
      `the store holds ${storeBytes} bytes, at most ${storeBytesMax} are allowed`,
      {
        hint: 'delete keys or leases, or raise store-bytes-max on every node',
        metadata: { reason: 'store-full' },
      },
    );
  }

  #await(listener: WriteListener): WaitingWrite {
    if (this.#waiting.length > 2 * this.#inFlight + limits.answeredMax) this.#dropAnswered();
    const write = { dueMs: performance.now() + limits.waitMs, listener };
    this.#waiting.push(write);
    this.#timer ??= setTimeout(() => this.#failLate(), limits.waitMs).unref();
    return write;
  }

  /** Late writes count against the limits until the node answers. */
  #failLate(): void {
    this.#timer = undefined;
    const nowMs = performance.now();
    for (const write of this.#waiting) {
      if (write.dueMs > nowMs) break;
      const { listener } = write;
      write.listener = undefined;
      listener?.failed(late());
    }
    this.#dropAnswered();
    const [first] = this.#waiting;
    if (first === undefined) return;
    this.#timer = setTimeout(() => this.#failLate(), first.dueMs - nowMs).unref();
  }

  #dropAnswered(): void {
    this.#waiting = this.#waiting.filter(({ listener }) => listener !== undefined);
  }

  /** Returns the listener unless it was called already. */
  #decided(user: string, write: WaitingWrite): WriteListener | undefined {
    this.#inFlight -= 1;
    const left = (this.#inFlightOf.get(user) ?? 1) - 1;
    if (left > 0) this.#inFlightOf.set(user, left);
    else this.#inFlightOf.delete(user);
    const { listener } = write;
    write.listener = undefined;
    return listener;
  }
}

/** Whether the command adds to the store. When the store is full, all others are still allowed. */
function grows(command: Command): boolean {
  switch (command.type) {
    case 'set':
    case 'grantLease':
      return true;
    case 'txn':
      return operationsOf(command).some(({ type }) => type === 'set');
    default:
      return false;
  }
}

const tryLater = 'nothing was written; try again later';

function late(): MokvError {
  return new MokvError('OUTCOME_UNKNOWN', 'the write was not committed in time and may still be');
}
