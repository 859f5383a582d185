import { ChurningMap } from '../../../shared/churning-map.ts';
import { clusterVersions } from '../../../shared/cluster/cluster-identity.ts';
import {
  leaderChange,
  loadingSnapshotError,
  overload,
} from '../../../shared/cluster/leader-errors.ts';
import { type ErrorMetadata, MokvError, withoutStack } from '../../../shared/errors.ts';
import { quotaError } from '../../../shared/guards/guard.ts';
import { byteStringOfText } from '../../../shared/keys/byte-string.ts';
import { sum } from '../../../shared/sum.ts';
import { formatBytes } from '../../../shared/text/quantity.ts';
import { resultBytes } from '../../kv/client-sessions.ts';
import type {
  Command,
  CommandOutcome,
  SetWrite,
  TransactionOperation,
} from '../../kv/commands/command.ts';
import { operationsOf } from '../../kv/transaction.ts';
import { pacing } from '../../runtime/pacer/pacer.ts';
import type { Caller } from '../access/caller.ts';
import { internal } from '../actor.ts';
import { type LocalNode, usableClusterVersion } from '../local-node.ts';
import { WriteGate } from './gate/write-gate.ts';
import type { LeasePermissions } from './lease-permissions.ts';
import { validateRequestKey } from './sessions.ts';
import { type ServiceLimits, writesMaxOf } from './store-limits.ts';
import { TimeoutQueue, type Wait } from './timeout-queue.ts';

/**
 * Lease renewals may exceed `writes-per-user-max` by this much, so that a write backlog does not expire the user's
 * leases.
 */
const extraRenewalsMax = 1024;
/**
 * Maximum number of keys with a retention rule that one command may delete, because their last versions are saved in a
 * single state machine step. Larger deletes are rejected rather than applied without retention, which would make an
 * accidental mass deletion unrecoverable.
 */
export const retainedDeletionsMax = 10_000;

/** Receives a write's result. Exactly one method is called, once. */
export interface WriteListener {
  applied(outcome: CommandOutcome): void;
  failed(error: unknown): void;
}

/** The number of one user's in-flight writes. */
interface UserWrites {
  readonly user: string;
  count: number;
}

/** A completed write whose listener has not been notified yet. */
interface CompletedWrite {
  readonly writes: UserWrites;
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
  readonly #leases: Pick<LeasePermissions, 'checkAttach'>;
  readonly #gate: WriteGate;
  readonly #inFlightByUser = new ChurningMap<string, UserWrites>();
  #inFlight = 0;
  /** Bytes that in-flight writes would add to the store, assuming no overwrites. */
  #addingBytes = 0;
  /** Tracks write timeouts. A timed-out write still counts toward the in-flight limits until the node completes it. */
  readonly #waits = new TimeoutQueue<WriteListener>((listener) =>
    listener.failed(writeTimeoutError()),
  );
  #completed: CompletedWrite[] = [];

  constructor(
    node: LocalNode,
    serviceLimits: ServiceLimits,
    leases: Pick<LeasePermissions, 'checkAttach'>,
  ) {
    this.#node = node;
    this.#limits = serviceLimits;
    this.#leases = leases;
    this.#gate = new WriteGate(() => (node.quota.isFull ? node.quota.checkGrowth(0) : undefined));
    node.checkWritesWith(this.#gate);
  }

  /** Number of writes waiting to commit. */
  get inFlight(): number {
    return this.#inFlight;
  }

  /**
   * Proposes a write. Rejects with RESOURCE_EXHAUSTED if a limit is reached, OUTCOME_UNKNOWN on timeout, or any error
   * from `LocalNode.submit`.
   */
  propose(caller: Caller, command: Command): Promise<CommandOutcome> {
    return new Promise((applied, failed) => this.begin(caller, command, { applied, failed }));
  }

  /**
   * Callback version of `propose`. A write beyond a limit calls the listener synchronously. Writes with the same
   * `sequence` are applied in order.
   */
  begin(caller: Caller, command: Command, listener: WriteListener, sequence?: object): void {
    const { user } = caller;
    const writes = this.#inFlightByUser.get(user) ?? { user, count: 0 };
    const rejection =
      (command.request && validateRequestKey(command.request)) ??
      this.#checkLimits(caller, writes, command);
    if (rejection !== undefined) {
      listener.failed(rejection);
      return;
    }
    if (writes.count === 0) this.#inFlightByUser.set(user, writes);
    writes.count += 1;
    this.#inFlight += 1;
    const bytes = addedBytes(this.#node, command);
    this.#addingBytes += bytes;
    const wait = this.#waits.begin(listener);
    const onDone = (error: Error | undefined, outcome: CommandOutcome | undefined): void => {
      this.#addingBytes -= bytes;
      if (this.#completed.length === 0) queueMicrotask(() => this.#notifyListeners());
      this.#completed.push({ writes, wait, error, outcome });
    };
    const signed = command.user ? command : { user: byteStringOfText(user), ...command };
    this.#node.submit(caller, signed, onDone, sequence);
  }

  /**
   * Throws the error that a guard would give one write of a dry run, and returns whether it has a quota. `growth` keeps
   * the bytes that the run has added under each.
   */
  checkGuards(write: SetWrite, added: number, growth: Map<string, number>): boolean {
    const rules = this.#gate.rulesOf(this.#node.summary.subjects.trust);
    const verdict = rules.verdictOnSet(write);
    if (verdict !== 'valid') throw verdict;
    const quotas = rules.quotasOf(write);
    for (const quota of quotas) {
      const bytes = (growth.get(quota.name) ?? 0) + added;
      growth.set(quota.name, bytes);
      const usedBytes = this.#node.read(internal).bytesIn(quota.range);
      if (added > 0 && usedBytes + bytes > quota.quotaBytes)
        throw quotaError(quota, usedBytes, `${formatBytes(bytes)} more needed`);
    }
    return quotas.length > 0;
  }

  /** Call after all writes have completed. */
  close(): void {
    this.#waits.close();
  }

  #checkLimits(
    caller: Caller,
    { user, count: userInFlight }: UserWrites,
    command: Command,
  ): MokvError | undefined {
    if (!this.#node.hasStore) return loadingSnapshotError({ reason: leaderChange });
    if (this.#inFlight >= writesMaxOf(this.#limits.writesPerUserMax)) {
      return writeLimitError(`${this.#inFlight} writes`, { reason: overload });
    }
    const beyond = command.type === 'keepLease' ? extraRenewalsMax : 0;
    if (userInFlight >= this.#limits.writesPerUserMax + beyond) {
      return writeLimitError(`${userInFlight} writes by user "${user}"`);
    }
    return (
      this.#checkGrowth(command) ??
      checkRetainedDeletions(this.#node, caller, command) ??
      this.#leases.checkAttach(caller, command)
    );
  }

  #checkGrowth(command: Command): MokvError | undefined {
    const node = this.#node;
    if (addedBytes(node, command) === 0) return undefined;
    const refusal = node.quota.checkGrowth(this.#addingBytes);
    if (refusal?.metadata.reason !== 'store-full') return refusal;
    // The gate can tell whether the write really grows the store.
    if (usableClusterVersion(node) >= clusterVersions.guards && !node.quota.isOverrun)
      return undefined;
    const isRetry = command.request && node.read(internal).outcomeOf(command.request);
    return isRetry ? undefined : refusal;
  }

  /**
   * Notifies the listeners of completed writes. Runs after the replica's loop iteration, so that it does not delay the
   * replica's next disk write.
   */
  #notifyListeners(): void {
    const completed = this.#completed;
    this.#completed = [];
    for (const { writes, wait, error, outcome } of completed) {
      this.#release(writes);
      const listener = this.#waits.end(wait);
      if (outcome === undefined) listener?.failed(error);
      else if (resultBytes(outcome) <= pacing.smallBytesMax) listener?.applied(outcome);
      // Large results are expensive to send, so wait for a time slice from the CPU scheduler (`pacer`). The time is
      // charged to the user, because the connection is not known here.
      else void this.#node.pacer.heavyStep(writes.user).then(() => listener?.applied(outcome));
    }
  }

  #release(writes: UserWrites): void {
    this.#inFlight -= 1;
    writes.count -= 1;
    if (writes.count === 0) this.#inFlightByUser.delete(writes.user);
  }
}

/** Estimates how many bytes the command can add. Commands that add nothing are allowed even when the store is full. */
function addedBytes(node: LocalNode, command: Command | TransactionOperation): number {
  switch (command.type) {
    case 'set':
      return command.key.length + command.value.length;
    case 'touch': {
      const store = node.read(internal);
      return store.retention.ruleOf(command.key)
        ? command.key.length + (store.get(command.key)?.value.length ?? 0)
        : 0;
    }
    case 'grantLease':
      return 1;
    case 'txn':
      return sum([...command.success, ...command.failure], (one) => addedBytes(node, one));
    default:
      return 0;
  }
}

function checkRetainedDeletions(
  node: LocalNode,
  caller: Caller,
  command: Command,
): MokvError | undefined {
  if (command.type !== 'txn' && command.type !== 'deleteRange') return undefined;
  const store = node.read(caller);
  if (store.retention.rules.length === 0) return undefined;
  const keys = (command.type === 'txn' ? operationsOf(command) : [command])
    .flatMap((step) => (step.type === 'deleteRange' ? store.retention.partsOf(step) : []))
    .reduce((sum, { start, end }) => sum + store.view().count(start, end), 0);
  if (keys <= retainedDeletionsMax) return undefined;
  const message = `cannot delete ${keys} keys with retained versions in one request: the maximum is ${retainedDeletionsMax}`;
  return new MokvError('INVALID_ARGUMENT', message, {
    hint: "nothing was deleted; delete the keys in batches, as 'mokv delete' does",
    metadata: { reason: 'kept-versions' },
  });
}

function writeLimitError(writes: string, metadata?: ErrorMetadata): MokvError {
  return withoutStack('RESOURCE_EXHAUSTED', `${writes} are already waiting to commit`, {
    hint: 'nothing was written; try again later, or raise writes-per-user-max',
    metadata: { ...metadata, limit: 'writes' },
  });
}

/** Whether a write was rejected only because too many others were in flight. */
export function isWriteLimitError(error: unknown): boolean {
  return error instanceof MokvError && error.metadata.limit === 'writes';
}

function writeTimeoutError(): MokvError {
  return new MokvError(
    'OUTCOME_UNKNOWN',
    'timed out waiting for the write to commit; it may still be applied',
  );
}
