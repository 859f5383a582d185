import {
  leaderChange,
  loadingSnapshot,
  overloaded,
} from '../../../shared/cluster/leader-errors.ts';
import { MokvError, withoutStack } from '../../../shared/errors.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type { Command, CommandOutcome, TransactionOperation } from '../../kv/commands/command.ts';
import { operationsOf } from '../../kv/transaction.ts';
import { pacing } from '../../pacer/pacer.ts';
import type { LocalNode } from '../local-node.ts';
import type { LeaseRights } from './lease-rights.ts';
import { faultOfRequest } from './sessions.ts';
import { type ServiceLimits, writesMaxOf } from './store-limits.ts';
import { type Wait, Waits } from './waits.ts';

/**
 * Lease renewals may exceed `writes-per-user-max` by this much, so that a write backlog does not expire the user's
 * leases.
 */
const renewalsBeyondMax = 1024;
/**
 * Maximum keys under a retention rule that one command may delete, because their last versions are saved in a single
 * state machine step. Larger deletes are rejected, since skipping retention would lose data exactly when a user deletes
 * too much.
 */
const keptDeletionsMax = 10_000;

/** Receives a write's result. Exactly one method is called, once. */
export interface WriteListener {
  applied(outcome: CommandOutcome): void;
  failed(error: unknown): void;
}

/** A completed write whose listener has not been notified yet. */
interface Decision {
  readonly user: string;
  readonly wait: Wait<WriteListener>;
  readonly error: Error | undefined;
  readonly outcome: CommandOutcome | undefined;
}

/**
 * Proposes writes, enforcing size, concurrency and time limits. A per-user limit keeps one user from starving the
 * others.
 */
export class StoreWrites {
  readonly #node: LocalNode;
  readonly #limits: ServiceLimits;
  readonly #leases: Pick<LeaseRights, 'refusalOf'>;
  readonly #inFlightOf = new Map<string, number>();
  #inFlight = 0;
  /** Bytes that in-flight writes would add to the store, assuming no overwrites. */
  #addingBytes = 0;
  /** Tracks write timeouts. A timed-out write still counts toward the in-flight limits until the node completes it. */
  readonly #waits = new Waits<WriteListener>((listener) => listener.failed(late()));
  #decisions: Decision[] = [];

  constructor(
    node: LocalNode,
    serviceLimits: ServiceLimits,
    leases: Pick<LeaseRights, 'refusalOf'>,
  ) {
    this.#node = node;
    this.#limits = serviceLimits;
    this.#leases = leases;
  }

  /** Number of writes waiting to commit. */
  get inFlight(): number {
    return this.#inFlight;
  }

  /**
   * Proposes a write. Rejects with RESOURCE_EXHAUSTED if a limit is reached, OUTCOME_UNKNOWN on timeout, or any error
   * from `LocalNode.propose`.
   */
  propose(user: string, command: Command): Promise<CommandOutcome> {
    return new Promise((applied, failed) => this.begin(user, command, { applied, failed }));
  }

  /**
   * Callback version of `propose`. A rejected write calls the listener synchronously. Writes with the same `sequence`
   * are applied in order.
   */
  begin(user: string, command: Command, listener: WriteListener, sequence?: object): void {
    const refusal =
      (command.request && faultOfRequest(command.request)) ?? this.#refusal(user, command);
    if (refusal !== undefined) {
      listener.failed(refusal);
      return;
    }
    this.#inFlightOf.set(user, (this.#inFlightOf.get(user) ?? 0) + 1);
    this.#inFlight += 1;
    const bytes = addedBytes(this.#node, command);
    this.#addingBytes += bytes;
    const wait = this.#waits.begin(listener);
    const decided = (error: Error | undefined, outcome: CommandOutcome | undefined): void => {
      this.#addingBytes -= bytes;
      if (this.#decisions.length === 0) queueMicrotask(() => this.#tellDecisions());
      this.#decisions.push({ user, wait, error, outcome });
    };
    const signed = command.user ? command : { user: byteStringOfText(user), ...command };
    this.#node.submit(signed, decided, sequence);
  }

  /** Call after all writes have completed. */
  close(): void {
    this.#waits.close();
  }

  #refusal(user: string, command: Command): MokvError | undefined {
    if (!this.#node.hasStore) return loadingSnapshot({ reason: leaderChange });
    if (this.#inFlight >= writesMaxOf(this.#limits.writesPerUserMax)) {
      return overloaded(`${this.#inFlight} writes are already waiting to commit`, tryLater);
    }
    const ofUser = this.#inFlightOf.get(user) ?? 0;
    const beyond = command.type === 'keepLease' ? renewalsBeyondMax : 0;
    if (ofUser >= this.#limits.writesPerUserMax + beyond) {
      const message = `${ofUser} writes by user "${user}" are already waiting to commit`;
      return withoutStack('RESOURCE_EXHAUSTED', message, { hint: tryLater });
    }
    const isAdding = addedBytes(this.#node, command) > 0;
    return (
      (isAdding ? this.#node.quota.refusalToGrow(this.#addingBytes) : undefined) ??
      refusalToKeep(this.#node, command) ??
      this.#leases.refusalOf(user, command)
    );
  }

  /**
   * Notifies the listeners of completed writes. Runs after the replica's loop iteration, so that it does not delay the
   * replica's next disk write.
   */
  #tellDecisions(): void {
    const decisions = this.#decisions;
    this.#decisions = [];
    for (const { user, wait, error, outcome } of decisions) {
      this.#release(user);
      const listener = this.#waits.end(wait);
      if (outcome === undefined) listener?.failed(error);
      else if (resultBytes(outcome) <= pacing.smallBytesMax) listener?.applied(outcome);
      // Large results are expensive to send, so schedule them through the pacer. Key them by user, because the
      // connection is unknown here.
      else void this.#node.pacer.heavyStep(user).then(() => listener?.applied(outcome));
    }
  }

  #release(user: string): void {
    this.#inFlight -= 1;
    const left = (this.#inFlightOf.get(user) ?? 1) - 1;
    if (left > 0) this.#inFlightOf.set(user, left);
    else this.#inFlightOf.delete(user);
  }
}

/** Estimates how many bytes the command can add. Commands that add nothing are allowed even when the store is full. */
function addedBytes(node: LocalNode, command: Command | TransactionOperation): number {
  switch (command.type) {
    case 'set':
      return command.key.length + command.value.length;
    case 'touch':
      return node.retention.ruleOf(command.key)
        ? command.key.length + (node.get(command.key)?.value.length ?? 0)
        : 0;
    case 'grantLease':
      return 1;
    case 'txn':
      return command.success
        .concat(command.failure)
        .reduce((sum, one) => sum + addedBytes(node, one), 0);
    default:
      return 0;
  }
}

function refusalToKeep(node: LocalNode, command: Command): MokvError | undefined {
  if (command.type === 'set' || node.retention.rules.length === 0) return undefined;
  const keys = (command.type === 'txn' ? operationsOf(command) : [command])
    .flatMap((step) => (step.type === 'deleteRange' ? node.retention.partsOf(step) : []))
    .reduce((sum, { start, end }) => sum + node.view().count(start, end), 0);
  if (keys <= keptDeletionsMax) return undefined;
  const message = `cannot delete ${keys} keys with retained versions in one request: the maximum is ${keptDeletionsMax}`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "nothing was deleted; delete the keys in batches, as 'mokv delete' does",
    metadata: { reason: 'kept-versions' },
  });
}

const tryLater = 'nothing was written; try again later, or raise writes-per-user-max';

function late(): MokvError {
  return new MokvError(
    'OUTCOME_UNKNOWN',
    'timed out waiting for the write to commit; it may still be applied',
  );
}
